/**
 * Aggregates the results of a search. Results are combined in seed order, so they do not depend on
 * how the seeds were divided among workers or shards.
 */

import { UNREACHED } from '../analysis/checks/apps-pass';
import type { RunEvaluation, UnmetExpectation } from '../experiment/run-evaluator';
import type { Verdict } from '../history/verdict';
import { nodeName } from '../node/base/address';
import type { EventPattern } from '../scenario/model/fault-plan';
import { type Caveat, caveatsOf } from './caveats';
import type { Coverage, KindCount } from './coverage';
import { type Failure, failureOf, identityKey } from './failure-identity';

/**
 * An event that the scenario expects in at least one run (a `sometimes` check), and the number of
 * runs in which it occurred.
 */
export interface Goal {
  /** Missing a `sometimes` condition fails a search. Missing another goal leaves it undecided. */
  readonly isCondition: boolean;
  readonly goal: string;
  readonly runs: number;
}

/** The details of a run that threw an exception or did not return from a handler. */
export interface Crash {
  /** ID of the event whose handler was running; 0 if no handler had run. */
  readonly event: number;
  readonly isHang: boolean;
}

interface Finding extends Failure {
  readonly crash?: Crash | undefined;
  /** True if it occurred without generated faults, although the search generates them. */
  readonly isAsWritten?: boolean | undefined;
}

export interface SeedResult {
  /** The run's first failure, if any. */
  readonly failure?: Finding | undefined;
  /** The first undecided check, if no check failed. */
  readonly undecided?: Finding | undefined;
  readonly goals: readonly Goal[];
  readonly caveats?: readonly Caveat[];
  readonly coverage?: Coverage | undefined;
}

/** Runs that failed the same check, or left it undecided, with the same code and site. */
export interface FailureGroup extends Finding {
  readonly runs: number;
  /** The lowest seed in the group. */
  readonly seed: number;
  /** Equals `reason`, except that format version 2 abridged `reason`, and version 1 lacks this. */
  readonly example?: string | undefined;
}

export interface SearchResults {
  readonly runs: number;
  readonly unknown: number;
  /** The groups of failed runs, ordered by their lowest seed. */
  readonly failures: readonly FailureGroup[];
  /** The groups of undecided runs, ordered by their lowest seed. */
  readonly undecided: readonly FailureGroup[];
  readonly goals: readonly Goal[];
  readonly caveats: readonly Caveat[];
  /** Empty unless the search generates faults. */
  readonly coverage: Coverage;
}

export const NO_RESULTS: SearchResults = {
  runs: 0,
  unknown: 0,
  failures: [],
  undecided: [],
  goals: [],
  caveats: [],
  coverage: { faults: [], events: [] },
};

/** Summarizes the evaluation of one run as the result that a search records for its seed. */
export function seedResultOf(
  { expected = [], unmet: all }: Pick<RunEvaluation, 'expected' | 'unmet'>,
  counts: (unmet: UnmetExpectation) => boolean = () => true,
): SeedResult {
  const unmet = all.filter(counts);
  const goals = expected.flatMap(({ expectation, verdict }): Goal[] => {
    if (expectation.check !== 'sometimes') return appGoals(verdict);
    const runs = Number(verdict.evidence.length > 0);
    return [{ goal: formatGoal(expectation), isCondition: true, runs }];
  });
  const waiting = expected.flatMap(({ verdict }) => verdict.waiting ?? []);
  const caveats = expected.length === 0 ? caveatsOf('noChecks') : caveatsOf('waiting', waiting);
  const first = unmet.find(({ isUndecided }) => !isUndecided) ?? unmet[0];
  if (first === undefined) return { goals, caveats };
  const failure = failureOf(first);
  if (!first.isUndecided) return { failure, goals, caveats };
  // Faults can keep one run from its assertions. The goals show whether any run reached them.
  return unmet.length === 1 && failure.code === UNREACHED
    ? { goals, caveats }
    : { undecided: failure, goals, caveats };
}

/** Combines the results of the runs of one seed. */
export function combineResults(runs: readonly SeedResult[]): SeedResult {
  const failure = runs.find((run) => run.failure)?.failure;
  const undecided = runs.find((run) => run.undecided)?.undecided;
  const caveats = runs.flatMap((run) => run.caveats ?? []);
  const hasChecks = caveats.filter(({ kind }) => kind === 'noChecks').length < runs.length;
  return {
    ...runs[0]!,
    failure,
    undecided: failure ? undefined : undecided,
    caveats: distinct(caveats, caveatKey).filter(({ kind }) => kind !== 'noChecks' || !hasChecks),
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

/** Accumulates results in seed order. */
export class ResultAccumulator {
  private runs = 0;
  private unknown = 0;
  private readonly failures = new Map<string, FailureGroup>();
  private readonly undecided = new Map<string, FailureGroup>();
  private readonly goals = new Map<string, Goal>();
  private readonly caveats = new Map<string, Caveat>();
  private readonly faults = new Map<string, KindCount>();
  private readonly skipped = new Map<string, KindCount>();
  private readonly events = new Map<string, KindCount>();

  constructor(before: SearchResults = NO_RESULTS) {
    this.addAll(before);
  }

  add(
    seed: number,
    { failure, undecided, goals, caveats = [], coverage = NO_RESULTS.coverage }: SeedResult,
  ): void {
    const groups = (finding?: Failure) =>
      finding ? [{ ...finding, example: finding.reason, runs: 1, seed }] : [];
    this.addAll({
      runs: 1,
      unknown: undecided === undefined ? 0 : 1,
      failures: groups(failure),
      undecided: groups(undecided),
      goals,
      caveats,
      coverage,
    });
  }

  /** Merges in the results of a range of seeds that follows all the seeds added so far. */
  addAll({ runs, unknown, failures, undecided, goals, caveats, coverage }: SearchResults): void {
    this.runs += runs;
    this.unknown += unknown;
    addRuns(this.failures, failures, identityKey);
    addRuns(this.undecided, undecided, identityKey);
    addRuns(this.goals, goals, ({ goal }) => goal);
    addRuns(this.caveats, caveats, caveatKey);
    addRuns(this.faults, coverage.faults, ({ kind }) => kind);
    addRuns(this.skipped, coverage.skipped ?? [], ({ kind }) => kind);
    addRuns(this.events, coverage.events, ({ kind }) => kind);
  }

  results(): SearchResults {
    return {
      runs: this.runs,
      unknown: this.unknown,
      failures: [...this.failures.values()],
      undecided: [...this.undecided.values()],
      goals: [...this.goals.values()],
      caveats: [...this.caveats.values()],
      coverage: {
        faults: [...this.faults.values()],
        events: [...this.events.values()],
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
