/** Decides whether a search passed, failed or is undecided. */

import { describeFailedRuns, type RunEvaluation } from '../application/run-evaluator';
import { NOTHING_TO_CHECK } from '../history/verdict';
import { type CaveatKind, caveatLines, connectionWarnings, knownFailureLines } from './caveats';
import { unusedCatchLines } from './code-coverage';
import { describeInjected, injectedKinds } from './coverage-report';
import { vacuityWarnings } from './property-reads';
import type { Goal, SearchResults } from './results';

/** Its undecided runs exclude those that had nothing to check, if other runs decided the check. */
export interface SearchVerdict extends Pick<SearchResults, 'unknown' | 'undecided'> {
  readonly result: RunEvaluation['result'];
  readonly passed: number;
  /** One line for each `sometimes` condition and each assertion that no run reached. */
  readonly goalLines: readonly string[];
  /** One line for each entry of `knownFailures`. */
  readonly knownLines: readonly string[];
  /** One line for each kind of caveat. */
  readonly notes: readonly string[];
  /** One for each property that may have tested nothing. Empty if a run failed. */
  readonly warnings: readonly string[];
  /** Sentences that say why the runs do not amount to a pass. */
  readonly problems: readonly string[];
  /** A sentence about the faults that took effect, unless `programLines` names them. */
  readonly faults: readonly string[];
}

const HOW_TO_REQUIRE =
  'To require such a check, list it under expect or, if it is already there, give it `underFaults: true`.';

/**
 * @param ifMissed the result if a `sometimes` condition occurred in no run, which is a failure only
 * after all seeds have run; `pass` for a shard or a replay, which need not test everything
 */
export function verdictOf(
  found: SearchResults,
  ifMissed: SearchVerdict['result'],
  seedOf: (number: number) => string = String,
): SearchVerdict {
  const { runs, failures, broken, decided, goals, caveats, coverage } = found;
  const runsDeciding = (check: string) => decided.find(({ kind }) => kind === check)?.runs ?? 0;
  // A run is grouped by only one of its undecided checks, so all of them must have been decided.
  const excused = found.undecided.filter(
    ({ check, code }) =>
      code === NOTHING_TO_CHECK &&
      runsDeciding(check) > 0 &&
      decided.every((each) => each.runs > 0),
  );
  const unknown = excused.reduce((left, group) => left - group.runs, found.unknown);
  const failed = failures.reduce((sum, failure) => sum + failure.runs, 0);
  const conditions = goals.filter(({ isCondition }) => isCondition);
  const missed = conditions.some((goal) => goal.runs === 0) ? ifMissed : 'pass';
  const unreached = goals.filter((goal) => goal.runs === 0 && !goal.isCondition);
  const injected = injectedKinds(coverage);
  const isOnlyInjected = caveats.some(({ kind }) => kind === 'onlyInjected');
  const isVacuous = injected?.length === 0 && failed === 0 && !isOnlyInjected;
  const hasFailed = failed > 0 || missed === 'fail';
  const always = (kind: CaveatKind) =>
    ifMissed !== 'pass' &&
    !hasFailed &&
    caveats.some((each) => each.kind === kind && each.runs === runs);
  const unfired = caveats.filter((each) => each.kind === 'unfiredLine' && each.runs === runs);
  const gaps = [
    unreached.length > 0 && !hasFailed && 'part of the test was never reached',
    always('noChecks') && 'it evaluated no check; list some under expect',
    always('noWithFaults') &&
      'the client never allowed faults; run its work inside withFaults from ringsim/check',
    always('noSteps') && unfired.length === 0 && 'none of its fault steps had an effect',
    ...unfired.map(({ subject }) => !hasFailed && subject),
  ].filter((gap) => gap !== false);
  const isUndecided = unknown > 0 || isVacuous || gaps.length > 0;
  const problems = [
    failed + unknown > 0 && describeFailedRuns(failed, unknown, runs),
    failures.length > 1 && `There are ${failures.length} distinct failures.`,
    missed === 'fail' &&
      'A "sometimes" check failed because the expected event or state did not occur in any run.',
    missed === 'unknown' &&
      'A "sometimes" check is undecided, because its event or state has not occurred.',
    ...gaps.map((gap) => `The search is undecided, because ${gap}.`),
  ];
  return {
    result: hasFailed ? 'fail' : isUndecided ? 'unknown' : missed,
    passed: runs - failed - unknown,
    unknown,
    undecided: found.undecided.filter((group) => !excused.includes(group)),
    goalLines: [
      ...conditions.map((goal) => goalLine(goal, runs)),
      ...unreached.map(({ goal }) => `No run reached ${goal}`),
    ],
    knownLines: knownFailureLines(caveats, runs),
    notes: [
      ...caveatLines(caveats, runs),
      ...(hasFailed || isUndecided ? [] : unusedCatchLines(found)),
      ...excused.map(
        ({ check, reason }) =>
          `${check} was decided in ${formatShare(runsDeciding(check), runs)}. In others: ${reason}`,
      ),
      ...broken.map(
        (group) =>
          `${group.check} broke under generated faults in ${formatShare(group.runs, runs)} (first seed: ${seedOf(group.seed)}): ${group.reason}`,
      ),
      ...(broken.length > 0 ? [HOW_TO_REQUIRE] : []),
    ],
    warnings:
      failed > 0 ? [] : [...connectionWarnings(caveats), ...vacuityWarnings(found.reads ?? [])],
    problems: problems.filter((problem) => problem !== false),
    faults:
      (isVacuous && !always('noWithFaults')) || (injected?.length && !coverage.calls)
        ? [describeInjected(coverage)]
        : [],
  };
}

/** Formats a line such as `removed on n3 happened in 12 of 1000 runs (1.2%)`. */
function goalLine({ goal, runs }: Goal, all: number): string {
  return runs === 0 ? `${goal} never happened` : `${goal} happened in ${formatShare(runs, all)}`;
}

/** Formats a share such as `12 of 1000 runs (1.2%)`. */
export function formatShare(runs: number, all: number): string {
  return `${runs} of ${all} runs (${Number(((100 * runs) / all).toPrecision(2))}%)`;
}
