/**
 * Storage that is a log: every change is added to the end of a file, and acknowledged when that file
 * is as safe as the settings want it. One thing is done at a time, so that what comes meanwhile waits and
 * goes together. Now and then another log begins, and all records are written as a snapshot that takes the
 * place of the old one.
 */

import type { DiskResult, DiskToken, FileOperation, Host, TimerId, TimerKind } from '../host';
import { HashTrie } from '../hash-trie';
import { invariant } from '../invariant';
import { INTERNAL_KEY_PREFIX, type StoredRecord } from '../store/record';
import { COMMIT_BYTES, DiskBudget } from './disk-budget';
import { DiskSteps } from './disk-steps';
import { SYNC_NAMES } from './disk-task';
import { headerBytes } from './file-header';
import { DAMAGED, OLD_LOG, RECORD_FILES } from './log-files';
import { entriesBytes, entrySize, joined, type LogEntry } from './log-format';
import { rewriteLog } from './log-rewrite';
import {
  apply,
  type Damage,
  ENTRIES_AT_A_TIME,
  type Found,
  newerOf,
  openFiles,
  Recovery,
  type StoredFiles,
} from './recovery';
import { compact } from './snapshot-writer';
import type { Storage, StorageListener, StorageToken } from './storage';
import type { StorageEvent } from './storage-events';
import type { LogOptions } from './storage-options';

/** A change that is not in the log yet. */
interface Change {
  readonly token: StorageToken;
  readonly key: string;
  readonly record: StoredRecord | undefined;
  /** The size of its WAL entry. */
  readonly bytes: number;
}

const BATCH: TimerKind = { name: 'batch', layer: 'store' };
/** Tries again what did not fit. */
const FREED: TimerKind = { name: 'freed', layer: 'store' };
/** Continues passing recovered records to the listener. */
const RECALL: TimerKind = { name: 'recall', layer: 'store' };
const WAIT_MAX_TICKS = 0x4000_0000;
/** So many changes go together at most: what waits for them is told of all at once. */
const CHANGES_AT_A_TIME = 250;

const SYNC_LOG: FileOperation = { kind: 'fsync', file: 'log' };

export class LogStorage implements Storage {
  private readonly disk: DiskSteps;
  private readonly budget = new DiskBudget();
  /** What is in the files. */
  private records = new HashTrie<StoredRecord>();
  /** The number of the last change that is. */
  private number = 0;
  /** Changes since the last snapshot was begun. */
  private changes = 0;
  /** Bytes of the log, all of them entries but for its header. */
  private logBytes = 0;
  /** Whether the log's name is on the disk. */
  private isNamed = false;
  /** Whether there is a log that no snapshot has taken the place of. */
  private hasOldLog = false;
  /** What was asked for and not written yet. */
  private waiting: Change[] = [];
  /** Removals that did not fit: they go with the next changes or, where there are none, by themselves. */
  private stuck: readonly Change[] = [];
  /** How long they wait for others: twice as long each time that they are refused. */
  private waitTicks = 1;
  private freed: TimerId | undefined;
  /** While the log is being written; what else comes waits. */
  private isBusy = true;
  private batch: TimerId | undefined;
  private tokens = 0;
  /** What was read and not told of yet. */
  private recalling: Iterator<readonly [string, StoredRecord], void> | undefined;

  constructor(
    private readonly host: Host,
    private readonly options: LogOptions,
    private readonly listener: StorageListener,
  ) {
    this.disk = new DiskSteps(host);
  }

  recover(): void {
    this.disk.start(openFiles(), (files) => {
      this.onOpened(files);
    });
  }

  put(key: string, record: StoredRecord): StorageToken {
    return this.change(key, record);
  }

  remove(key: string): StorageToken {
    if (!key.startsWith(INTERNAL_KEY_PREFIX)) this.record({ kind: 'removing', key });
    return this.change(key, undefined);
  }

  onDisk(token: DiskToken, result: DiskResult): void {
    this.disk.onDisk(token, result);
  }

  onTimer(kind: TimerKind): boolean {
    switch (kind) {
      case BATCH:
        this.batch = undefined;
        this.flush();
        return true;
      case FREED:
        this.freed = undefined;
        this.flush();
        return true;
      case RECALL:
        this.recall();
        return true;
      default:
        return this.disk.onTimer(kind);
    }
  }

  private onOpened(files: StoredFiles): void {
    const newer = newerOf(files);
    if (newer !== undefined) {
      this.record({ kind: 'storageNewer', ...newer });
      this.host.abort();
    }
    this.disk.start(new Recovery(files, this.options.checksum).run(), (found) => {
      if ('file' in found) this.setAside(found);
      else this.onFound(found, files);
    });
  }

  /** Nothing of damaged storage is trusted, nor deleted: somebody may want to see what can be saved of it. */
  private setAside(damage: Damage): void {
    this.record({ kind: 'storageDamaged', ...damage });
    const { boot } = this.host;
    const renames = RECORD_FILES.map((file): FileOperation => {
      return { kind: 'rename', file, to: `${file}${DAMAGED}${boot}` };
    });
    this.disk.run([...renames, SYNC_NAMES], (ok) => {
      // The damaged WAL may still be in place, and must not be appended to.
      if (!ok) this.host.abort();
      this.begin({ records: new HashTrie(), keys: 0, number: 0, changes: 0, logBytes: 0 });
    });
  }

  /** Writes that a crashed process left unsynced must be durable before they are served. */
  private onFound(found: Found, { snapshot, oldLog, log }: StoredFiles): void {
    const { end, tornBytes, logBytes } = found;
    if (tornBytes > 0) this.record({ kind: 'tornTail', offset: end, bytes: tornBytes });
    this.isNamed = log.exists;
    this.hasOldLog = oldLog.exists;
    this.budget.sealedBytes = snapshot.size + oldLog.size;
    const begin = () => {
      this.begin(found);
    };
    if (!this.isNamed) this.run(this.hasOldLog || found.number > 0 ? [SYNC_NAMES] : [], begin);
    else if (this.options.fsync === 'never') this.run([this.cutTo(logBytes)], begin);
    else this.disk.start(rewriteLog(log, logBytes), begin);
  }

  private begin(found: Omit<Found, 'end' | 'tornBytes'>): void {
    const { records, keys, number, changes, logBytes } = found;
    this.records = records;
    this.number = number;
    this.changes = changes;
    this.logBytes = logBytes;
    this.record({ kind: 'recovered', records: keys });
    this.recalling = records[Symbol.iterator]();
    this.recall();
  }

  /** Tells of what is stored, a part at a time; what is asked for meanwhile waits. */
  private recall(): void {
    const part: (readonly [string, StoredRecord])[] = [];
    while (part.length < ENTRIES_AT_A_TIME) {
      const next = this.recalling!.next();
      if (next.done === true) break;
      const [key, record] = next.value;
      const { version } = record;
      this.budget.liveBytes += entrySize({ key, record });
      if (!key.startsWith(INTERNAL_KEY_PREFIX)) this.record({ kind: 'recalled', key, version });
      part.push(next.value);
    }
    this.listener.recalled(part);
    if (part.length === ENTRIES_AT_A_TIME) {
      this.host.setTimer(0, RECALL);
      return;
    }
    this.recalling = undefined;
    this.isBusy = false;
    this.listener.recovered();
    this.flush();
  }

  private change(key: string, record: StoredRecord | undefined): StorageToken {
    const token = ++this.tokens;
    this.waiting.push({ token, key, record, bytes: entrySize({ key, record }) });
    if (this.options.fsync === 'batch' && this.waiting.length === 1) {
      this.batch = this.host.setTimer(this.options.batchTicks, BATCH);
    }
    this.flush();
    return token;
  }

  /** Starts a compaction or a group commit, if one is due. */
  private flush(): void {
    if (this.isBusy || this.budget.isThrottled(this.logBytes)) return;
    if (this.budget.isCompactionDue(this.logBytes, this.hasOldLog)) {
      this.takeSnapshot();
      return;
    }
    const isGathering = this.batch !== undefined && this.waiting.length < this.options.batchRecords;
    const isRetry = this.stuck.length > 0 && this.freed === undefined;
    if (isGathering || (this.waiting.length === 0 && !isRetry)) return;
    if (this.batch !== undefined) this.host.cancel(this.batch);
    this.batch = undefined;
    const changes = [...this.stuck, ...this.takeGroup()];
    this.isBusy = true;
    const entries = changes.map(({ key, record }, i) => ({
      number: this.number + i + 1,
      key,
      record,
    }));
    const added = entriesBytes(entries, this.options.checksum);
    const bytes = this.logBytes === 0 ? joined([headerBytes(), added]) : added;
    const names = this.isNamed ? [] : [SYNC_NAMES];
    this.run([{ kind: 'append', file: 'log', bytes }, SYNC_LOG, ...names], (ok) => {
      if (ok) this.onWritten(changes, entries, bytes.length);
      else this.onRefused(changes);
    });
  }

  /** Removes the changes of the next group commit from the queue. */
  private takeGroup(): Change[] {
    const countMax = Math.min(this.waiting.length, CHANGES_AT_A_TIME);
    let count = 0;
    let bytes = 0;
    while (count < countMax && bytes < COMMIT_BYTES) bytes += this.waiting[count++]!.bytes;
    return this.waiting.splice(0, count);
  }

  private apply(change: Change): void {
    const { key, record, bytes } = change;
    const replaced = this.records.get(key);
    if (replaced !== undefined) this.budget.liveBytes -= entrySize({ key, record: replaced });
    if (record !== undefined) this.budget.liveBytes += bytes;
    apply(this.records, change);
  }

  private onWritten(changes: readonly Change[], entries: readonly LogEntry[], bytes: number): void {
    invariant(entries[0]?.number === this.number + 1, 'WAL sequence numbers have no gaps');
    for (const change of changes) this.apply(change);
    invariant(this.budget.liveBytes >= 0, 'the size of the live records is not negative');
    this.number += entries.length;
    this.changes += entries.length;
    this.logBytes += bytes;
    this.isNamed = true;
    this.stuck = [];
    if (this.freed !== undefined) this.host.cancel(this.freed);
    this.freed = undefined;
    this.waitTicks = 1;
    for (const { token } of changes) this.listener.done(token, true);
    if (this.isSnapshotDue && !this.budget.isCompacting) this.takeSnapshot();
    else this.goOn();
  }

  /** Of many records a snapshot costs much: it waits for half as many changes. */
  private get isSnapshotDue(): boolean {
    return this.changes >= Math.max(this.options.snapshotEvery, this.records.size / 2);
  }

  /** What did not fit never happened: of what was written of it nothing is left. */
  private onRefused(changes: readonly Change[]): void {
    this.run([this.cutTo(this.logBytes), SYNC_LOG], () => {
      this.stuck = changes.filter(({ record }) => record === undefined);
      if (this.stuck.length > 0 && this.freed === undefined) {
        this.freed = this.host.setTimer(this.waitTicks, FREED);
        this.waitTicks = Math.min(2 * this.waitTicks, WAIT_MAX_TICKS);
      }
      for (const { token, record } of changes) {
        if (record !== undefined) this.listener.done(token, false);
      }
      this.goOn();
    });
  }

  /** Has another log begin, and a snapshot of all up to then take the place of the old one. */
  private takeSnapshot(): void {
    invariant(!this.budget.isCompacting, 'only one compaction runs at a time');
    this.record({ kind: 'snapshotBegun', records: this.records.size });
    this.isBusy = true;
    this.budget.snapshotProgress = 0;
    this.changes = 0;
    // Where the last snapshot did not fit, its log is still there, and this one goes on.
    const rename: FileOperation = { kind: 'rename', file: 'log', to: OLD_LOG };
    // Whatever the settings say of changes: the log that begins now rests on this one.
    this.disk.run(this.hasOldLog ? [SYNC_LOG] : [SYNC_LOG, rename], (ok) => {
      if (ok) this.onLogSealed();
      else this.budget.onCompactionEnded(false, this.logBytes);
      this.goOn();
    });
  }

  private onLogSealed(): void {
    const { records, number, budget } = this;
    if (!this.hasOldLog) {
      budget.sealedBytes += this.logBytes;
      this.logBytes = 0;
      this.isNamed = false;
      this.hasOldLog = true;
    }
    const compaction = compact({ records, number }, this.options, (bytes) => {
      budget.snapshotProgress = bytes;
      this.flush();
    });
    this.disk.start(compaction, (ok) => {
      budget.onCompactionEnded(ok, this.logBytes);
      if (ok) {
        this.hasOldLog = false;
        this.record({ kind: 'snapshotTaken', records: records.size });
      }
      this.flush();
    });
  }

  private goOn(): void {
    this.isBusy = false;
    this.flush();
  }

  private cutTo(size: number): FileOperation {
    return { kind: 'truncate', file: 'log', size };
  }

  /** Has the disk do one thing after another, but for syncs that the settings do without. */
  private run(operations: readonly FileOperation[], then: (ok: boolean) => void): void {
    const isSynced = this.options.fsync !== 'never';
    const isSync = ({ kind }: FileOperation) => kind === 'fsync' || kind === 'fsyncNames';
    this.disk.run(isSynced ? operations : operations.filter((each) => !isSync(each)), then);
  }

  private record(event: StorageEvent): void {
    this.host.record(event);
  }
}
