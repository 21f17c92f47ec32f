/**
 * Deterministic memory accounting. Sizes are estimates of V8 heap use, computed from the lengths of
 * keys and values, so a simulation reaches the limit at the same write as a real node.
 */

import type { Host } from '../../host';
import { invariant } from '../../invariant';
import type { StoredRecord } from '../record';

export interface MemoryLimitOptions {
  /** Estimated bytes of records above which client writes are rejected; unlimited by default. */
  readonly maxMemoryBytes?: number;
}

/** A node's estimated memory use and its limit. */
export interface MemoryStatus {
  /** Estimated size of this replica's records, including tombstones and writes in flight. */
  readonly usedBytes: number;
  /** Undefined if there is no limit. */
  readonly maxBytes: number | undefined;
}

/**
 * The record, its version and its entries in all indexes. It includes those of a tombstone, so
 * that a delete never needs more memory than the value did.
 */
const RECORD_OVERHEAD_BYTES = 600;
/** A key may be held as several strings, or with two bytes per character. */
const BYTES_PER_KEY_CHARACTER = 3;

/** Allowances on top of the limit, as fractions of it. */
const SHARES = { repair: 0.1, hints: 0.1, replyCache: 0.05, operations: 0.1 };
/** `memoryFull` is recorded again only after usage has fallen below this fraction of the limit. */
const LOW_WATERMARK = 0.9;

export function recordBytes(key: string, record: Pick<StoredRecord, 'value'> | undefined): number {
  if (record === undefined) return 0;
  return RECORD_OVERHEAD_BYTES + BYTES_PER_KEY_CHARACTER * key.length + record.value.length;
}

/** In bytes; Infinity without a limit. */
export function allowance(options: MemoryLimitOptions, use: keyof typeof SHARES): number {
  return (options.maxMemoryBytes ?? Infinity) * SHARES[use];
}

/** The budget of a replica's records. */
export class MemoryBudget {
  /** The sum of `recordBytes` over stored records and writes in flight; never negative. */
  private usedBytes = 0;
  private readonly writeLimit: number;
  /** Higher, because a read of a write that only some replicas accepted must repair the others. */
  private readonly repairLimit: number;
  private lastRejectedCopyBytes = 0;
  private isReported = false;

  constructor(
    private readonly host: Host,
    private readonly options: MemoryLimitOptions,
  ) {
    this.writeLimit = options.maxMemoryBytes ?? Infinity;
    this.repairLimit = this.writeLimit + allowance(options, 'repair');
  }

  /** Whether a copy of a new key would probably be rejected. */
  get isExhausted(): boolean {
    return (
      this.usedBytes >= this.writeLimit * LOW_WATERMARK &&
      this.usedBytes + this.lastRejectedCopyBytes > this.repairLimit
    );
  }

  /** @param bytes negative to release memory */
  add(bytes: number): void {
    this.usedBytes += bytes;
    invariant(this.usedBytes >= 0, 'a replica releases no more memory than it reserved');
  }

  admitsWrite(growth: number): boolean {
    return this.admits(growth, this.writeLimit);
  }

  admitsCopy(growth: number): boolean {
    if (growth <= 0 || this.admits(growth, this.repairLimit)) return true;
    this.lastRejectedCopyBytes = growth;
    return false;
  }

  status(): MemoryStatus {
    return { usedBytes: this.usedBytes, maxBytes: this.options.maxMemoryBytes };
  }

  private admits(growth: number, limit: number): boolean {
    const needed = this.usedBytes + growth;
    if (needed < this.writeLimit * LOW_WATERMARK) this.isReported = false;
    if (needed <= limit) return true;
    if (!this.isReported) this.host.record({ kind: 'memoryFull' });
    this.isReported = true;
    return false;
  }
}
