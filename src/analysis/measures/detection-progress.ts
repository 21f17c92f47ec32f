/** Tracks which nodes have detected a given node failure, and when. */

import type { Address } from '../../host/base/address';
import type { NodeSet } from '../state/node-set';

/**
 * When observers detected a failure. Times are in ticks after the failure. An observer that had
 * already suspected or removed the node does not affect them, and they are 0 if every observer had.
 */
export interface DetectionTimes {
  /** Number of observers that detected the failure, or had no need to. */
  readonly by: number;
  /** Number of observers that knew the node and stayed up, but did not detect the failure. */
  readonly missing: number;
  /** Time of the first detection; undefined if there was none. */
  readonly first: number | undefined;
  /** Time of the last detection; undefined if there was none, or if `missing` is not 0. */
  readonly all: number | undefined;
}

export class DetectionProgress {
  /**
   * The longest time after the failure for which an observer stayed unaware and then went down
   * (`all`), and the part of it before any detection (`first`). `times` leaves out such an observer.
   */
  abandoned = { first: 0, all: 0 };
  private by = 0;
  private first: number | undefined;
  private last: number | undefined;

  /**
   * @param pending the observers that have reported nothing since the failure; this object modifies the set
   * @param hasDetected an observer's present opinion, or undefined if it never knew the failed node
   */
  constructor(
    private readonly failedAt: number,
    private readonly pending: NodeSet,
    private readonly hasDetected: (observer: Address) => boolean | undefined,
  ) {}

  /** Whether every observer has either detected the failure or been dropped. */
  get isComplete(): boolean {
    return this.pending.size === 0;
  }

  /** Call this before `hasDetected` reflects the detection. */
  recordDetection(observer: Address, time: number): void {
    if (!this.pending.delete(observer)) return;
    this.by++;
    this.first ??= time - this.failedAt;
    if (this.hasDetected(observer) !== true) this.last = time - this.failedAt;
  }

  /** Takes back the detection of an observer that has added the failed node again. */
  awaitAgain(observer: Address): void {
    if (!this.pending.has(observer)) this.by--;
    this.pending.add(observer);
  }

  /** Stops waiting for an observer that went down. Call this before its opinion is forgotten. */
  dropObserver(observer: Address, time: number): void {
    if (!this.pending.delete(observer) || this.hasDetected(observer) !== false) return;
    const all = time - this.failedAt;
    this.abandoned = { first: this.first ?? all, all };
  }

  times(): DetectionTimes {
    const { first, last } = this;
    let by = this.by;
    let missing = 0;
    for (const observer of this.pending) {
      const hasDetected = this.hasDetected(observer);
      if (hasDetected === true) by++;
      else if (hasDetected === false) missing++;
    }
    if (missing > 0) return { by, missing, first, all: undefined };
    return last === undefined && by > 0
      ? { by, missing, first: 0, all: 0 }
      : { by, missing, first, all: last };
  }
}
