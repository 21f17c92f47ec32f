/** Tracks which nodes have detected a given node failure, and when. */

import type { Address } from '../../host/base/address';
import type { NodeSet } from './node-set';

/** When observers detected a failure. Times are in ticks after the failure. */
export interface DetectionTimes {
  /** Number of observers that detected the failure. */
  readonly by: number;
  /** Number of observers that stayed up but did not detect the failure. */
  readonly missing: number;
  /** Time of the first detection; undefined if there was none. */
  readonly first: number | undefined;
  /**
   * Time of the last detection; undefined until every observer that stayed up has detected the
   * failure.
   */
  readonly all: number | undefined;
}

export class DetectionProgress {
  private by = 0;
  private first: number | undefined;
  private last: number | undefined;

  /**
   * @param pending the nodes that are expected to detect the failure; this object modifies the set
   */
  constructor(
    private readonly failedAt: number,
    private readonly pending: NodeSet,
  ) {}

  /** True if the observer has not detected the failure yet. */
  isPending(observer: Address): boolean {
    return this.pending.has(observer);
  }

  /** Whether every observer has either detected the failure or been dropped. */
  get isComplete(): boolean {
    return this.pending.size === 0;
  }

  recordDetection(observer: Address, time: number): void {
    if (!this.pending.delete(observer)) return;
    this.by++;
    this.first ??= time - this.failedAt;
    this.last = time - this.failedAt;
  }

  /** Stops waiting for an observer, for example because it went down. */
  dropObserver(observer: Address): void {
    this.pending.delete(observer);
  }

  times(): DetectionTimes {
    const { by, first, isComplete, pending } = this;
    return { by, missing: pending.size, first, all: isComplete ? this.last : undefined };
  }
}
