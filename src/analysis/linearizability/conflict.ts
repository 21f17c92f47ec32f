/**
 * Reduces a violation to a minimal conflict. Deleting operations would reduce almost any violation
 * to a read of a value that was never written, so operations are made optional instead.
 */

import { minimize } from '../../common/delta-debugging';
import type { HistoryOperation } from './model';
import type { Partition } from './partition';

/** The operations that make a history non-linearizable. */
export interface Conflict<Operation = HistoryOperation> {
  readonly key: string | undefined;
  /**
   * Operations that cannot all be linearized, whichever of the history's other operations took
   * effect. They are ordered by completion time.
   */
  readonly operations: readonly Operation[];
  /**
   * Other operations that explain the individual results in `operations`, such as the write whose
   * value a stale read returned.
   */
  readonly context: readonly Operation[];
  /**
   * Whether every member of `operations` is necessary for the conflict. It is false if the budget
   * ran out before that was established. For a model with footprints, the checker assumes that
   * any value written before the conflict could have been current at its start.
   */
  readonly isMinimal: boolean;
}

/** The factor by which each window of `refuteLocally` is wider than the previous one. */
const WINDOW_GROWTH = 4;
/** One attempt may use at most this share of the steps, so that a hard one leaves some for others. */
const ATTEMPT_SHARE = 1 / 8;

/** A set of operations that cannot all be linearized. */
export interface Refutation {
  /** The indexes of the operations, in order of completion. */
  readonly refuted: readonly number[];
  /** The latest time that the search for their linearization reached. */
  readonly stuckAt: number;
}

/**
 * Looks for a violation among a few operations: the partition's suspects, and then the operations
 * that complete near the time `stuckAt`. This can succeed when an exhaustive search of all earlier
 * operations would take too long.
 */
export function refuteLocally(
  partition: Partition,
  stuckAt: number,
  steps: number,
): Refutation | undefined {
  const attempt = attemptsWithin(partition, steps);
  const refute = (refuted: readonly number[] | undefined) => {
    const result = refuted && attempt(refuted);
    return result?.verdict === 'fail' ? { refuted: refuted!, stuckAt: result.stuckAt } : undefined;
  };
  let found = refute(partition.suspects());
  const completed = partition.completed();
  const middle = completed.findIndex((i) => partition.operations[i]!.completedAt! >= stuckAt);
  for (
    let reach = WINDOW_GROWTH;
    found === undefined && reach < completed.length;
    reach *= WINDOW_GROWTH
  ) {
    // The second window includes all later operations, because the search also gets stuck at a
    // write that overwrites a value which a much later read returns.
    const from = Math.max(0, middle - reach);
    found = refute(completed.slice(from, middle + reach)) ?? refute(completed.slice(from));
  }
  return found;
}

export function minimizeConflict(
  partition: Partition,
  { refuted, stuckAt }: Refutation,
  steps: number,
): Conflict {
  const attempt = attemptsWithin(partition, steps);
  let core = refuted;
  // Cut off the end first, so that even a conflict that is not minimal ends with the violation.
  const stuck = refuted.findLastIndex((i) => partition.operations[i]!.completedAt! <= stuckAt);
  for (let reach = 1; stuck + reach < core.length; reach *= 2) {
    const prefix = core.slice(0, stuck + reach);
    if (attempt(prefix)?.verdict === 'fail') core = prefix;
  }
  const candidates = minimize(core);
  for (let next = candidates.next(); next.done !== true;) {
    const result = attempt(next.value);
    if (result === undefined) break;
    if (result.verdict === 'fail') core = next.value;
    next = candidates.next(result.verdict === 'fail');
  }
  const context = new Set<number>();
  const isMinimal = core.every((_, i) => {
    const result = attempt(core.toSpliced(i, 1));
    if (result?.verdict !== 'pass') return false;
    for (const index of result.writes) context.add(index);
    return true;
  });
  for (const index of core) context.delete(index);
  const operationsAt = (indexes: readonly number[]) => indexes.map((i) => partition.operations[i]!);
  return {
    key: partition.operations[0]!.key,
    operations: operationsAt(core),
    context: operationsAt([...context].sort((a, b) => a - b)),
    isMinimal,
  };
}

/** Returns a function that runs searches, and returns undefined once they have used `steps`. */
function attemptsWithin(partition: Partition, steps: number) {
  const { meter } = partition;
  const limit = meter.steps + steps;
  return (mandatory: readonly number[]) =>
    meter.steps >= limit
      ? undefined
      : partition.search(mandatory, {
          steps: Math.min(steps * ATTEMPT_SHARE, limit - meter.steps),
        });
}
