/**
 * A table with a write buffer in front of it. A change is visible to reads at once, and stays in the
 * buffer until the table has accepted it in a batch.
 */

import type { Field } from '../../../host/base/fields';
import { SortedMap } from '../../../host/base/sorted-map';
import type { Table, TableChange, TableFailure, TableRow } from '../../../host/table';
import { after, decodeRow } from './row-format';

/** The estimated memory cost of a buffered row, in addition to its key and value. */
const ROW_OVERHEAD_BYTES = 250;

interface BufferedRow {
  /** Undefined for a deleted row. */
  readonly value: Uint8Array | undefined;
  /** The number of the first batch that includes this change. */
  readonly batch: number;
  readonly bytes: number;
}

export interface Batch {
  readonly number: number;
  readonly changes: readonly TableChange[];
}

export class BufferedTable {
  /** The estimated memory use of the buffer. */
  bytes = 0;
  private readonly buffer = new SortedMap<BufferedRow>();
  private nextBatch = 1;

  /** @param fail stops the node, because a read cannot be answered */
  constructor(
    private readonly table: Table,
    readonly fail: (failure: TableFailure) => never,
  ) {}

  get<T>(key: string, field: Field<T>): T | undefined {
    const buffered = this.buffer.get(key);
    const value = buffered === undefined ? this.table.get(key) : buffered.value;
    if (typeof value === 'string') return this.fail(value);
    return value && this.decode(field, value);
  }

  decode<T>(field: Field<T>, value: Uint8Array): T {
    return decodeRow(field, value) ?? this.fail('damaged');
  }

  /** Returns the first `limit` rows whose keys are at least `from` and less than `to`. */
  scan(from: string, to: string, limit = Number.MAX_SAFE_INTEGER): readonly TableRow[] {
    let rows: TableRow[] = [];
    for (let start = from; start < to && rows.length < limit;) {
      // Read ahead once the buffer has hidden some rows, because it may hide many more.
      const count = start === from ? limit : Math.max(limit, this.buffer.size);
      const stored = this.table.scan(start, to, count);
      if (typeof stored === 'string') return this.fail(stored);
      const end = stored.length < count ? to : after(stored.at(-1)![0]);
      rows = rows.concat(this.withBuffered(stored, start, end));
      start = end;
    }
    return rows.slice(0, limit);
  }

  /** Writes a row, or deletes it if `value` is undefined. */
  set(key: string, value: Uint8Array | undefined): void {
    const bytes = ROW_OVERHEAD_BYTES + key.length + (value?.length ?? 0);
    this.bytes += bytes - (this.buffer.get(key)?.bytes ?? 0);
    this.buffer.set(key, { value, batch: this.nextBatch, bytes });
  }

  /**
   * Returns all buffered changes. They include those of earlier batches that are in flight or have
   * failed, so the table is consistent after any batch that succeeds.
   */
  takeBatch(): Batch {
    const changes = this.buffer.entries().map(([key, { value }]): TableChange => [key, value]);
    return { number: this.nextBatch++, changes };
  }

  /** Frees the changes of a batch that the table has accepted. */
  release({ number }: Batch): void {
    this.buffer.deleteWhere(({ batch, bytes }) => {
      if (batch <= number) this.bytes -= bytes;
      return batch <= number;
    });
  }

  clear(): void {
    this.release(this.takeBatch());
  }

  private withBuffered(stored: readonly TableRow[], from: string, to: string): readonly TableRow[] {
    const buffered = this.buffer.range(from, to);
    if (buffered.length === 0) return stored;
    const rows = stored.filter(([key]) => this.buffer.get(key) === undefined);
    for (const [key, { value }] of buffered) if (value !== undefined) rows.push([key, value]);
    return rows.sort(([a], [b]) => (a < b ? -1 : 1));
  }
}
