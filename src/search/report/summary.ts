/** Puts the verdict of a search into words, for the CLI and for tests. */

import { describeIdleStep } from '../../application/untested';
import { describeFailedRuns } from '../../run/run-evaluator';
import { caveatLines, connectionWarnings, knownFailureLines } from '../coverage/caveats';
import { unusedCatchLines } from '../coverage/code-coverage';
import { describeInjected, injectedKinds } from '../results/coverage-report';
import type { FailureGroup, Goal, SearchResults } from '../results/outcomes';
import { vacuityWarnings } from '../coverage/property-reads';
import {
  type EmptyAssertion,
  type Extent,
  type Gap,
  judgeSearch,
  type SearchVerdict,
} from '../../run/result-rules';
import { formatPercent } from '../../common/percent';

export interface SearchSummary extends SearchVerdict<FailureGroup> {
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

const GAP_CAUSES: Partial<Record<Gap, string>> = {
  unreached: 'part of the test was never reached',
  noChecks: 'it evaluated no check; list some under expect',
  noWithFaults:
    'the client never allowed faults; run its work inside withFaults from ringsim/check',
  noMatcher:
    'the assertion reached no matcher with any seed. Check its conditions, or return true if it checks the run in another way',
  noOperations:
    'toBeLinearizable got no completed operation with any seed. Check how the assertion builds its list of operations',
  missingShards: 'some seeds did not run',
};

export function summarizeSearch(
  found: SearchResults,
  extent: Extent,
  seedOf: (number: number) => string = String,
  emptyAssertion?: EmptyAssertion,
): SearchSummary {
  const { runs, failures, broken, goals, caveats, coverage } = found;
  const injected = injectedKinds(coverage)?.length;
  const verdict = judgeSearch({ ...found, lacksFaults: injected === 0, emptyAssertion }, extent);
  const { result, failed, unknown, excuses, gaps } = verdict;
  const unreached = goals.filter((goal) => goal.runs === 0 && !goal.isCondition);
  const causes = gaps.flatMap(
    (gap) =>
      GAP_CAUSES[gap] ??
      caveats
        .filter((each) => each.kind === gap && each.runs === runs)
        .map(({ subject }) =>
          gap === 'idleStep'
            ? `${describeIdleStep(subject)} in any run; run more seeds, or correct or remove it`
            : subject,
        ),
  );
  if (gaps.includes('noPassedRun') && causes.length + unknown === 0) causes.push('no run passed');
  const problems = [
    failed + unknown > 0 && describeFailedRuns(failed, unknown, runs),
    failures.length > 1 && `There are ${failures.length} distinct failures.`,
    gaps.includes('missedCondition') &&
      (extent === 'all'
        ? 'A "sometimes" check failed because the expected event or state did not occur in any run.'
        : 'A "sometimes" check is undecided, because its event or state has not occurred.'),
    ...causes.map((cause) => result !== 'fail' && `The search is undecided, because ${cause}.`),
  ];
  const lacksFaults = failed === 0 && gaps.includes('noFaults') && !gaps.includes('noWithFaults');
  const reads = gaps.includes('blindProperty') ? [] : (found.reads ?? []);
  const describe = (what: string, group: FailureGroup) =>
    `${group.check} ${what} in ${formatShare(group.runs, runs)} (first seed: ${seedOf(group.seed)}): ${group.reason}`;
  return {
    ...verdict,
    goalLines: [
      ...goals.filter(({ isCondition }) => isCondition).map((goal) => goalLine(goal, runs)),
      ...unreached.map(({ goal }) => `No run reached ${goal}`),
    ],
    knownLines: knownFailureLines(caveats, runs),
    notes: [
      ...caveatLines(caveats, runs),
      ...(result === 'pass' ? unusedCatchLines(found) : []),
      ...excuses.map((group) => describe('was excused', group)),
      ...broken.map((group) => describe('broke under generated faults', group)),
      ...(broken.length > 0 ? [HOW_TO_REQUIRE] : []),
    ],
    warnings: failed > 0 ? [] : [...connectionWarnings(caveats), ...vacuityWarnings(reads)],
    problems: problems.filter((problem) => problem !== false),
    faults: lacksFaults || (injected && !coverage.calls) ? [describeInjected(found)] : [],
  };
}

/** Formats a line such as `removed on n3 happened in 12 of 1000 runs (1.2%)`. */
function goalLine({ goal, runs }: Goal, all: number): string {
  return runs === 0 ? `${goal} never happened` : `${goal} happened in ${formatShare(runs, all)}`;
}

/** Formats a share such as `12 of 1000 runs (1.2%)`. */
export function formatShare(runs: number, all: number): string {
  return `${runs} of ${all} runs (${formatPercent(runs / all, 2)})`;
}
