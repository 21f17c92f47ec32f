/** The output format of `run --json`. */

import type { RunRecord } from '../../../history/run';
import type { ExpectationResult } from '../../../history/verdict';
import type { IdleStep } from '../../../application/faults/idle-steps';
import type { Untested } from '../../../application/untested';
import type { Grade } from '../../../course/grade/grade';
import type { Measures } from '../../../analysis/measures/measures';
import type { OperationCounts } from '../../../analysis/measures/operation-counts';

/** The result of running one scenario file. */
export interface RunDocument {
  /** The path of the scenario file, as given on the command line. */
  readonly file: string;
  /**
   * The values that this run picked at random from the scenario's `low..high` ranges, keyed by
   * field path.
   */
  readonly drawn: Readonly<Record<string, string>>;
  /** The result of `run.record()`. */
  readonly run: RunRecord;
  /** Count and latency of the operations for each outcome: `ok`, `fail` or `unknown`. */
  readonly operations: OperationCounts;
  /** Failure detection times, false positives and message load. */
  readonly measures: Measures;
  /** The scheduled faults that had no effect, each with the reason. */
  readonly idleSteps: readonly IdleStep[];
  /** The steps and properties that keep a run with expectations from passing. */
  readonly untested: readonly Untested[];
  /** The wall-clock duration of the run, in seconds. */
  readonly wallSeconds: number;
  /** The command that repeats the run. */
  readonly replay: string;
  /** The command that explains the first failed or undecided check, if there is one. */
  readonly explain?: string | undefined;
  /** The points earned. Present only for course scenarios. */
  readonly grade?: Grade | undefined;
  /**
   * The checks that the scenario declares, with their results. Absent for the course's graded
   * scenarios.
   */
  readonly expected?: readonly ExpectationResult[] | undefined;
  /** The directory of the log files, if any were written. */
  readonly logs?: string | undefined;
}
