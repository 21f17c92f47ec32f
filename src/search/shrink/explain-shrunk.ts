/** Shrinks the failed run of a search, and says why the result fails. */

import type { Task } from '../../run/task';
import { causeOf } from '../cause';
import type { ShrunkFailure } from '../needed-faults';
import type { FailedRun } from '../search-report';
import { shrink, type ShrinkOptions } from './shrink';

export interface ExplainedFailure extends ShrunkFailure {
  readonly check: string;
  readonly cause: readonly string[];
}

/**
 * Returns undefined if the failure cannot be shrunk, such as a check that passed unexpectedly.
 * @param linesTaken the lines that the report has beyond the usual ones
 */
export function* shrinkAndExplain(
  { written, failure, ...seeded }: FailedRun,
  linesTaken: number,
  options: ShrinkOptions,
): Task<ExplainedFailure | undefined> {
  const shrunk = yield* shrink(seeded, failure, { ...options, written });
  if (shrunk === undefined) return undefined;
  const cause = shrunk.isUrgent === true ? [] : causeOf(shrunk, { linesTaken });
  return { ...shrunk, check: failure.check, cause };
}
