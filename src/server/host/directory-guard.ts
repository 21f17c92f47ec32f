/**
 * Notices when someone else removes, replaces or resizes the data directory or a file in it. Writes
 * and syncs would go on succeeding, and the loss would show only at the next start.
 *
 * The guard compares inodes and sizes with those that it expects. On Linux, the node opens its
 * files through a descriptor of the directory, so it never writes into another directory that has
 * taken the same name. On macOS, it opens them by path, so only this guard detects a replaced
 * directory.
 */

import type { BigIntStats } from 'node:fs';
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { InputError } from '../../common/input-error';
import {
  NEW_SNAPSHOT,
  NEW_WAL,
  STORAGE_FILES,
  WATERMARK,
} from '../../hash-table/storage/file-names';
import { type DirectoryLock, isSameFile } from './directory-lock';
import { PRIVATE_FILE } from '../../os/file-modes';
import { IDENTITY_FILE, PEER_KEYS_FILE } from './identity-file';
import type { RocksTable } from './rocks-table';

const CHECK_INTERVAL_MS = 250;
/** A table can have thousands of files, so they take turns. */
const TABLE_FILES_PER_CHECK = 16;

export const DURABLE_FILES: readonly string[] = [IDENTITY_FILE, PEER_KEYS_FILE, ...STORAGE_FILES];
/** Files that were set aside are not guarded, because the operator may delete them. */
const GUARDED_FILES = [...DURABLE_FILES, NEW_SNAPSHOT, NEW_WAL];

interface KnownFile {
  readonly stats: BigIntStats;
  size: number;
}

export class DirectoryGuard {
  /** Called at the first loss. From then on, `change` and `check` reject. */
  onLoss: (() => void) | undefined;
  table: RocksTable | undefined;
  private readonly files = new Map<string, KnownFile>();
  private readonly tableFiles = new Map<string, KnownFile>();
  /** The table's files that await their turn, with their minimum sizes. */
  private dueTableFiles: [string, number][] = [];
  private tableGeneration: object | undefined;
  private timer: NodeJS.Timeout | undefined;
  private loss: InputError | undefined;

  constructor(readonly lock: DirectoryLock) {}

  async start(): Promise<void> {
    await this.remember(DURABLE_FILES);
    // The next check is scheduled only after this one, so a stalled disk blocks just one thread.
    this.timer = setTimeout(() => {
      void this.check()
        .then(() => this.checkTable())
        .then(
          () => this.timer?.refresh(),
          (error: unknown) => this.lose(`a file cannot be checked (${(error as Error).message})`),
        );
    }, CHECK_INTERVAL_MS).unref();
  }

  stop(): void {
    clearTimeout(this.timer);
    this.timer = this.onLoss = undefined;
  }

  /** Accounts for an append of the node's own, without a system call. */
  noteAppend(name: string, bytes: number): void {
    const known = this.files.get(name);
    if (known !== undefined) known.size += bytes;
  }

  /**
   * Runs any other change of the node's own to the named files. Checks them first, or the change
   * would hide what had happened to them.
   * @param action receives the path to use for the directory
   */
  async change<T>(names: readonly string[], action: (path: string) => Promise<T>): Promise<T> {
    await this.check(names);
    for (const name of names) this.files.delete(name);
    try {
      return await action(this.lock.path);
    } catch (error) {
      const failure = error as Error;
      failure.message = failure.message.replaceAll(this.lock.path, this.lock.directory);
      throw failure;
    } finally {
      await this.remember(names);
    }
  }

  /** @throws InputError if the directory, its lock or one of the files is not as the node left it */
  async check(names: readonly string[] = GUARDED_FILES): Promise<void> {
    await this.checkLock();
    for (const name of names) {
      const known = this.files.get(name);
      if (known === undefined) continue;
      // Appends may continue meanwhile, so the size can be anything from the old one to the new one.
      const { size } = known;
      const problem = compare(await this.stat(name), known.stats, size, known.size);
      if (problem !== undefined && this.files.get(name) === known)
        throw this.lose(`the file ${name} ${problem}`);
    }
    if (this.loss !== undefined) throw this.loss;
  }

  /**
   * Like `check`, once the node has closed its files. After a loss, it updates the watermark, which
   * lags by up to a second, so that the next start notices if even the latest write is missing.
   */
  async checkAfterSession(watermark: Uint8Array | undefined): Promise<void> {
    try {
      await this.check();
    } catch (loss) {
      await this.checkLock();
      const path = join(this.lock.path, WATERMARK);
      // The loss is the error to report.
      if (watermark)
        await writeFile(path, watermark, { mode: PRIVATE_FILE }).catch(() => undefined);
      throw loss;
    }
  }

  private async checkLock(): Promise<void> {
    for (const [name, path, stats] of this.lock.held) {
      const problem = compare(await statIfPresent(path), stats, 0);
      if (problem !== undefined) throw this.lose(`${name} ${problem}`);
    }
  }

  /** RocksDB creates and deletes files unannounced, so a file matters only while it is listed. */
  private async checkTable(): Promise<void> {
    const list = async () => (await this.table?.filesInUse()) ?? new Map<string, number>();
    const generation = this.table?.generation;
    if (generation !== this.tableGeneration) this.tableFiles.clear();
    if (generation !== this.tableGeneration || this.dueTableFiles.length === 0) {
      this.tableGeneration = generation;
      const listed = await list();
      for (const name of this.tableFiles.keys())
        if (!listed.has(name)) this.tableFiles.delete(name);
      this.dueTableFiles = [...listed];
    }
    for (const [name, minSize] of this.dueTableFiles.splice(0, TABLE_FILES_PER_CHECK)) {
      const known = this.tableFiles.get(name);
      const stats = await this.stat(name);
      const problem = compare(stats, known?.stats, Math.max(minSize, known?.size ?? 0));
      if (problem === undefined) this.tableFiles.set(name, { stats: stats!, size: sizeOf(stats!) });
      else if ((await list()).has(name) && generation === this.table?.generation)
        throw this.lose(`the file ${name} ${problem}`);
    }
  }

  private async remember(names: readonly string[]): Promise<void> {
    for (const name of names.filter((each) => GUARDED_FILES.includes(each))) {
      const stats = await this.stat(name);
      if (stats !== undefined) this.files.set(name, { stats, size: sizeOf(stats) });
    }
  }

  private stat(name: string): Promise<BigIntStats | undefined> {
    return statIfPresent(join(this.lock.path, name));
  }

  private lose(problem: string): InputError {
    if (this.loss !== undefined) return this.loss;
    const reason = `${problem} while the node was running, so it stopped. Keep other programs from changing the data directory, and restart the node`;
    this.loss = new InputError(this.lock.directory, reason);
    this.onLoss?.();
    return this.loss;
  }
}

/** Says what happened to a file, or returns undefined if it is as expected. */
function compare(
  found: BigIntStats | undefined,
  expected: BigIntStats | undefined,
  minSize: number,
  maxSize = Infinity,
): string | undefined {
  if (found === undefined) return 'was removed';
  if (expected !== undefined && !isSameFile(found, expected)) return 'was replaced';
  if (found.size < minSize) return 'was shortened';
  return found.size > maxSize ? 'was written to' : undefined;
}

function sizeOf(stats: BigIntStats): number {
  return Number(stats.size);
}

function statIfPresent(path: string): Promise<BigIntStats | undefined> {
  return stat(path, { bigint: true }).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  });
}
