/**
 * Deterministic memory accounting. Sizes are estimates of V8 heap use, computed from the lengths of
 * keys and values, so a simulation reaches the limit at the same write as a real node.
 */

import type { Host } from '../../host/host';
import { invariant } from '../../host/base/invariant';
import { recordEvent } from '../../host/base/events';

export interface MemoryLimitOptions {
  /** Estimated bytes of records above which client writes are rejected; unlimited by default. */
  readonly maxMemoryBytes?: number;
}

/** A node's estimated memory use and its limit. */
export interface MemoryStatus {
  /** Estimated size of this replica's records, including tombstones and writes in flight. */
  readonly usedBytes: number;
  /** The memory limit in bytes; undefined if there is no limit. */
  readonly maxBytes: number | undefined;
}

/**
 * The memory that repairs, hints, retry detection and operations in progress may each use in addition
 * to the memory limit, as a fraction of that limit.
 */
const SHARES = { repair: 0.1, hints: 0.1, retries: 0.15, operations: 0.1 };
/**
 * After a `memoryFull` event, usage must fall below this fraction of the limit before the event is
 * recorded again.
 */
const LOW_WATERMARK = 0.9;

/**
 * Returns how many bytes a component, such as hints, may use in addition to the memory limit.
 * Returns Infinity if there is no limit.
 */
export function allowance(options: MemoryLimitOptions, use: keyof typeof SHARES): number {
  return (options.maxMemoryBytes ?? Infinity) * SHARES[use];
}

/** Tracks the memory used by a replica's records, and enforces the memory limit. */
export class MemoryBudget {
  /** Estimated memory use of stored records and writes in flight, in bytes. */
  private usedBytes = 0;
  private readonly writeLimit: number;
  /**
   * The memory limit for repairs. It is higher than the limit for client writes, so that read
   * repair can complete a write that only some replicas accepted.
   */
  private readonly repairLimit: number;
  private largestWriteBytes = 0;
  private isReported = false;

  constructor(
    private readonly host: Host,
    private readonly options: MemoryLimitOptions,
  ) {
    this.writeLimit = options.maxMemoryBytes ?? Infinity;
    this.repairLimit = this.writeLimit + allowance(options, 'repair');
  }

  /** The memory that would be left after another write like the largest so far. */
  get spareBytes(): number {
    return Math.max(0, this.writeLimit - this.usedBytes - this.largestWriteBytes);
  }

  /** Adds to the memory in use. A negative number releases memory. */
  add(bytes: number): void {
    this.usedBytes += bytes;
    invariant(this.usedBytes >= 0, 'a replica releases no more memory than it reserved');
  }

  admitsWrite(growth: number): boolean {
    if (growth <= this.writeLimit)
      this.largestWriteBytes = Math.max(this.largestWriteBytes, growth);
    return this.admits(growth, this.writeLimit);
  }

  admitsCopy(growth: number): boolean {
    return growth <= 0 || this.admits(growth, this.repairLimit);
  }

  /** Whether memory is nearly full, and has no room for a copy of this size. */
  isExhaustedFor(bytes: number): boolean {
    const { usedBytes } = this;
    return usedBytes >= this.writeLimit * LOW_WATERMARK && usedBytes + bytes > this.repairLimit;
  }

  status(): MemoryStatus {
    return { usedBytes: this.usedBytes, maxBytes: this.options.maxMemoryBytes };
  }

  private admits(growth: number, limit: number): boolean {
    const needed = this.usedBytes + growth;
    if (needed < this.writeLimit * LOW_WATERMARK) this.isReported = false;
    if (needed <= limit) return true;
    if (!this.isReported) recordEvent(this.host, { kind: 'memoryFull' });
    this.isReported = true;
    return false;
  }
}
