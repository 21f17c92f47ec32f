/**
 * Aggregates the results of a search. Results are combined in seed order, so they do not depend on
 * how the seeds were divided among workers or shards.
 */

import { untestedInAll } from '../../application/untested';
import type { RunEvaluation } from '../../run/run-evaluator';
import { type Verdict, HALF_OPEN } from '../../history/verdict';
import { nodeName } from '../../host/base/address';
import type { EventPattern } from '../../scenario/model/fault-plan';
import { mergeBounds, NO_BOUNDS } from '../coverage/bounds';
import { type Caveat, caveatsOf } from '../coverage/caveats';
import { type CodeCoverage, mergeCoverage } from '../coverage/code-coverage';
import type { CallCount, Coverage, KindCount } from '../coverage/coverage';
import { type Failure, failureOf, identityKey } from '../../run/failure-identity';
import { type Explored, mergeExplored, NOTHING_EXPLORED } from '../coverage/explored';
import type { FailureGroup, Goal, SearchResults, SeedResult } from './outcomes';
import { mergeReads, type PropertyReads } from '../coverage/property-reads';
import { mergeTested, type Tested } from '../coverage/tested';
import { withholdGoal, withholdSite } from './withheld-names';
import {
  hasPassed,
  isAlwaysExcused,
  requiredOf,
  type Requirements,
  worstOf,
} from '../../run/result-rules';

export const NO_RESULTS: SearchResults = {
  runs: 0,
  passed: 0,
  unknown: 0,
  failures: [],
  undecided: [],
  broken: [],
  decided: [],
  goals: [],
  caveats: [],
  coverage: { faults: [], events: [] },
};

/** Summarizes the evaluation of one run as the result that a search records for its seed. */
export function seedResultOf(
  { expected = [], unmet: all }: Pick<RunEvaluation, 'expected' | 'unmet'>,
  requires?: Requirements,
): SeedResult {
  const unmet = requiredOf(all, requires);
  const goals = expected.flatMap(({ expectation, verdict }): Goal[] => {
    if (expectation.check !== 'sometimes') return appGoals(verdict);
    const runs = Number(verdict.evidence.length > 0);
    return [{ goal: formatGoal(expectation), isCondition: true, runs }];
  });
  const waiting = expected.flatMap(({ verdict }) => verdict.waiting ?? []);
  const sampled = expected.flatMap(({ verdict }) => (verdict.isSampled ? verdict.check : []));
  const known = expected
    .flatMap(({ verdict }) => verdict.knownFailures ?? [])
    .map(({ text, hasMatched }): Caveat => ({
      kind: 'knownFailure',
      subject: text,
      runs: Number(hasMatched),
    }));
  const caveats =
    expected.length === 0
      ? caveatsOf('noChecks')
      : [...caveatsOf('waiting', waiting), ...caveatsOf('sampled', sampled), ...known];
  const undecided = unmet.filter((each) => each.isUndecided).map((each) => failureOf(each));
  if (undecided.some(({ code }) => code === HALF_OPEN)) caveats.push(...caveatsOf('halfOpen'));
  const open = unmet.filter((each) => each.isUndecided && !isAlwaysExcused(failureOf(each)));
  const closed = expected.filter(({ result }) => result !== 'unknown');
  return {
    ...worstOf(
      unmet.map((each) =>
        each.isUndecided ? { undecided: failureOf(each) } : { failure: failureOf(each) },
      ),
    ),
    broken: all
      .filter((each) => !each.isUndecided && !unmet.includes(each))
      .map((each) => failureOf(each)),
    decided: [
      ...closed.flatMap(({ expectation }) => countDecided(expectation, 1)),
      ...open.flatMap(({ name, index }) =>
        countDecided(expected[index]?.expectation ?? { check: name }, 0),
      ),
    ],
    goals,
    caveats,
  };
}

/** Also counts a check under the operation that it names, for which no other can stand in. */
export function countDecided(
  { check, operation }: { readonly check: string; readonly operation?: string },
  runs: number,
): KindCount[] {
  const kinds = operation === undefined ? [check] : [check, `${check} of ${operation}`];
  return kinds.map((kind) => ({ kind, runs }));
}

/** Combines the results of the runs of one seed. */
export function combineResults(runs: readonly SeedResult[]): SeedResult {
  const broken = runs.flatMap((run) => run.broken ?? []);
  const decided = runs.flatMap((run) => run.decided ?? []);
  const goals = runs.flatMap((run) => run.goals);
  const caveats = runs.flatMap((run) => run.caveats ?? []);
  const hasChecks = caveats.filter(({ kind }) => kind === 'noChecks').length < runs.length;
  return {
    ...worstOf(runs),
    broken: distinct(broken, ({ check }) => check),
    // One run is enough to leave a check undecided, or to reach a goal.
    decided: distinct([...decided, ...decided.filter((each) => !each.runs)], ({ kind }) => kind),
    goals: distinct([...goals, ...goals.filter((each) => each.runs)], ({ goal }) => goal),
    caveats: distinct([...caveats, ...caveats.filter((each) => each.runs)], caveatKey).filter(
      ({ kind }) => kind !== 'noChecks' || !hasChecks,
    ),
    untested: untestedInAll(runs.flatMap(({ untested }) => (untested ? [untested] : []))),
    bounds: runs.reduce((all, { bounds }) => mergeBounds(all, bounds), NO_BOUNDS),
    tested: runs.map(({ tested }) => tested).reduce(mergeTested, undefined),
    coverage: runs.reduce<Coverage | undefined>(
      (all, { coverage }) => (coverage ? { ...all, ...coverage } : all),
      undefined,
    ),
  };
}

/** Keeps the last item with each key, at the position of the first. */
function distinct<T>(items: readonly T[], keyOf: (item: T) => string): T[] {
  return [...new Map(items.map((item) => [keyOf(item), item])).values()];
}

const caveatKey = ({ kind, subject }: Caveat) => `${kind} ${subject}`;

function appGoals({ sometimes = [], assertions = [], milestones = [] }: Verdict): Goal[] {
  return [
    ...sometimes.map(({ name, hasHeld }) => ({
      goal: `sometimes(${name})`,
      isCondition: true,
      runs: Number(hasHeld),
    })),
    ...assertions.map(({ source, wasReached }) => ({
      goal: `the assertion at ${source}`,
      isCondition: false,
      runs: Number(wasReached),
    })),
    ...milestones.map(({ name, wasReached }) => ({
      goal: `the point where ${name}`,
      isCondition: false,
      runs: Number(wasReached),
    })),
  ];
}

/** Formats an event pattern, such as `removed on n3 of n4`. */
function formatGoal({ kind, node, member, key }: EventPattern): string {
  const on = node === undefined ? '' : ` on ${nodeName(node)}`;
  const of = member === undefined ? '' : ` of ${nodeName(member)}`;
  return `${kind}${on}${of}${key === undefined ? '' : ` of ${JSON.stringify(key)}`}`;
}

/** Is the same whether or not a saved search has withheld the name of the assertion. */
const failureKey = (failure: Failure) => identityKey(withholdSite(failure));

/** Accumulates results in seed order. */
export class ResultAccumulator {
  private runs = 0;
  private passed = 0;
  private unknown = 0;
  private readonly failures = new Map<string, FailureGroup>();
  private readonly undecided = new Map<string, FailureGroup>();
  private readonly broken = new Map<string, FailureGroup>();
  private readonly decided = new Map<string, KindCount>();
  private readonly goals = new Map<string, Goal>();
  private readonly caveats = new Map<string, Caveat>();
  private readonly faults = new Map<string, KindCount>();
  private readonly skipped = new Map<string, KindCount>();
  private readonly events = new Map<string, KindCount>();
  private calls: Map<string, CallCount> | undefined;
  private ofPrograms: Pick<Coverage, 'outageTicks' | 'skipsClock'> = {};
  private explored: Explored | undefined;
  private reads: PropertyReads[] = [];
  private code: CodeCoverage = {};
  private bounds = NO_BOUNDS;
  private tested: Tested | undefined;

  constructor(before: SearchResults = NO_RESULTS) {
    this.addAll(before);
  }

  add(seed: number, result: SeedResult): void {
    const { failure, undecided, broken = [], decided = [], goals, caveats = [] } = result;
    const untested = (result.untested ?? []).flatMap(({ kind, subject }) =>
      caveatsOf(kind, [subject]),
    );
    const groups = (finding?: Failure) => (finding ? [{ ...finding, runs: 1, seed }] : []);
    this.addAll({
      runs: 1,
      passed: Number(hasPassed(result)),
      unknown: undecided === undefined ? 0 : 1,
      failures: groups(failure),
      undecided: groups(undecided),
      broken: broken.flatMap(groups),
      decided,
      goals,
      caveats: [...caveats, ...untested],
      coverage: result.coverage ?? NO_RESULTS.coverage,
      reads: result.reads,
      catches: result.catches,
      code: result.code,
      bounds: result.bounds ?? NO_BOUNDS,
      tested: result.tested,
    });
  }

  /** Merges in the results of a range of seeds that follows all the seeds added so far. */
  addAll(found: SearchResults): void {
    const { runs, unknown, failures, undecided, broken, decided, goals, caveats, coverage } = found;
    this.runs += runs;
    this.passed += found.passed;
    this.unknown += unknown;
    this.bounds = mergeBounds(this.bounds, found.bounds ?? { ...NO_BOUNDS, unmeasured: runs });
    this.tested = mergeTested(this.tested, found.tested);
    addRuns(this.failures, failures, failureKey);
    addRuns(this.undecided, undecided, identityKey);
    addRuns(this.broken, broken, ({ check }) => check);
    addRuns(this.decided, decided, ({ kind }) => kind);
    for (const each of goals) {
      const { goal: key } = withholdGoal(each);
      const known = this.goals.get(key);
      // The report shows the name as soon as one run has supplied it.
      const named = each.goal === key ? (known ?? each) : each;
      this.goals.set(key, { ...named, runs: each.runs + (known?.runs ?? 0) });
    }
    addRuns(this.caveats, caveats, caveatKey);
    addRuns(this.faults, coverage.faults, ({ kind }) => kind);
    addRuns(this.skipped, coverage.skipped ?? [], ({ kind }) => kind);
    if (coverage.calls)
      addRuns(
        (this.calls ??= new Map<string, CallCount>()),
        coverage.calls,
        ({ kind, line }) => `${kind} ${line}`,
      );
    if (coverage.outageTicks !== undefined)
      this.ofPrograms = {
        outageTicks: Math.max(coverage.outageTicks, this.ofPrograms.outageTicks ?? 0),
        skipsClock: coverage.skipsClock === true,
      };
    if (coverage.explored)
      this.explored = mergeExplored(this.explored ?? NOTHING_EXPLORED, coverage.explored);
    addRuns(this.events, coverage.events, ({ kind }) => kind);
    this.code = mergeCoverage(this.code, found);
    if (found.reads) this.reads = mergeReads([...this.reads, ...found.reads]);
  }

  /** Returns the runs so far that failed in this way. */
  groupOf(failure: Failure): FailureGroup | undefined {
    return this.failures.get(failureKey(failure));
  }

  results(): SearchResults {
    return {
      runs: this.runs,
      passed: this.passed,
      unknown: this.unknown,
      failures: [...this.failures.values()],
      undecided: [...this.undecided.values()],
      broken: [...this.broken.values()],
      decided: [...this.decided.values()],
      goals: [...this.goals.values()],
      caveats: [...this.caveats.values()],
      ...(this.reads.length > 0 && { reads: this.reads }),
      ...this.code,
      bounds: this.bounds,
      ...(this.tested && { tested: this.tested }),
      coverage: {
        faults: [...this.faults.values()],
        events: [...this.events.values()],
        ...(this.calls && { calls: [...this.calls.values()] }),
        ...this.ofPrograms,
        ...(this.explored && { explored: this.explored }),
        ...(this.skipped.size > 0 && { skipped: [...this.skipped.values()] }),
      },
    };
  }
}

/** Adds up run counts by key. All other fields keep the values of the first item with that key. */
function addRuns<T extends { readonly runs: number }>(
  totals: Map<string, T>,
  items: readonly T[],
  keyOf: (item: T) => string,
): void {
  for (const item of items) {
    const key = keyOf(item);
    const known = totals.get(key);
    totals.set(key, known === undefined ? item : { ...known, runs: known.runs + item.runs });
  }
}
