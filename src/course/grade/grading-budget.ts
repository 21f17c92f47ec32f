/** Bounds the memory that grading uses, however long the log is. */

import type { LogEntry } from '../dbg-log';

/**
 * Approximate memory limit for stored log lines (64 MiB). A 1,000-node run in which half of the
 * nodes fail needs about three quarters of this.
 */
const BYTES_MAX = 1 << 26;
/**
 * Maximum number of distinct node names to track. The same limit applies to distinct join messages.
 * A valid run has at most 1,000 nodes.
 */
export const NAMES_MAX = 4096;

export class GradingBudget {
  /** Number of lines discarded because the budget was exhausted. */
  discarded = 0;
  private left = BYTES_MAX;

  /** @param overhead bytes that a stored line uses in addition to its text */
  constructor(private readonly overhead: number) {}

  /** Reserves memory for a line. If it does not fit, counts it as discarded and returns false. */
  tryReserve({ text }: LogEntry): boolean {
    const size = 4 * text.length + this.overhead;
    if (size > this.left) {
      this.discarded++;
      return false;
    }
    this.left -= size;
    return true;
  }
}

/**
 * Returns a note about discarded log lines to append to a test's result, or an empty string if none
 * were discarded.
 */
export function describeDiscarded(discarded: number): string {
  return discarded === 0 ? '' : `, and ${discarded} more lines over the grader's limit`;
}
