/** Stores committed records as rows of a table, and keeps the table's indexes and totals exact. */

import { collectionOf } from '../system-records';
import type { KeySpace } from '../../index/token-index';
import { compareVersions, INTERNAL_KEY_PREFIX, recordField } from '../../data/record';
import type { StoredRecord } from '../../../host/stored-record';
import { knob, type KnobSource } from '../../../host/knob';
import type { Deadline, DeadlineKind } from '../storage';
import type { Batch, BufferedTable } from './buffered-table';
import { RecordCache } from './record-cache';
import {
  after,
  encodeNumber,
  encodeRow,
  endOf,
  escapeKey,
  hasValueRow,
  headerField,
  headerOf,
  type RecordHeader,
  ROW,
  splitRow,
  TIME_WIDTH,
  TOKEN_WIDTH,
  unescapeKey,
} from './row-format';
import { TableIndex } from './table-index';
import { emptySummary, summaryField } from './table-summary';

export interface TableRecordsOptions {
  readonly space: KeySpace;
  readonly cacheBytes: number;
  /** Whether a key's removal is in flight. */
  readonly isRemoving: (key: string) => boolean;
}

/** The number of rows that an iterator reads at a time. */
const ROWS_PER_PAGE = knob('tableRowsPerPage', 250, 1);
const NO_BYTES = new Uint8Array(0);

export class TableRecords {
  readonly index: TableIndex;
  summary = emptySummary();
  cacheHits = 0;
  cacheMisses = 0;
  private readonly cache: RecordCache;

  constructor(
    readonly rows: BufferedTable,
    { space, cacheBytes, isRemoving }: TableRecordsOptions,
    private readonly host: KnobSource = {},
  ) {
    this.index = new TableIndex(space, rows, isRemoving);
    this.cache = new RecordCache(cacheBytes);
  }

  /** Forgets all records, after the table has been set aside. */
  clear(): void {
    this.rows.clear();
    this.cache.clear();
    this.index.clear();
  }

  get(key: string): StoredRecord | undefined {
    const cached = this.cache.get(key);
    if (cached !== undefined) {
      this.cacheHits++;
      return cached ?? undefined;
    }
    this.cacheMisses++;
    const row = this.rowOf(key);
    const header = this.rows.get(row, headerField);
    const record = header && this.recordAt(row, header);
    this.cache.set(key, record ?? null);
    return record;
  }

  /** Returns a key's record and its size, without reading a large value or filling the cache. */
  header(key: string): RecordHeader | undefined {
    const cached = this.cache.get(key);
    if (cached === null) return undefined;
    return cached === undefined ? this.rows.get(this.rowOf(key), headerField) : headerOf(cached);
  }

  /** Stores a key's record, or removes the key if `record` is undefined. */
  set(key: string, record: StoredRecord | undefined): void {
    const { rows, summary } = this;
    const row = this.rowOf(key);
    const before = this.header(key);
    const header = record && headerOf(record);
    rows.set(row, header && encodeRow(headerField, header));
    if (header !== undefined && hasValueRow(header))
      rows.set(ROW.value + row, encodeRow(recordField, record!));
    else if (before !== undefined && hasValueRow(before)) rows.set(ROW.value + row, undefined);
    this.cache.set(key, record ?? null);
    const growth = sizeOf(row, header) - sizeOf(row, before);
    summary.liveBytes += growth;
    summary.freedBytes += Math.max(0, -growth);
    if (record !== undefined && compareVersions(record.version, summary.newest) > 0)
      summary.newest = record.version;
    if (key.startsWith(INTERNAL_KEY_PREFIX))
      this.resize(collectionOf(key), Number(header !== undefined) - Number(before !== undefined));
    else this.reindex(key, before?.record, record);
  }

  /** Returns the buffered changes as a batch that leaves the table consistent. */
  takeBatch(): Batch {
    this.index.sums.save();
    this.rows.set(ROW.summary, encodeRow(summaryField, this.summary));
    return this.rows.takeBatch();
  }

  /** Iterates over the client keys in token order. */
  *clientRecords(): Generator<readonly [string, StoredRecord], void> {
    for (const [row, record] of this.recordsUnder(ROW.client))
      yield [splitRow(row, TOKEN_WIDTH).key, record];
  }

  /** Iterates over a collection, or by default over the system records outside any collection. */
  *systemRecords(collection?: string): Generator<readonly [string, StoredRecord], void> {
    const prefix = collection === undefined ? ROW.system : ROW.collection + escapeKey(collection);
    for (const [row, record] of this.recordsUnder(prefix))
      yield [unescapeKey(row.slice(1)), record];
  }

  /** Returns the first `limit` deadlines from a position up to a time. */
  deadlines(kind: DeadlineKind, from: string, until: number, limit: number): Deadline[] {
    const start = from === '' ? ROW[kind] : from;
    const end = until === Infinity ? endOf(ROW[kind]) : deadlineRow(kind, until + 1, '');
    return this.rows.scan(start, end, limit).map(([position]) => {
      const { number: time, key } = splitRow(position, TIME_WIDTH);
      return { kind, time, key, position };
    });
  }

  /** The iterator may outlive a handler. It does not yield records that were removed meanwhile. */
  private *recordsUnder(prefix: string): Generator<readonly [string, StoredRecord], void> {
    for (let from = prefix; ;) {
      const page = this.rows.scan(from, endOf(prefix), ROWS_PER_PAGE.on(this.host));
      for (const [row] of page) {
        const header = this.rows.get(row, headerField);
        if (header !== undefined) yield [row, this.recordAt(row, header)];
      }
      if (page.length < ROWS_PER_PAGE.on(this.host)) return;
      from = after(page.at(-1)![0]);
    }
  }

  private recordAt(row: string, header: RecordHeader): StoredRecord {
    if (!hasValueRow(header)) return header.record;
    return this.rows.get(ROW.value + row, recordField) ?? this.rows.fail('damaged');
  }

  private rowOf(key: string): string {
    if (!key.startsWith(INTERNAL_KEY_PREFIX)) return this.index.rowOf(key);
    return (collectionOf(key) === undefined ? ROW.system : ROW.collection) + escapeKey(key);
  }

  private reindex(key: string, before?: StoredRecord, now?: StoredRecord): void {
    this.index.onChanged(key, before?.version, now?.version);
    this.countDeadline(before && deadlineOf(key, before), -1);
    this.countDeadline(now && deadlineOf(key, now), 1);
  }

  private countDeadline(deadline: Deadline | undefined, sign: 1 | -1): void {
    if (deadline === undefined) return;
    this.rows.set(deadline.position, sign === 1 ? NO_BYTES : undefined);
    this.summary[deadline.kind === 'expiry' ? 'expiring' : 'tombstones'] += sign;
  }

  private resize(prefix: string | undefined, growth: number): void {
    if (prefix === undefined || growth === 0) return;
    const { summary } = this;
    const count = growth + (summary.collections.find((one) => one.prefix === prefix)?.count ?? 0);
    const others = summary.collections.filter((one) => one.prefix !== prefix);
    summary.collections = count === 0 ? others : [...others, { prefix, count }];
  }
}

export function deadlineOf(key: string, record: StoredRecord): Deadline | undefined {
  const kind = record.deleted ? 'tombstone' : 'expiry';
  const time = record.deleted ? record.version.timestamp : record.expiresAt;
  if (time === undefined) return undefined;
  return { kind, time, key, position: deadlineRow(kind, time, key) };
}

function deadlineRow(kind: DeadlineKind, time: number, key: string): string {
  return ROW[kind] + encodeNumber(Math.max(0, time), TIME_WIDTH) + escapeKey(key);
}

function sizeOf(row: string, header: RecordHeader | undefined): number {
  return header === undefined ? 0 : row.length + header.bytes;
}
