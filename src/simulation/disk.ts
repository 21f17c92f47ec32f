/**
 * A simulated disk that stores either keyed records or files. An operation takes effect when it
 * completes, so a crash cancels pending operations. Records are durable on completion, and file
 * writes after an fsync. Data survives restarts until the disk is wiped.
 */

import { isTableOperation, TABLE, type TableOperation, type TableRow } from '../host/table';
import { SimulatedTable, type TableOutcome } from './simulated-table';
import {
  type ByteRange,
  type RandomSource,
  Files,
  type FileSystem,
  type Unsynced,
} from './file-system';

/** An operation on keyed records. */
export type RecordOperation =
  | { readonly kind: 'write'; readonly key: string; readonly value: unknown }
  | { readonly kind: 'remove'; readonly key: string }
  | { readonly kind: 'scan' };

/** An operation on files. */
export type FileOperation =
  | FileWrite
  | { readonly kind: 'writeAgain'; readonly file: string; readonly bytes: Uint8Array }
  | { readonly kind: 'readFile'; readonly file: string; readonly range?: ByteRange }
  | { readonly kind: 'fsync' | 'unlink'; readonly file: string }
  | { readonly kind: 'truncate'; readonly file: string; readonly size: number }
  | { readonly kind: 'rename'; readonly file: string; readonly to: string }
  | { readonly kind: 'fsyncNames' };

interface FileWrite {
  readonly kind: 'append' | 'writeFile';
  readonly file: string;
  readonly bytes: Uint8Array;
}

export type StorageOperation = RecordOperation | FileOperation | TableOperation;

export type StorageResult =
  | {
      readonly ok: true;
      readonly entries: readonly (readonly [string, unknown])[];
      readonly bytes?: Uint8Array | undefined;
      readonly size?: number | undefined;
    }
  | { readonly ok: false; readonly reason: 'full' | 'failed' | 'damaged' };

export const DISK_ERRORS = ['write', 'sync', 'read'] as const;
/**
 * A disk operation that can be made to fail. A failed `write` stores only part of the data. After a
 * failed `sync`, the data written since the previous sync never becomes durable, even if a later
 * sync succeeds.
 */
export type DiskError = (typeof DISK_ERRORS)[number];

export const DISK_DELAYS = ['slowTicks', 'slowSyncTicks', 'stallTicks'] as const;
/** An extra latency that a fault can give a disk. */
export type DiskDelay = (typeof DISK_DELAYS)[number];

/** Disk settings, applied to every node. */
export interface DiskOptions {
  /**
   * Ticks from submission to completion. With 0, operations complete in the same tick, after
   * message deliveries.
   */
  readonly latencyTicks: number;
  /** Extra latency of an fsync in ticks, on top of `latencyTicks`. Default: 0. */
  readonly fsyncTicks?: number;
  /** Whether a full disk also fails half of its other changes to files, and of its fsyncs. */
  readonly copyOnWrite?: boolean;
  /** How the files of users' code get durable names. Default: `posix`. */
  readonly fileSystem?: FileSystem;
  /** Whether the concurrent `fs` calls of users' code finish in random order. */
  readonly reorder?: boolean;
  /** The maximum number of records that the disk can store. Files are not limited. */
  readonly maxRecords: number;
}

/** An immutable copy of a disk's content. */
export interface DiskImage {
  readonly records: ReadonlyMap<string, unknown>;
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The flushed rows of the table. */
  readonly table?: readonly TableRow[];
}

/**
 * The calls of a program's `fs` act on `filesOf` directly. An asynchronous one first takes its time
 * as an operation on this file, which never exists.
 */
export const PROGRAM_FILE = 'fs';

const DONE: StorageResult = { ok: true, entries: [] };
export const FULL: StorageResult = { ok: false, reason: 'full' };
export const FAILED: StorageResult = { ok: false, reason: 'failed' };

export class SimulatedDisk {
  readonly table: SimulatedTable;
  /** Extra latency of every operation, in ticks. */
  slowTicks = 0;
  /** Extra latency of every sync, in ticks, on top of `slowTicks`. */
  slowSyncTicks = 0;
  /** Extra latency of every table operation, in ticks, on top of `slowTicks`. */
  stallTicks = 0;
  /** The most extra latency that an operation has had. */
  largestDelayTicks = 0;
  /** Whether the disk is full. If so, record writes fail and file writes store only a prefix. */
  isFull = false;
  /** The kinds of disk operation that fault injection is currently making fail. */
  errors: readonly DiskError[] = [];
  private records = new Map<string, unknown>();
  private files = new Files();
  private programFiles: Map<string, Files> | undefined;
  private wipes = 0;

  constructor(
    private readonly node: number,
    private readonly options: DiskOptions,
    /** The source of randomness for partial writes and for failures on a full disk. */
    private readonly draws: RandomSource = { below: () => 0 },
  ) {
    this.table = new SimulatedTable(this, draws);
  }

  /** Ticks from submission to completion, excluding fsync time. */
  get latencyTicks(): number {
    return this.options.latencyTicks + this.slowTicks;
  }

  /** Returns the latency of an operation that is being submitted. */
  ticksFor(operation: StorageOperation): number {
    const isSync = isSyncOperation(operation);
    const extraTicks =
      (isSync ? this.slowSyncTicks : 0) + (isTableOperation(operation) ? this.stallTicks : 0);
    this.largestDelayTicks = Math.max(this.largestDelayTicks, this.slowTicks + extraTicks);
    return this.latencyTicks + (isSync ? (this.options.fsyncTicks ?? 0) : 0) + extraTicks;
  }

  /** Returns the parts of `ticksFor` that faults have added. */
  delaysOf(operation: StorageOperation): [DiskDelay, number][] {
    return [
      ['slowTicks', this.slowTicks],
      ['slowSyncTicks', isSyncOperation(operation) ? this.slowSyncTicks : 0],
      ['stallTicks', isTableOperation(operation) ? this.stallTicks : 0],
    ];
  }

  /**
   * Identifies the disk's contents. It is unique to the node, and changes when the disk is wiped.
   */
  get storageId(): number {
    return storageIdOf(this.node, this.wipes);
  }

  /** Grows with each completed operation, and each synchronous call that meets a fault. */
  performed = 0;
  /** Whether an operation has ever met a full disk, or one that fails. */
  wasFaulty = false;

  /** Applies an operation at its completion time. */
  perform(operation: StorageOperation): StorageResult {
    this.performed++;
    switch (operation.kind) {
      case 'write':
        if (this.errors.includes('write')) return FAILED;
        if (!this.fits(operation.key)) return FULL;
        this.records.set(operation.key, operation.value);
        return DONE;
      case 'remove':
        if (this.errors.includes('write')) return FAILED;
        this.records.delete(operation.key);
        return DONE;
      case 'scan':
        if (this.errors.includes('read')) return FAILED;
        return { ok: true, entries: [...this.records] };
      default:
        if (!isTableOperation(operation)) return this.performOnFiles(operation);
        return resultOf(this.table.perform(operation));
    }
  }

  /** Simulates a power failure: discards unsynced writes, or all but a random prefix of them. */
  losePower(unsynced: Unsynced, draws: RandomSource): void {
    this.files.losePower(unsynced, draws);
    this.programFiles?.forEach((files) => {
      files.losePower(unsynced, draws);
    });
  }

  /** Returns the files of a program that uses `fs`. It cannot see any others. */
  filesOf(program: string): Files {
    this.programFiles ??= new Map();
    return this.programFiles.getOrInsertComputed(program, () => new Files(this.options.fileSystem));
  }

  /** Chooses which of a program's waiting file calls finishes next, counting from the oldest. */
  readonly choose = (waiting: number): number =>
    this.options.reorder === true && waiting > 1 ? this.draws.below(waiting) : 0;

  get isFaulty(): boolean {
    return this.isFull || this.errors.length > 0;
  }

  /** Decides whether faults let an operation on files succeed, unless it writes data. */
  attempt(operation: DiskError): StorageResult {
    if (this.isFaulty) this.performed++;
    this.wasFaulty ||= this.isFaulty;
    if (this.errors.includes(operation)) return FAILED;
    const mayFail = operation !== 'read' && this.isFull && this.options.copyOnWrite === true;
    return mayFail && this.draws.below(2) === 0 ? FULL : DONE;
  }

  /** Calls `store` with as much of the data as faults allow. */
  attemptWrite(bytes: Uint8Array, store: (written: Uint8Array) => void): StorageResult {
    const fails = this.errors.includes('write');
    const isCut = this.isFull || fails;
    if (isCut) this.performed++;
    this.wasFaulty ||= isCut;
    store(isCut ? bytes.subarray(0, this.draws.below(Math.max(1, bytes.length))) : bytes);
    return fails ? FAILED : isCut ? FULL : DONE;
  }

  /** Simulates bit rot by flipping a random bit of a file; see `Files.rot` and `SimulatedTable.rot`. */
  rot(file: string, range: readonly [number, number], draws: RandomSource): number | undefined {
    if (file === TABLE) return this.table.rot(draws);
    return this.files.rot(file, range, draws);
  }

  /** See `Files.survivors`. */
  survivors(isPowerLost: boolean): ReadonlyMap<string, Uint8Array> | undefined {
    return this.files.survivors(isPowerLost);
  }

  /** Copies the content as a process would read it now, including unsynced writes. */
  copy(): DiskImage {
    return { records: new Map(this.records), files: this.files.copy(), table: this.table.copy() };
  }

  /**
   * Durably replaces the disk's content with a backup. The node must be down. Does not change
   * `storageId`.
   */
  restore({ records, files, table = [] }: DiskImage): void {
    this.table.restore(table);
    this.records = new Map(records);
    this.files = new Files();
    for (const [name, bytes] of files) {
      this.files.append(name, bytes);
      this.files.sync(name);
    }
    this.files.syncDirectory();
  }

  wipe(): void {
    this.records.clear();
    this.files = new Files();
    this.programFiles = undefined;
    this.table.restore([]);
    this.wipes++;
  }

  private performOnFiles(operation: FileOperation): StorageResult {
    const { files, errors } = this;
    switch (operation.kind) {
      case 'append':
      case 'writeFile':
        return this.writeToFile(operation);
      case 'readFile':
        if (errors.includes('read')) return FAILED;
        return {
          ok: true,
          entries: [],
          bytes: files.read(operation.file, operation.range),
          size: operation.range && files.sizeOf(operation.file),
        };
      default: {
        const isSync = operation.kind === 'fsync' || operation.kind === 'fsyncNames';
        const result = this.attempt(isSync ? 'sync' : 'write');
        if (result.ok) this.changeInPlace(operation);
        else if (operation.kind === 'fsync') files.failToSync(operation.file);
        return result;
      }
    }
  }

  private changeInPlace(operation: Exclude<FileOperation, FileWrite | { kind: 'readFile' }>): void {
    const { files } = this;
    if (operation.kind === 'fsyncNames') files.syncDirectory();
    else if (operation.kind === 'truncate') files.truncate(operation.file, operation.size);
    else if (operation.kind === 'rename') files.rename(operation.file, operation.to);
    else if (operation.kind === 'fsync') files.sync(operation.file);
    else files[operation.kind](operation.file);
  }

  private writeToFile({ kind, file, bytes }: FileWrite): StorageResult {
    return this.attemptWrite(bytes, (written) => {
      if (kind === 'append') this.files.append(file, written);
      else this.files.write(file, written);
    });
  }

  private fits(key: string): boolean {
    if (this.isFull) return false;
    return this.records.size < this.options.maxRecords || this.records.has(key);
  }
}

function isSyncOperation({ kind }: StorageOperation): boolean {
  return kind === 'fsync' || kind === 'fsyncNames' || kind === 'tableFlush';
}

function resultOf(outcome: TableOutcome): StorageResult {
  return outcome === 'ok' ? DONE : { ok: false, reason: outcome };
}

export function storageIdOf(node: number, wipes: number): number {
  return node * 0x1_0000 + wipes;
}
