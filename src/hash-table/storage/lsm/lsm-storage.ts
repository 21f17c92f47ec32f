/**
 * Storage for data larger than memory: a WAL in front of an ordered table. The store reads records
 * from the table instead of keeping its own copy of them.
 */

import type { DiskResult, DiskToken, Host } from '../../../host/host';
import { INTERNAL_KEY_PREFIX } from '../../data/record';
import type { StoredRecord, Version } from '../../../host/stored-record';
import { collectionOf } from '../system-records';
import type {
  Deadline,
  DeadlineKind,
  DiskRecords,
  RecordCollection,
  Storage,
  StorageListener,
  StorageToken,
  TableStatus,
} from '../storage';
import { WalStorage } from '../wal-storage';
import { endOf } from './row-format';
import type { TableIndex } from './table-index';
import { deadlineOf, type TableRecords } from './table-records';
import { TableState, type TableStateOptions } from './table-state';

interface QueuedChange {
  readonly key: string;
  readonly record: StoredRecord | undefined;
}

export class LsmStorage implements Storage, DiskRecords {
  readonly table: DiskRecords = this;
  readonly deadlineOf = deadlineOf;
  readonly watermark: Storage['watermark'];
  private readonly wal: WalStorage<TableState>;
  /**
   * The latest uncommitted change of each key, if reads must see it: removals, and all changes to
   * collections.
   */
  private readonly queued = new Map<string, QueuedChange>();
  private readonly changes = new Map<StorageToken, QueuedChange>();

  constructor(
    private readonly host: Host,
    options: Omit<TableStateOptions, 'isRemoving'>,
    listener: StorageListener,
  ) {
    const all = { ...options, isRemoving: (key: string) => this.queued.has(key) };
    const done: StorageListener['done'] = (token, ok) => {
      this.dequeue(token);
      listener.done(token, ok);
    };
    this.wal = new WalStorage(host, options, { ...listener, done }, (disk, onProgress) => {
      return new TableState(host, all, disk, onProgress);
    });
    this.watermark = this.wal.watermark;
  }

  get hasSetAside(): boolean {
    return this.wal.hasSetAside;
  }

  get index(): TableIndex {
    return this.records.index;
  }

  get newest(): Version {
    return this.records.summary.newest;
  }

  recover(): void {
    this.wal.recover();
  }

  put(key: string, record: StoredRecord): StorageToken {
    const token = this.wal.put(key, record);
    const isInCollection = key.startsWith(INTERNAL_KEY_PREFIX) && collectionOf(key) !== undefined;
    return isInCollection ? this.enqueue(token, { key, record }) : token;
  }

  remove(key: string): StorageToken {
    return this.enqueue(this.wal.remove(key), { key, record: undefined });
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    this.wal.onDisk(token, result);
  }

  get(key: string): StoredRecord | undefined {
    return this.wal.state.isRecovered ? this.records.get(key) : undefined;
  }

  sizeOf(key: string): number {
    return this.wal.state.isRecovered ? (this.records.header(key)?.bytes ?? 0) : 0;
  }

  peek(key: string): StoredRecord | undefined {
    return this.wal.state.isRecovered ? this.records.header(key)?.record : undefined;
  }

  entries(): Iterable<readonly [string, StoredRecord]> {
    // A failed read stops the node, which must not happen while it is merely being inspected.
    const canRead = () => typeof this.host.disk.table!.scan('', endOf(''), Infinity) !== 'string';
    return this.wal.state.isRecovered && canRead() ? this.records.clientRecords() : [];
  }

  deadlines(kind: DeadlineKind, from: string, until: number, limit: number): Deadline[] {
    return this.wal.state.isRecovered ? this.records.deadlines(kind, from, until, limit) : [];
  }

  collection(prefix: string): RecordCollection {
    const get = (key: string) => {
      const queued = this.queued.get(prefix + key);
      return queued === undefined ? this.get(prefix + key) : queued.record;
    };
    const { records, queued } = this;
    const isEmpty = () =>
      !records.summary.collections.some((one) => one.prefix === prefix) &&
      ![...queued.keys()].some((name) => name.startsWith(prefix));
    function* entries(): Generator<readonly [string, StoredRecord], void> {
      for (const [name, stored] of records.systemRecords(prefix)) {
        const { record } = queued.get(name) ?? { record: stored };
        if (record !== undefined) yield [name.slice(prefix.length), record];
      }
    }
    return { get, isEmpty, entries };
  }

  status(): TableStatus {
    const { summary, cacheHits, cacheMisses } = this.records;
    const { tombstones, expiring, liveBytes } = summary;
    return { tombstones, expiring, liveBytes, cacheHits, cacheMisses };
  }

  private get records(): TableRecords {
    return this.wal.state.records;
  }

  private enqueue(token: StorageToken, change: QueuedChange): StorageToken {
    this.queued.set(change.key, change);
    this.changes.set(token, change);
    return token;
  }

  private dequeue(token: StorageToken): void {
    const change = this.changes.get(token);
    if (change === undefined) return;
    this.changes.delete(token);
    if (this.queued.get(change.key) === change) this.queued.delete(change.key);
  }
}
