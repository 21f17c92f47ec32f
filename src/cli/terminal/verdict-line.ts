/** Formats the result of a check for the terminal. */

import type { Verdict } from '../../history/verdict';
import type { Scenario } from '../../scenario/model/scenario';

export const RESULT_LABELS = { pass: 'passed', fail: 'failed', unknown: 'undecided' } as const;

/** Returns `passed`, `failed`, `undecided`, or `failed as expected` for a check under `expectFailure`. */
export function formatCheckResult({ check, verdict }: Verdict, scenario: Scenario): string {
  const isSameCheck = (expectation: { readonly check: string }) => expectation.check === check;
  // A check listed under both `expect` and `expectFailure` is ambiguous, so its failure is not
  // shown as expected.
  const isExpected = scenario.expectFailure.some(isSameCheck) && !scenario.expect.some(isSameCheck);
  return verdict === 'fail' && isExpected ? 'failed as expected' : RESULT_LABELS[verdict];
}

/** Returns `CHECK: RESULT: REASON`. */
export function formatVerdictLine(verdict: Verdict, scenario: Scenario): string {
  return `${verdict.check}: ${formatCheckResult(verdict, scenario)}: ${verdict.reason}`;
}
