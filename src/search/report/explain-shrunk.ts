/** Shrinks the failed run of a search, and says why the result fails. */

import { formatExplanation } from '../../explain/render/format-explanation';
import type { Task } from '../../run/task';
import { advise, describeAdvice } from '../advice/advise';
import { findCause } from './cause';
import type { ShrunkFailure } from '../shrink/needed-faults';
import type { FailedRun } from './search-report';
import { shrink, type ShrinkOptions } from '../shrink/shrink';

export interface ExplainedFailure extends ShrunkFailure {
  readonly check: string;
  /** The explanation, which ends with the advice. */
  readonly cause: readonly string[];
  readonly advice?: readonly string[];
}

/**
 * Returns undefined if the failure cannot be shrunk, such as a check that passed unexpectedly.
 * @param linesTaken the lines that the report has beyond the usual ones
 */
export function* shrinkAndExplain(
  { written, failure, search, ...seeded }: FailedRun,
  linesTaken: number,
  options: ShrinkOptions,
): Task<ExplainedFailure | undefined> {
  const shrunk = yield* shrink(seeded, failure, { ...options, written });
  if (shrunk === undefined) return undefined;
  const { check } = failure;
  if (shrunk.isUrgent === true) return { ...shrunk, check, cause: [] };
  // A run that is quick to explain gets its explanation even after a signal.
  const signal = options.signal?.aborted === true ? undefined : options.signal;
  const found =
    search && (yield* advise({ ...search, seed: seeded.seed, check, signal: options.signal }));
  const advice = formatExplanation(describeAdvice(found), written);
  const end = advice.length > 0 ? ['', ...advice] : [];
  const cause = yield* findCause(shrunk, { check, linesTaken: linesTaken + end.length, signal });
  return {
    ...shrunk,
    check,
    cause: [...cause, ...end],
    advice,
    isUrgent: signal?.aborted === true,
  };
}
