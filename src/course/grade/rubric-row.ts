import { type LogLines, LineSample, sanitizeLine } from './line-sample';
import { purposeOf } from './test-purposes';

/** The result of one test in a rubric. */
export interface RubricRow {
  /** The name of the test in the rubric. */
  readonly test: string;
  /** The behavior that the test verifies, such as `no live node is removed`. */
  readonly purpose: string;
  /** The points earned for this test. */
  readonly points: number;
  /** The maximum points for this test. */
  readonly of: number;
  /** A description of what earns full points. */
  readonly expected: string;
  /** A description of what the log contains. */
  readonly found: string;
  /** Required lines that the log lacks. Empty if the test earned full points. */
  readonly missing: LogLines;
  /** Wrong or extra lines that the log contains instead. */
  readonly instead: LogLines;
}

/** The missing and unexpected log lines that explain why a test lost points. */
export interface RowExplanation {
  readonly missing: LineSample;
  readonly instead: LineSample;
}

type RowText = Pick<RubricRow, 'test' | 'of' | 'expected' | 'found'>;

/**
 * Creates the result row of one test.
 * @param explain adds the missing and unexpected lines; called only if points were lost
 */
export function createRow(
  { test, of, expected, found }: RowText,
  points: number,
  explain: (lines: RowExplanation) => void,
): RubricRow {
  const lines = { missing: new LineSample(), instead: new LineSample() };
  if (points < of) explain(lines);
  return {
    test,
    purpose: purposeOf(test),
    points,
    of,
    expected: sanitizeLine(expected),
    found: sanitizeLine(found),
    ...lines,
  };
}
