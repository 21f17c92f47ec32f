/**
 * The Merkle sums of a table's keys, in a fixed number of token ranges called buckets. Each batch
 * stores its changes to the sums in one row, so the sums always match the records that survive a
 * crash. The rows are merged when they have grown larger than the sums themselves.
 */

import { type HashSums, TOKEN_COUNT } from '../../index/merkle-tree';
import type { BufferedTable } from './buffered-table';
import { encodeNumber, endOf, ROW, TOKEN_WIDTH } from './row-format';

const BUCKETS = 0x1_0000;
export const TOKENS_PER_BUCKET = TOKEN_COUNT / BUCKETS;
/** Buckets are also summed in groups of this size, so that a range needs few additions. */
const GROUP = 0x100;
/** A row entry is a bucket and its three sums, as 32-bit little-endian integers. */
const ENTRY_BYTES = 16;

export class BucketSums {
  private readonly buckets = new SumArray(BUCKETS);
  private readonly groups = new SumArray(BUCKETS / GROUP);
  /** The changes since the last batch, by bucket. */
  private readonly unsaved = new Map<number, HashSums>();
  private rowCount = 0;
  private entryCount = 0;

  constructor(private readonly rows: BufferedTable) {}

  /** The number of keys. */
  get count(): number {
    return this.before(BUCKETS).count;
  }

  load(): void {
    for (const [, row] of this.rows.scan(ROW.sums, endOf(ROW.sums))) {
      const view = new DataView(row.buffer, row.byteOffset, row.length);
      for (let at = 0; at < row.length; at += ENTRY_BYTES, this.entryCount++) {
        const word = (i: number) => view.getInt32(at + 4 * i, true);
        this.addToTotals(word(0), { count: word(1), low: word(2), high: word(3) });
      }
      this.rowCount++;
    }
  }

  /** Adds a key's hash if `sign` is 1, or subtracts it if `sign` is -1. */
  add(token: number, sign: 1 | -1, hash: Omit<HashSums, 'count'>): void {
    const bucket = Math.floor(token / TOKENS_PER_BUCKET);
    const change = { count: sign, low: sign * hash.low, high: sign * hash.high };
    this.addToTotals(bucket, change);
    const unsaved = this.unsaved.get(bucket);
    if (unsaved === undefined) this.unsaved.set(bucket, change);
    else addSums(unsaved, change);
  }

  /** Returns the sums of all buckets below `end`. */
  before(end: number): HashSums {
    const sums = { count: 0, low: 0, high: 0 };
    const group = Math.floor(end / GROUP);
    for (let i = 0; i < group; i++) addSums(sums, this.groups.at(i));
    for (let i = group * GROUP; i < end; i++) addSums(sums, this.buckets.at(i));
    return sums;
  }

  /** Adds the unsaved changes to the next batch. */
  save(): void {
    if (this.unsaved.size === 0) return;
    const isMergeDue = this.entryCount > 2 * Math.min(this.count, BUCKETS);
    if (isMergeDue) {
      while (this.rowCount > 0) this.rows.set(rowOf(--this.rowCount), undefined);
      this.entryCount = 0;
    }
    const entries = isMergeDue ? this.occupied() : [...this.unsaved];
    this.unsaved.clear();
    const view = new DataView(new ArrayBuffer(entries.length * ENTRY_BYTES));
    for (const [i, [bucket, { count, low, high }]] of entries.entries()) {
      for (const [k, word] of [bucket, count, low, high].entries())
        view.setInt32(i * ENTRY_BYTES + 4 * k, word, true);
    }
    this.rows.set(rowOf(this.rowCount++), new Uint8Array(view.buffer));
    this.entryCount += entries.length;
  }

  private occupied(): [number, HashSums][] {
    const entries: [number, HashSums][] = [];
    for (let first = 0; first < BUCKETS; first += GROUP) {
      if (this.groups.at(first / GROUP).count === 0) continue;
      for (let bucket = first; bucket < first + GROUP; bucket++) {
        const sums = this.buckets.at(bucket);
        if (sums.count > 0) entries.push([bucket, sums]);
      }
    }
    return entries;
  }

  private addToTotals(bucket: number, change: HashSums): void {
    this.buckets.add(bucket, change);
    this.groups.add(Math.floor(bucket / GROUP), change);
  }
}

class SumArray {
  private readonly words: Int32Array;

  constructor(length: number) {
    this.words = new Int32Array(3 * length);
  }

  at(i: number): HashSums {
    const { words } = this;
    return { count: words[3 * i]!, low: words[3 * i + 1]!, high: words[3 * i + 2]! };
  }

  add(i: number, { count, low, high }: HashSums): void {
    const { words } = this;
    words[3 * i]! += count;
    words[3 * i + 1]! += low;
    words[3 * i + 2]! += high;
  }
}

export function addSums(sums: HashSums, { count, low, high }: HashSums, sign: 1 | -1 = 1): void {
  sums.count += sign * count;
  sums.low = (sums.low + sign * low) | 0;
  sums.high = (sums.high + sign * high) | 0;
}

function rowOf(number: number): string {
  return ROW.sums + encodeNumber(number, TOKEN_WIDTH);
}
