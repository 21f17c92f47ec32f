/**
 * Decides whether a run, a seed and a search passed. It reads only codes and counts, never messages.
 * "Verdicts" in docs/internals/architecture.md states the rules.
 */

import { UNREACHED } from '../analysis/checks/apps-pass';
import { HALF_OPEN } from '../analysis/checks/apps/half-open-excuse';
import type { UnmetExpectation } from '../application/run-evaluator';
import { NOTHING_TO_CHECK, type Verdict } from '../history/verdict';
import { isConvergenceCheck } from '../scenario/model/check-traits';
import type { Scenario } from '../scenario/model/scenario';
import { injectedKinds } from './coverage-report';
import { type Failure, failureOf } from './failure-identity';
import type { FailureGroup, Outcome, SearchResults } from './outcomes';

/** Whether the faults kept a run from testing anything. Every search excuses such a run. */
export function isAlwaysExcused({ code }: Failure): boolean {
  return code === HALF_OPEN || code === UNREACHED;
}

export function hasNothingToCheck(unmet: UnmetExpectation): boolean {
  return failureOf(unmet).code === NOTHING_TO_CHECK;
}

/**
 * Whether a run ignores a check, because the search added it and it is undecided. A convergence
 * check stays if it has found a problem, which means that the cluster was still changing at the end
 * of the run. So does a checker that ran out of budget.
 */
export function isDropped(unmet: UnmetExpectation, listed: Scenario['expect']): boolean {
  const { name, isUndecided, isExplainable, problems } = unmet;
  if (problems[0]?.code === 'outOfBudget') return false;
  const isListed = name === 'appsPass' || listed.some(({ check }) => check === name);
  return isUndecided && !isListed && !(isExplainable && isConvergenceCheck(name));
}

export function judgeRun(unmet: readonly UnmetExpectation[]): Outcome {
  return worstOf(
    unmet.map((each) =>
      each.isUndecided ? { undecided: failureOf(each) } : { failure: failureOf(each) },
    ),
  );
}

/** Combines the checks of a run, or the runs of a seed. What may be excused hides nothing worse. */
export function worstOf(outcomes: readonly Outcome[]): Outcome {
  const failure = outcomes.find((each) => each.failure)?.failure;
  const all = failure ? [] : outcomes.flatMap(({ undecided }) => undecided ?? []);
  const open = all.filter((each) => !isAlwaysExcused(each));
  const undecided = open.find(({ code }) => code !== NOTHING_TO_CHECK) ?? open[0] ?? all[0];
  return { failure, undecided };
}

export function hasPassed({ failure, undecided }: Outcome): boolean {
  return failure === undefined && undecided === undefined;
}

/** Which seeds of a search ran. A `part`, such as a shard or a replay, need not test everything. */
export type Extent = 'all' | 'outOfTime' | 'missingShards' | 'part';

/** What a search has left untested. Each gap keeps it from passing. */
export type Gap =
  | ('missedCondition' | 'unreached' | 'noChecks' | 'noWithFaults' | 'noSteps')
  | ('unfiredLine' | 'noFaults' | 'missingShards' | 'noPassedRun');

/** Each run is counted once: as `passed`, `failed`, `unknown` or `excused`. */
export interface SearchVerdict extends Record<'passed' | 'failed' | 'unknown' | 'excused', number> {
  readonly result: Verdict['verdict'];
  readonly undecided: readonly FailureGroup[];
  readonly excuses: readonly FailureGroup[];
  readonly gaps: readonly Gap[];
}

export function judgeSearch(found: SearchResults, extent: Extent): SearchVerdict {
  const { runs, passed, decided } = found;
  // A run is grouped by only one of its undecided checks, so all of them must have been decided.
  const isDecidedElsewhere = (check: string) =>
    decided.some(({ kind }) => kind === check) && decided.every((each) => each.runs > 0);
  const isExcused = (group: Failure) =>
    isAlwaysExcused(group) || (group.code === NOTHING_TO_CHECK && isDecidedElsewhere(group.check));
  const excuses = found.undecided.filter(isExcused);
  const undecided = found.undecided.filter((group) => !isExcused(group));
  const [failed, excused] = [runsIn(found.failures), runsIn(excuses)];
  const unknown = found.unknown - excused;
  const gaps = gapsOf(found, extent);
  // A search with more shards than seeds has empty shards.
  if (passed === 0 && (runs > 0 || extent !== 'part')) gaps.push('noPassedRun');
  const hasFailed = failed > 0 || (extent === 'all' && gaps.includes('missedCondition'));
  const result = hasFailed ? 'fail' : unknown + gaps.length > 0 ? 'unknown' : 'pass';
  return { result, passed, failed, unknown, excused, undecided, excuses, gaps };
}

function gapsOf({ runs, goals, caveats, coverage }: SearchResults, extent: Extent): Gap[] {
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
    ofEveryRun('unfiredLine') || (isWhole && ofEveryRun('noSteps')),
    injectedKinds(coverage)?.length === 0 && !isOnlyInjected && 'noFaults',
    extent === 'missingShards' && extent,
  ];
  return gaps.filter((gap) => gap !== false);
}

export function runsIn(groups: readonly FailureGroup[]): number {
  return groups.reduce((sum, { runs }) => sum + runs, 0);
}
