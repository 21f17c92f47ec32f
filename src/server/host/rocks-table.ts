/**
 * Implements the table of `lsm` storage with RocksDB. RocksDB's own WAL is off: it would open a
 * corrupt log without an error and silently lose writes, which the node's WAL detects.
 */

import { existsSync, readdirSync, renameSync, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { DiskResult } from '../../host/host';
import { DAMAGED } from '../../hash-table/storage/file-names';
import {
  type Table,
  TABLE,
  type TableChange,
  type TableFailure,
  type TableOperation,
  type TableRow,
} from '../../host/table';
import { DamagedTable, diskFullCode, failureOf } from './rocks-errors';
import {
  contradictsMetadata,
  hasDataFiles,
  liveBlobs,
  liveDataFiles,
  liveMetadataFiles,
  measureMetadataFiles,
  openForReading,
  openForWriting,
  restoreCurrent,
} from './rocks-files';
import type { RocksBinding, RocksDatabase } from './rocksdb';

/** Resuming after a full disk blocks the node while RocksDB flushes, so it is rate-limited. */
const RESUME_INTERVAL_MS = 1_000;

/** RocksDB cannot resume after an error of this severity, which includes an exceeded quota. */
const FATAL_SEVERITY = 3;

/** Only constant writes can preempt this many passes, and their compactions free old blob files too. */
const COMPACTION_PASSES_MAX = 4;

export interface EngineStatus {
  /** The total size of the table's files. */
  readonly diskBytes: number;
  readonly runningCompactions: number;
  /** An estimate of the bytes that compaction has yet to rewrite. */
  readonly pendingCompactionBytes: number;
  /** Whether the engine is delaying writes or a checkpoint until compaction catches up. */
  readonly isStalled: boolean;
}

export class RocksTable implements Table {
  /** Receives the cause of a read that failed although the table is not damaged. */
  onReadError: ((cause: string) => void) | undefined;
  /** Changes whenever the table is closed, after which a file's name may be used again. */
  generation = {};
  private readonly path: string;
  private readonly readOnly: boolean;
  private database: RocksDatabase | undefined;
  /**
   * An existing table is opened for writing only when it is first changed. By then, recovery has
   * compared it with the checkpoint, so the files that RocksDB deletes as obsolete are not needed.
   */
  private isWritable = false;
  /** The data files at startup. Damage to those may be old, and leads to a rebuild once it is read. */
  private inherited = new Map<string, number>();
  /** The sizes of the metadata files when the table last changed them. They never shrink. */
  private readonly metadataSizes = new Map<string, number>();
  private pendingFlushes = 0;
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
      return this.readFailure(error);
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
      return this.readFailure(error);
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
    const { database, path, isWritable } = this;
    const isClosed = this.tryToClose();
    let count = 1;
    while (existsSync(path + DAMAGED + String(count))) count++;
    try {
      renameSync(path, path + DAMAGED + String(count));
      // After a failed close, the binding rejects the path until the files there are deleted.
      if (!isClosed && isWritable) database!.destroy();
      return true;
    } catch {
      return false;
    }
  }

  /** The minimum size of each file that the table needs, by its path in the data directory. */
  async filesInUse(): Promise<Map<string, number>> {
    const metadata = this.database === undefined ? [] : await liveMetadataFiles(this.path);
    const files = this.database === undefined ? [] : [...metadata, ...liveDataFiles(this.database)];
    return new Map(
      files.map(([name, size]) => [
        join(TABLE, name),
        this.inherited.has(name) ? 0 : Math.max(size, this.metadataSizes.get(name) ?? 0),
      ]),
    );
  }

  /** Returns undefined until the table is open. */
  status(): EngineStatus | undefined {
    const { database } = this;
    if (database === undefined) return undefined;
    const property = (name: string) => database.getDBIntProperty(`rocksdb.${name}`) ?? 0;
    // A flush that would stall writes waits for compaction instead, and RocksDB does not report that.
    const isFlushWaiting =
      this.pendingFlushes > 0 &&
      property('num-running-flushes') === 0 &&
      property('num-running-compactions') + property('compaction-pending') > 0;
    return {
      diskBytes: this.diskBytes(),
      runningCompactions: property('num-running-compactions'),
      pendingCompactionBytes: property('estimate-pending-compaction-bytes'),
      isStalled: isFlushWaiting || database.isWriteStalled(),
    };
  }

  async close(): Promise<void> {
    await this.lastWrite;
    // A failure loses nothing, because the WAL still has every change that was not flushed.
    this.tryToClose();
  }

  private readFailure(error: unknown): TableFailure {
    const failure = failureOf(error);
    if (failure === 'failed')
      this.onReadError?.((error as Error).message.replaceAll(this.path, TABLE));
    return failure;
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
    this.generation = {};
    this.inherited.clear();
    this.metadataSizes.clear();
    this.isWritable = false;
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
      if (full !== undefined && this.isWritable) this.resume();
      this.full = undefined;
      const changesMetadata = operation.kind !== 'tableWrite' || !this.isWritable;
      await this.execute(operation);
      if (changesMetadata) await this.measureMetadata();
      return { ok: true, entries: [] };
    } catch (error) {
      const result = this.resultOf(error);
      if (result.reason === 'full') this.full = { error, at: performance.now() };
      return result;
    }
  }

  /** RocksDB does not list these sizes, and a later look could already see a shortened file. */
  private async measureMetadata(): Promise<void> {
    const { generation } = this;
    const sizes = await measureMetadataFiles(this.path);
    if (generation !== this.generation) return;
    for (const [name, size] of sizes)
      this.metadataSizes.set(name, Math.max(size, this.metadataSizes.get(name) ?? 0));
  }

  private resultOf(error: unknown): DiskResult & { ok: false } {
    const code = diskFullCode(error);
    if (code === undefined)
      return {
        ok: false,
        reason: failureOf(error),
        code: String(error)
          .replace(/^\w*Error: /, '')
          .replaceAll(this.path, TABLE),
      };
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
        if (this.database === undefined) this.open();
        return;
      case 'tableWrite':
        return this.write(operation.changes);
      case 'tableFlush':
        return this.flush();
      case 'tableCompact':
        return this.compact();
    }
  }

  private open(): void {
    const { binding, path, readOnly } = this;
    if (!readOnly && !hasDataFiles(path)) {
      this.writable();
      return;
    }
    if (!readOnly) restoreCurrent(path);
    this.database = openForReading(binding, path);
    this.inherited = new Map(liveDataFiles(this.database));
    if (readOnly || !contradictsMetadata(this.database, path)) return;
    this.tryToClose();
    throw new DamagedTable('the data files do not match the manifest');
  }

  /** If the disk is too full to open the table for writing, it stays open for reading. */
  private writable(): RocksDatabase {
    if (!this.isWritable) {
      const reader = this.database;
      this.database = openForWriting(this.binding, this.path);
      this.isWritable = true;
      reader?.close();
    }
    return this.database!;
  }

  /**
   * A manual compaction skips the files that an automatic one writes meanwhile (`kForceOptimized`).
   * An automatic one rewrites only the oldest blob files, so the others keep their garbage. A pass
   * was therefore complete only if it replaced every blob file.
   */
  private async compact(): Promise<void> {
    const database = this.writable();
    const old = liveBlobs(database) ?? new Set();
    for (let pass = 0; pass < COMPACTION_PASSES_MAX; pass++) {
      await database.compact({ bottommost: true });
      const isClosed = this.database !== database;
      if (isClosed || ![...(liveBlobs(database) ?? [])].some((blob) => old.has(blob))) return;
    }
  }

  private async flush(): Promise<void> {
    this.pendingFlushes++;
    try {
      await this.writable().flush();
    } finally {
      this.pendingFlushes--;
    }
  }

  private async write(changes: readonly TableChange[]): Promise<void> {
    try {
      await this.commit(changes);
    } catch (error) {
      // There is only one writer, but an optimistic commit also fails if it overlaps a flush.
      if ((error as { code?: unknown }).code !== 'ERR_TRY_AGAIN') throw error;
      await this.write(changes);
    }
  }

  private commit(changes: readonly TableChange[]): Promise<void> {
    return this.writable().transaction(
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
