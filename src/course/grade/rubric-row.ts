import { type LogLines, LineSample, sanitizeLine } from './line-sample';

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
    purpose: PURPOSES[test]!,
    points,
    of,
    expected: sanitizeLine(expected),
    found: sanitizeLine(found),
    ...lines,
  };
}

/** For each test of the rubric, a clause that completes "This test verifies that". */
const PURPOSES: Readonly<Record<string, string>> = {
  join: 'every node learns of every other node',
  completeness: 'every live node removes each failed node',
  accuracy: 'no live node is removed',
  create: 'each key is created on all three of its replicas',
  delete: 'each key is deleted from all three of its replicas',
  'delete invalid': 'the deletion of a missing key fails on every replica',
  T1: 'an operation succeeds while all three replicas are up',
  T2: 'an operation succeeds with a quorum after one replica fails',
  'T3 part 1': 'an operation fails without a quorum after two replicas fail',
  'T3 part 2': 're-replication (stabilization) replaces the two failed replicas',
  T4: 'the re-replicated key is still available after a non-replica fails',
  T5: 'an operation on a missing key fails',
};
