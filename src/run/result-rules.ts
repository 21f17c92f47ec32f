/**
 * Decides whether a run, a seed and a search passed. It reads only codes and counts, never messages.
 * "Verdicts" in docs/internals/architecture.md states the rules.
 */

import { NOTHING_TO_CHECK, type Verdict, UNREACHED, HALF_OPEN } from '../history/verdict';
import { isConvergenceCheck } from '../scenario/model/check-traits';
import type { Scenario } from '../scenario/model/scenario';
import type { UnmetExpectation } from './run-evaluation';

type Result = Verdict['verdict'];

/** Why a check failed or is undecided. */
interface Finding {
  readonly check: string;
  readonly code: string;
}

export interface Outcome<F> {
  readonly failure?: F | undefined;
  readonly undecided?: F | undefined;
}

/** Combines the results of the checks of a run, or those of runs that no search can excuse. */
export function worstResult(results: readonly Result[]): Result {
  if (results.includes('fail')) return 'fail';
  return results.includes('unknown') ? 'unknown' : 'pass';
}

/** Returns the exit code of a command whose runs had these results. */
export function exitCodeOf(results: readonly Result[]): number {
  return { pass: 0, fail: 1, unknown: 3 }[worstResult(results)];
}

/** Whether the faults kept a run from testing anything. Every search excuses such a run. */
export function isAlwaysExcused({ code }: Finding): boolean {
  return code === HALF_OPEN || code === UNREACHED;
}

export function hasNothingToCheck({ problems }: UnmetExpectation): boolean {
  return problems[0]?.code === NOTHING_TO_CHECK;
}

/** What one run of a seed requires of a check. */
export type Requirement = 'pass' | 'passUnlessEmpty' | 'noFailure' | 'nothing';
export type Requirements = (check: Pick<UnmetExpectation, 'name' | 'index'>) => Requirement;

/** Selects the failed and undecided checks that count against a search. */
export function requiredOf(
  unmet: readonly UnmetExpectation[],
  requires: Requirements = () => 'pass',
): UnmetExpectation[] {
  return unmet.filter((each) => {
    const requirement = requires(each);
    if (requirement === 'passUnlessEmpty') return !hasNothingToCheck(each);
    return requirement === 'noFailure' ? !each.isUndecided : requirement === 'pass';
  });
}

/**
 * Whether a run ignores a check, because the search added it and it is undecided. A convergence
 * check stays if it has found a problem, which means that the cluster was still changing at the end
 * of the run. So does a checker that ran out of budget.
 */
export function isDropped(unmet: UnmetExpectation, listed: Scenario['expect']): boolean {
  const { name, isUndecided, isExplainable, problems } = unmet;
  if (problems[0]?.code === 'outOfBudget') return false;
  // A scenario asks for these two by having `apps` or `cpu`.
  const isImplied = name === 'appsPass' || name === 'recovers';
  const isListed = isImplied || listed.some(({ check }) => check === name);
  return isUndecided && !isListed && !(isExplainable && isConvergenceCheck(name));
}

/** Combines the checks of a run, or the runs of a seed. What may be excused hides nothing worse. */
export function worstOf<F extends Finding>(outcomes: readonly Outcome<F>[]): Outcome<F> {
  const failure = outcomes.find((each) => each.failure)?.failure;
  const all = failure ? [] : outcomes.flatMap(({ undecided }) => (undecided ? [undecided] : []));
  const open = all.filter((each) => !isAlwaysExcused(each));
  const undecided = open.find(({ code }) => code !== NOTHING_TO_CHECK) ?? open[0] ?? all[0];
  return { failure, undecided };
}

export function hasPassed({ failure, undecided }: Outcome<Finding>): boolean {
  return failure === undefined && undecided === undefined;
}

/** Which seeds of a search ran. A `part`, such as a shard or a replay, need not test everything. */
export type Extent = 'all' | 'outOfTime' | 'missingShards' | 'part';

/** Why a test's own assertion has checked nothing with any seed. */
export type EmptyAssertion = 'noMatcher' | 'noOperations';

/** What a search has left untested. Each gap keeps it from passing. */
export type Gap =
  | ('missedCondition' | 'unreached' | 'noChecks' | 'noWithFaults' | 'idleStep' | 'blindProperty')
  | ('unfiredLine' | 'noFaults' | 'missingShards' | 'noPassedRun' | EmptyAssertion);

type Counted<T> = T & { readonly runs: number };

/** The facts that decide a search. */
interface SearchFacts<Group> extends Readonly<Record<'runs' | 'passed' | 'unknown', number>> {
  readonly failures: readonly Group[];
  readonly undecided: readonly Group[];
  readonly decided: readonly Counted<{ kind: string }>[];
  readonly caveats: readonly Counted<{ kind: string }>[];
  readonly goals: readonly Counted<{ isCondition: boolean }>[];
  /** Whether the search had to generate faults, and none took effect. */
  readonly lacksFaults?: boolean;
  readonly emptyAssertion?: EmptyAssertion | undefined;
}

/** Each run is counted once: as `passed`, `failed`, `unknown` or `excused`. */
export interface SearchVerdict<Group> extends Record<
  'passed' | 'failed' | 'unknown' | 'excused',
  number
> {
  readonly result: Result;
  readonly undecided: readonly Group[];
  readonly excuses: readonly Group[];
  readonly gaps: readonly Gap[];
}

export function judgeSearch<Group extends Counted<Finding>>(
  found: SearchFacts<Group>,
  extent: Extent,
): SearchVerdict<Group> {
  const { runs, passed, decided } = found;
  // A run is grouped by only one of its undecided checks, so all of them must have been decided.
  const isDecidedElsewhere = (check: string) =>
    decided.some(({ kind }) => kind === check) && decided.every((each) => each.runs > 0);
  const isExcused = (group: Finding) =>
    isAlwaysExcused(group) || (group.code === NOTHING_TO_CHECK && isDecidedElsewhere(group.check));
  const excuses = found.undecided.filter(isExcused);
  const undecided = found.undecided.filter((group) => !isExcused(group));
  const failed = runsIn(found.failures);
  const excused = runsIn(excuses);
  const unknown = found.unknown - excused;
  const gaps = gapsOf(found, extent);
  // A search with more shards than seeds has empty shards.
  if (passed === 0 && (runs > 0 || extent !== 'part')) gaps.push('noPassedRun');
  const hasFailed = failed > 0 || (extent === 'all' && gaps.includes('missedCondition'));
  const result = hasFailed ? 'fail' : unknown + gaps.length > 0 ? 'unknown' : 'pass';
  return { result, passed, failed, unknown, excused, undecided, excuses, gaps };
}

function gapsOf(found: SearchFacts<Finding>, extent: Extent): Gap[] {
  const { runs, goals, caveats, lacksFaults = false, emptyAssertion = false } = found;
  const isWhole = extent === 'all' || extent === 'outOfTime';
  const missed = goals.filter((goal) => goal.runs === 0);
  const ofEveryRun = (gap: Gap) =>
    caveats.some((each) => each.kind === gap && each.runs === runs) && gap;
  const isOnlyInjected = caveats.some(({ kind }) => kind === 'onlyInjected');
  const gaps: (Gap | false)[] = [
    isWhole && missed.some(({ isCondition }) => isCondition) && 'missedCondition',
    missed.some(({ isCondition }) => !isCondition) && 'unreached',
    isWhole && ofEveryRun('noChecks'),
    isWhole && ofEveryRun('noWithFaults'),
    isWhole && ofEveryRun('idleStep'),
    isWhole && ofEveryRun('blindProperty'),
    ofEveryRun('unfiredLine'),
    isWhole && emptyAssertion,
    lacksFaults && !isOnlyInjected && 'noFaults',
    extent === 'missingShards' && extent,
  ];
  return gaps.filter((gap) => gap !== false);
}

export function runsIn(groups: readonly Counted<Finding>[]): number {
  return groups.reduce((sum, { runs }) => sum + runs, 0);
}
