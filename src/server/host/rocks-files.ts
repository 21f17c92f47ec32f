/**
 * Opens the directory of a RocksDB database. Opening it for writing deletes every data file that its
 * metadata does not list, so with damaged metadata, that would destroy data.
 *
 * An existing table is therefore opened read-only first, and a new one is never created in a
 * directory that has data files.
 */

import {
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { PRIVATE_DIRECTORY, PRIVATE_FILE } from '../../os/file-modes';
import { DamagedTable, isEnvironmental } from './rocks-errors';
import type { RocksBinding, RocksDatabase } from './rocksdb';

const MIB = 1024 * 1024;
/**
 * Transactions are optimistic. Pessimistic ones enable two-phase commit, with which RocksDB never
 * accepts writes again after a compaction has run out of space.
 */
const OPTIONS = {
  disableWAL: true,
  encoding: 'binary',
  keyEncoding: 'binary',
  // Larger than the WAL at a checkpoint, so that each checkpoint adds only one file to compact.
  writeBufferSize: 24 * MIB,
  maxWriteBufferNumber: 3,
  maxWriteBufferSizeToMaintain: 1,
  // Larger values go to blob files, which compaction rarely rewrites.
  minBlobSize: 2048,
  // One thread for flushes and one for compactions.
  parallelismThreads: 2,
  maxLogFileSize: MIB,
};

const DATA_FILE = /^\d+\.(sst|blob)$/;
const BLOB_FILE = /^\d+\.blob$/;
const MANIFEST = /^MANIFEST-\d+$/;
const OPTIONS_FILE = /^OPTIONS-\d+$/;
const FILE_NUMBER_DIGITS = 6;
/** The size of a blob file's header and footer. */
const BLOB_FRAME_BYTES = 62;

export function hasDataFiles(path: string): boolean {
  return namesIn(path).some((name) => DATA_FILE.test(name));
}

/**
 * Recreates a missing `CURRENT` file, which only names the manifest, if there is just one manifest.
 * Should that one be outdated, recovery finds the table behind its checkpoint.
 */
export function restoreCurrent(path: string): void {
  const names = namesIn(path);
  const [manifest, ...others] = names.filter((name) => MANIFEST.test(name));
  if (names.includes('CURRENT') || manifest === undefined || others.length > 0) return;
  const temporary = join(path, 'CURRENT.new');
  writeFileSync(temporary, `${manifest}\n`, { mode: PRIVATE_FILE, flush: true });
  renameSync(temporary, join(path, 'CURRENT'));
}

/**
 * Opens a database without modifying any of its files.
 * @throws DamagedTable for every failure that the machine does not explain
 */
export function openForReading(binding: RocksBinding, path: string): RocksDatabase {
  try {
    return binding.open(path, { ...OPTIONS, readOnly: true });
  } catch (error) {
    throw isEnvironmental(error) ? error : new DamagedTable((error as Error).message);
  }
}

/** Whether a blob file is missing or no data file is listed. RocksDB reports neither at startup. */
export function contradictsMetadata(database: RocksDatabase, path: string): boolean {
  const present = new Set(blobFilesIn(path).map((name) => parseInt(name, 10)));
  const isBlobMissing = [...(liveBlobs(database) ?? [])].some((number) => !present.has(number));
  return isBlobMissing || database.getDBIntProperty('rocksdb.live-sst-files-size') === 0;
}

/** Opens or creates a database, and deletes blob files orphaned by a crash, as RocksDB does not. */
export function openForWriting(binding: RocksBinding, path: string): RocksDatabase {
  mkdirSync(path, { recursive: true, mode: PRIVATE_DIRECTORY });
  // List the files first, because a compaction may create new ones as soon as the table is open.
  const blobs = blobFilesIn(path);
  const database = binding.open(path, OPTIONS);
  const live = liveBlobs(database);
  for (const name of blobs)
    if (live?.has(parseInt(name, 10)) === false) rmSync(join(path, name), { force: true });
  return database;
}

/**
 * Fills an empty directory with links to a database's data and manifests, and with new `CURRENT`
 * and `OPTIONS` files, so that it can be read although those two are damaged or missing.
 */
export function linkWithNewMetadata(binding: RocksBinding, path: string, target: string): void {
  binding.open(target, OPTIONS).close();
  for (const name of readdirSync(target))
    if (!name.startsWith('OPTIONS-')) rmSync(join(target, name), { recursive: true });
  const names = namesIn(path).filter((name) => DATA_FILE.test(name) || MANIFEST.test(name));
  for (const name of names) symlinkSync(resolve(path, name), join(target, name));
  const newest = newestOf(names.filter((name) => MANIFEST.test(name)));
  if (newest !== undefined) writeFileSync(join(target, 'CURRENT'), `${newest}\n`);
}

export type TableFile = readonly [name: string, minSize: number];

export function liveDataFiles(database: RocksDatabase): TableFile[] {
  const listing = database.getDBProperty('rocksdb.sstables') ?? '';
  const find = (pattern: RegExp, extension: string, overhead = 0) =>
    [...listing.matchAll(pattern)].map(([, number, size]): TableFile => [
      `${number!.padStart(FILE_NUMBER_DIGITS, '0')}.${extension}`,
      Number(size) + overhead,
    ]);
  return [
    ...find(/^ (\d+):(\d+)\[/gm, 'sst'),
    ...find(/^blob_file_number: (\d+) .*?total_blob_bytes: (\d+)/gm, 'blob', BLOB_FRAME_BYTES),
  ];
}

/**
 * The other files that the database needs. RocksDB itself replaces `CURRENT`, so that file is judged
 * by its content: if it names no manifest, it is listed with a size that it cannot have.
 */
export async function liveMetadataFiles(path: string): Promise<TableFile[]> {
  const badCurrent: TableFile = ['CURRENT', Infinity];
  try {
    const manifest = (await readFile(join(path, 'CURRENT'), 'latin1')).trimEnd();
    const options = newestOf((await readdir(path)).filter((name) => OPTIONS_FILE.test(name)));
    return [MANIFEST.test(manifest) ? [manifest, 1] : badCurrent, [options ?? 'OPTIONS-*', 1]];
  } catch (error) {
    // Other errors, such as a lack of descriptors, say nothing about the files.
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? [badCurrent] : [];
  }
}

/** The present sizes of the manifest and the options. Leaves out a file that cannot be examined. */
export async function measureMetadataFiles(path: string): Promise<TableFile[]> {
  const measured: TableFile[] = [];
  for (const [name] of await liveMetadataFiles(path)) {
    const stats = await stat(join(path, name)).catch(() => undefined);
    if (stats !== undefined) measured.push([name, stats.size]);
  }
  return measured;
}

function newestOf(names: string[]): string | undefined {
  return names.sort((a, b) => a.length - b.length || (a < b ? -1 : 1)).at(-1);
}

/** The numbers of the blob files in use; undefined unless RocksDB's listing was understood. */
export function liveBlobs(database: RocksDatabase): Set<number> | undefined {
  const listing = database.getDBProperty('rocksdb.sstables') ?? '';
  const live = new Set(listing.match(/(?<=^blob_file_number: )\d+/gm)?.map(Number));
  return live.size === database.getDBIntProperty('rocksdb.num-blob-files') ? live : undefined;
}

function blobFilesIn(path: string): string[] {
  return namesIn(path).filter((name) => BLOB_FILE.test(name));
}

function namesIn(path: string): string[] {
  return existsSync(path) ? readdirSync(path) : [];
}
