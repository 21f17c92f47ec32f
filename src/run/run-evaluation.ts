/** The result of grading a run or evaluating its expectations. */

import type { Untested } from '../application/untested';
import { escapeControlCharacters } from '../common/input-error';
import type { Grade } from '../course/grade/grade';
import { type ExpectationResult, type Problem, UNREACHED } from '../history/verdict';

/** A course test that lost points, or a check that did not have the expected result. */
export interface UnmetExpectation {
  readonly name: string;
  /** The words printed after the name of the check or test, such as `failed` or `lost points`. */
  readonly verb: string;
  readonly reason: string;
  /** The first one is the problem that the reason starts with and that `explain` explains. */
  readonly problems: readonly Omit<Problem, 'description'>[];
  /** The full message to print when only one seed was run. */
  readonly line: string;
  /** True if the check is undecided: the run was too short, or there was nothing to check. */
  readonly isUndecided: boolean;
  /** Whether the `explain` command can give more detail. */
  readonly isExplainable: boolean;
  /** Index of the check or test in the scenario. */
  readonly index: number;
}

export interface RunEvaluation {
  /** The grade, if the scenario is a course scenario. */
  readonly grade?: Grade;
  /**
   * The results of the scenario's expectations; absent if a course scenario has none.
   */
  readonly expected?: readonly ExpectationResult[];
  /**
   * The overall result: `fail` if anything failed or lost points, otherwise `unknown` if any check
   * is undecided, and otherwise `pass`.
   */
  readonly result: 'pass' | 'fail' | 'unknown';
  /** A phrase such as `earned all 3 points` or `met all 3 expectations`. */
  readonly summary: string;
  readonly unmet: readonly UnmetExpectation[];
}

/** Makes a run undecided that has met its expectations, but left something untested. */
export function withUntested(
  evaluation: RunEvaluation,
  untested: readonly Untested[],
): RunEvaluation {
  const { result, expected = [] } = evaluation;
  if (result !== 'pass' || expected.length === 0 || untested.length === 0) return evaluation;
  return undecidedCoverage(
    expected,
    untested.map(({ reason }) => reason),
  );
}

export function undecidedCoverage(
  expected: readonly ExpectationResult[],
  reasons: readonly string[],
): RunEvaluation {
  const unmet = reasons.map((reason, i) => ({
    name: 'coverage',
    verb: 'is undecided',
    reason,
    line: escapeControlCharacters(`coverage: undecided: ${reason}`),
    problems: [{ code: UNREACHED }],
    isUndecided: true,
    isExplainable: false,
    index: expected.length + i,
  }));
  return { expected, result: 'unknown', summary: 'is undecided', unmet };
}

/**
 * Picks the check to explain: the first explainable failure, or else the first explainable
 * undecided check.
 */
export function pickCheckToExplain({ unmet }: RunEvaluation): UnmetExpectation | undefined {
  const explained = unmet.filter(({ isExplainable: isExplained }) => isExplained);
  return explained.find(({ isUndecided }) => !isUndecided) ?? explained[0];
}
