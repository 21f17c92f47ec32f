/** Formats the result of a check for the terminal. */

import type { Verdict } from '../../history/verdict';
import type { Scenario } from '../../scenario/model/scenario';

export const RESULT_LABELS = { pass: 'passed', fail: 'failed', unknown: 'undecided' } as const;

/**
 * Formats a check's result as `passed`, `failed` or `undecided`. A failure that the scenario lists
 * in `expectFailure` is shown as `failed as expected`.
 */
export function formatCheckResult({ check, verdict }: Verdict, scenario: Scenario): string {
  const isSameCheck = (expectation: { readonly check: string }) => expectation.check === check;
  // A check listed under both `expect` and `expectFailure` is ambiguous, so its failure is not
  // shown as expected.
  const isExpected = scenario.expectFailure.some(isSameCheck) && !scenario.expect.some(isSameCheck);
  return verdict === 'fail' && isExpected ? 'failed as expected' : RESULT_LABELS[verdict];
}

/** Formats the result of a check as one line: `CHECK: RESULT: REASON`. */
export function formatVerdictLine(verdict: Verdict, scenario: Scenario): string {
  return `${verdict.check}: ${formatCheckResult(verdict, scenario)}: ${verdict.reason}`;
}
