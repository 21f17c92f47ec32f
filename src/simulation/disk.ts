/**
 * A node's storage: records by key, or files. An operation takes effect at the moment it is
 * acknowledged; one that a crash overtakes never happened. A record is then durable; what is written
 * to a file once that is synced. What is stored outlives the node's boots until wiped.
 */

import { type ByteRange, type Draws, Files, type Unsynced } from './files';

/** What is asked of records, ... */
export type RecordOperation =
  | { readonly kind: 'write'; readonly key: string; readonly value: unknown }
  | { readonly kind: 'remove'; readonly key: string }
  | { readonly kind: 'scan' };

/** ... and of files. */
export type FileOperation =
  | Writing
  | { readonly kind: 'writeAgain'; readonly file: string; readonly bytes: Uint8Array }
  | { readonly kind: 'readFile'; readonly file: string; readonly range?: ByteRange }
  | { readonly kind: 'fsync' | 'unlink'; readonly file: string }
  | { readonly kind: 'truncate'; readonly file: string; readonly size: number }
  | { readonly kind: 'rename'; readonly file: string; readonly to: string }
  | { readonly kind: 'fsyncNames' };

interface Writing {
  readonly kind: 'append' | 'writeFile';
  readonly file: string;
  readonly bytes: Uint8Array;
}

export type StorageOperation = RecordOperation | FileOperation;

export type StorageResult =
  | {
      readonly ok: true;
      readonly entries: readonly (readonly [string, unknown])[];
      readonly bytes?: Uint8Array | undefined;
      readonly size?: number | undefined;
    }
  | { readonly ok: false; readonly reason: 'full' | 'failed' };

/** What a disk may fail to do. */
export const DISK_ERRORS = ['write', 'sync', 'read'] as const;
/**
 * What a disk may fail to do: to `write`, so that only a part is written; to `sync`, so that what was written since
 * the last sync is never safe, whatever a later one says; to `read`.
 */
export type DiskError = (typeof DISK_ERRORS)[number];

/** The storage of each node. */
export interface DiskOptions {
  /** Ticks from submission to acknowledgement; 0 is memory: within the tick, after its mail. */
  readonly latencyTicks: number;
  /** Ticks that an fsync takes on top of that; 0 unless given. */
  readonly fsyncTicks?: number;
  /** Records it holds; a write of one more fails. Files have no such limit. */
  readonly maxRecords: number;
}

/** An immutable copy of a disk's content. */
export interface DiskImage {
  readonly records: ReadonlyMap<string, unknown>;
  readonly files: ReadonlyMap<string, Uint8Array>;
}

const DONE: StorageResult = { ok: true, entries: [] };
const FULL: StorageResult = { ok: false, reason: 'full' };
const FAILED: StorageResult = { ok: false, reason: 'failed' };

export class SimulatedDisk {
  /** Ticks that every operation takes on top of the latency: 0 or more. */
  slowTicks = 0;
  /** Ticks that every sync takes on top of that: 0 or more. */
  slowSyncTicks = 0;
  /** True while nothing more fits, however few records there are: of what is written to a file a beginning does. */
  isFull = false;
  /** What it fails to do now. */
  errors: readonly DiskError[] = [];
  private records = new Map<string, unknown>();
  private files = new Files();
  private wipes = 0;

  constructor(
    private readonly node: number,
    private readonly options: DiskOptions,
    /** How much is written of what is cut short. */
    private readonly draws: Draws = { below: () => 0 },
  ) {}

  /** Ticks from submission to acknowledgement, but for an fsync. */
  get latencyTicks(): number {
    return this.options.latencyTicks + this.slowTicks;
  }

  /** Ticks from the submission of an operation to its acknowledgement. */
  ticksFor({ kind }: StorageOperation): number {
    const isSync = kind === 'fsync' || kind === 'fsyncNames';
    const syncTicks = (this.options.fsyncTicks ?? 0) + this.slowSyncTicks;
    return this.latencyTicks + (isSync ? syncTicks : 0);
  }

  /** Different for every node and after every wipe. */
  get storageId(): number {
    return storageIdOf(this.node, this.wipes);
  }

  /** Operations so far. */
  performed = 0;

  /** Carries out an operation whose time of acknowledgement has come. */
  perform(operation: StorageOperation): StorageResult {
    this.performed++;
    switch (operation.kind) {
      case 'write':
        if (this.errors.includes('write')) return FAILED;
        if (!this.fits(operation.key)) return FULL;
        this.records.set(operation.key, operation.value);
        return DONE;
      case 'remove':
        this.records.delete(operation.key);
        return DONE;
      case 'scan':
        if (this.errors.includes('read')) return FAILED;
        return { ok: true, entries: [...this.records] };
      default:
        return this.performOnFiles(operation);
    }
  }

  /** What was acknowledged and not synced is lost, or all but a drawn beginning of it. */
  losePower(unsynced: Unsynced, draws: Draws): void {
    this.files.losePower(unsynced, draws);
  }

  /** Turns a drawn bit of a file, as `Files.rot` does. */
  rot(file: string, range: readonly [number, number], draws: Draws): number | undefined {
    return this.files.rot(file, range, draws);
  }

  /** Copies the content as a process would read it now, including unsynced writes. */
  copy(): DiskImage {
    return { records: new Map(this.records), files: this.files.copy() };
  }

  /** Durably replaces the content. The node must be down. Does not change `storageId`. */
  restore({ records, files }: DiskImage): void {
    this.records = new Map(records);
    this.files = new Files();
    for (const [name, bytes] of files) {
      this.files.append(name, bytes);
      this.files.sync(name);
    }
    this.files.syncNames();
  }

  wipe(): void {
    this.records.clear();
    this.files = new Files();
    this.wipes++;
  }

  private performOnFiles(operation: FileOperation): StorageResult {
    const { files, errors } = this;
    switch (operation.kind) {
      case 'append':
      case 'writeFile':
        return this.writeToFile(operation);
      case 'writeAgain':
        if (errors.includes('write')) return FAILED;
        files.writeAgain(operation.file);
        return DONE;
      case 'readFile':
        if (errors.includes('read')) return FAILED;
        return {
          ok: true,
          entries: [],
          bytes: files.read(operation.file, operation.range),
          size: operation.range && files.sizeOf(operation.file),
        };
      case 'fsync':
        if (errors.includes('sync')) {
          files.failToSync(operation.file);
          return FAILED;
        }
        files.sync(operation.file);
        return DONE;
      case 'unlink':
        files.unlink(operation.file);
        return DONE;
      case 'truncate':
        files.truncate(operation.file, operation.size);
        return DONE;
      case 'rename':
        files.rename(operation.file, operation.to);
        return DONE;
      case 'fsyncNames':
        if (errors.includes('sync')) return FAILED;
        files.syncNames();
        return DONE;
    }
  }

  private writeToFile({ kind, file, bytes }: Writing): StorageResult {
    const fails = this.errors.includes('write');
    const isCut = this.isFull || fails;
    const written = isCut ? bytes.subarray(0, this.draws.below(Math.max(1, bytes.length))) : bytes;
    if (kind === 'append') this.files.append(file, written);
    else this.files.write(file, written);
    return fails ? FAILED : isCut ? FULL : DONE;
  }

  private fits(key: string): boolean {
    if (this.isFull) return false;
    return this.records.size < this.options.maxRecords || this.records.has(key);
  }
}

/** What names a node's storage after so many wipes. */
export function storageIdOf(node: number, wipes: number): number {
  return node * 0x1_0000 + wipes;
}
