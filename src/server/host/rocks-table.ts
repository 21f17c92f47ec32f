/**
 * Implements the table of `lsm` storage with RocksDB. RocksDB's own WAL is off: it would open a
 * corrupt log without an error and silently lose writes, which the node's WAL detects.
 */

import { existsSync, readdirSync, renameSync, rmSync, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { DiskResult } from '../../node/host/host';
import { DAMAGED } from '../../node/storage/file-names';
import {
  type Table,
  TABLE,
  type TableChange,
  type TableFailure,
  type TableOperation,
  type TableRow,
} from '../../node/host/table';
import type { RocksBinding, RocksDatabase } from './rocksdb';

const MIB = 1024 * 1024;
const OPTIONS = {
  disableWAL: true,
  encoding: 'binary',
  keyEncoding: 'binary',
  // There is only one writer. An optimistic commit could still fail if it overlaps a flush.
  pessimistic: true,
  // Larger than the WAL at a checkpoint, so that each checkpoint adds only one file to compact.
  writeBufferSize: 24 * MIB,
  maxWriteBufferNumber: 3,
  maxWriteBufferSizeToMaintain: 1,
  // One thread for flushes and one for compactions.
  parallelismThreads: 2,
  maxLogFileSize: MIB,
};
/** Resuming after a full disk blocks the node while RocksDB flushes, so it is rate-limited. */
const RESUME_INTERVAL_MS = 1_000;

/** RocksDB cannot resume after an error of this severity, which includes an exceeded quota. */
const FATAL_SEVERITY = 3;

const DAMAGE = /Corruption|No such file/;
const DISK_FULL: readonly (readonly [RegExp, code: string])[] = [
  // After the disk has been full once, RocksDB declines compactions that might not fit.
  [/No space left|Compaction too large/i, 'ENOSPC'],
  [/quota exceeded/i, 'EDQUOT'],
  [/File too large/i, 'EFBIG'],
];

export interface EngineStatus {
  /** The total size of the table's files. */
  readonly diskBytes: number;
  readonly runningCompactions: number;
  /** An estimate of the bytes that compaction has yet to rewrite. */
  readonly pendingCompactionBytes: number;
  /** Whether the engine is delaying writes until compaction catches up. */
  readonly isStalled: boolean;
}

export class RocksTable implements Table {
  private readonly path: string;
  private readonly readOnly: boolean;
  private database: RocksDatabase | undefined;
  /** The latest batch. The binding would commit concurrent batches in any order. */
  private lastWrite: Promise<unknown> = Promise.resolve();
  /** The error that has stopped writes since the disk filled up, and when it last occurred. */
  private full: { readonly error: unknown; readonly at: number } | undefined;

  constructor(
    private readonly binding: RocksBinding,
    directory: string,
    { name = TABLE, readOnly = false } = {},
  ) {
    this.path = join(directory, name);
    this.readOnly = readOnly;
  }

  get(key: string): Uint8Array | undefined | TableFailure {
    try {
      return this.database!.getBinarySync(bytesOf(key));
    } catch (error) {
      return failureOf(error);
    }
  }

  scan(from: string, to: string, limit: number): readonly TableRow[] | TableFailure {
    const rows: TableRow[] = [];
    try {
      const range = this.database!.getRange({ start: bytesOf(from || '\0'), end: bytesOf(to) });
      const iterator = range[Symbol.iterator]();
      for (let next = iterator.next(); next.done !== true; next = iterator.next())
        if (rows.push([next.value.key.toString('latin1'), next.value.value]) >= limit) break;
      // The binding leaves an exhausted iterator open, which keeps obsolete files on disk.
      iterator.return?.();
      return rows;
    } catch (error) {
      return failureOf(error);
    }
  }

  /** Performs an operation. Never rejects. */
  perform(operation: TableOperation): Promise<DiskResult> {
    if (operation.kind !== 'tableWrite') return this.attempt(operation);
    const write = this.lastWrite.then(() => this.attempt(operation));
    this.lastWrite = write;
    return write;
  }

  setAside(): boolean {
    const { database, path } = this;
    const isClosed = this.tryToClose();
    let count = 1;
    while (existsSync(path + DAMAGED + String(count))) count++;
    try {
      renameSync(path, path + DAMAGED + String(count));
      // After a failed close, the binding rejects the path until the files there are deleted.
      if (!isClosed) database!.destroy();
      return true;
    } catch {
      return false;
    }
  }

  /** Returns undefined until the table is open. */
  status(): EngineStatus | undefined {
    const { database } = this;
    if (database === undefined) return undefined;
    const property = (name: string) => database.getDBIntProperty(`rocksdb.${name}`) ?? 0;
    return {
      diskBytes: this.diskBytes(),
      runningCompactions: property('num-running-compactions'),
      pendingCompactionBytes: property('estimate-pending-compaction-bytes'),
      isStalled: database.isWriteStalled(),
    };
  }

  async close(): Promise<void> {
    await this.lastWrite;
    // A failure loses nothing, because the WAL still has every change that was not flushed.
    this.tryToClose();
  }

  private diskBytes(): number {
    const { path } = this;
    const sizeOf = (name: string) => statSync(join(path, name), { throwIfNoEntry: false })?.size;
    return readdirSync(path).reduce((sum, name) => sum + (sizeOf(name) ?? 0), 0);
  }

  /** A compaction that runs out of space frees nothing, and makes writes fail while it runs. */
  private hasSpaceToCompact(liveBytes: number): boolean {
    const { bavail, bsize } = statfsSync(this.path);
    return bavail * bsize > Math.min(liveBytes, this.diskBytes());
  }

  private tryToClose(): boolean {
    const { database } = this;
    this.database = undefined;
    this.full = undefined;
    try {
      database?.close();
      return true;
    } catch {
      return false;
    }
  }

  private async attempt(operation: TableOperation): Promise<DiskResult> {
    const { full } = this;
    if (full !== undefined && performance.now() - full.at < RESUME_INTERVAL_MS)
      return this.resultOf(full.error);
    try {
      if (operation.kind === 'tableCompact' && !this.hasSpaceToCompact(operation.liveBytes))
        return { ok: false, reason: 'full', code: 'ENOSPC' };
      if (full !== undefined) this.resume();
      this.full = undefined;
      await this.execute(operation);
      return { ok: true, entries: [] };
    } catch (error) {
      const result = this.resultOf(error);
      if (result.reason === 'full') this.full = { error, at: performance.now() };
      return result;
    }
  }

  private resultOf(error: unknown): DiskResult & { ok: false } {
    const text = String(error);
    const code = DISK_FULL.find(([pattern]) => pattern.test(text))?.[1];
    if (code === undefined)
      return { ok: false, reason: failureOf(error), code: text.replace(/^\w*Error: /, '') };
    const isFatal = (this.database?.getLastError()?.severity ?? 0) >= FATAL_SEVERITY;
    const advice = isFatal ? ', so writes resume only after a restart' : '';
    return { ok: false, reason: 'full', code: code + advice };
  }

  private resume(): void {
    try {
      this.database?.resume();
    } catch (error) {
      // RocksDB is already waiting for space. The next operation shows whether it accepts writes.
      if (!String(error).includes('Recovery in progress')) throw error;
    }
  }

  private async execute(operation: TableOperation): Promise<void> {
    switch (operation.kind) {
      case 'tableOpen':
        this.database ??= this.open();
        return;
      case 'tableWrite':
        return this.write(operation.changes);
      case 'tableFlush':
        return this.database!.flush();
      case 'tableCompact':
        return this.database!.compact({ bottommost: true });
    }
  }

  /** Opens the table and deletes blob files orphaned by a crash. RocksDB does not remove them. */
  private open(): RocksDatabase {
    const { path, readOnly } = this;
    // List the files first, because a compaction may create new ones as soon as the table is open.
    const names = !readOnly && existsSync(path) ? readdirSync(path) : [];
    const database = this.binding.open(path, { ...OPTIONS, readOnly });
    const listing = database.getDBProperty('rocksdb.sstables') ?? '';
    const live = new Set(listing.match(/(?<=^blob_file_number: )\d+/gm)?.map(Number));
    // Delete nothing unless the listing was understood.
    if (live.size !== database.getDBIntProperty('rocksdb.num-blob-files')) return database;
    for (const name of names)
      if (/^\d+\.blob$/.test(name) && !live.has(parseInt(name, 10)))
        rmSync(join(path, name), { force: true });
    return database;
  }

  private write(changes: readonly TableChange[]): Promise<void> {
    return this.database!.transaction(
      (batch) => {
        for (const [key, value] of changes) {
          if (value === undefined) batch.removeSync(bytesOf(key));
          else batch.putSync(bytesOf(key), value);
        }
      },
      { disableSnapshot: true },
    );
  }
}

function bytesOf(key: string): Buffer {
  return Buffer.from(key, 'latin1');
}

/** The binding reports most errors only as text. */
function failureOf(error: unknown): TableFailure {
  return DAMAGE.test(String(error)) ? 'damaged' : 'failed';
}
