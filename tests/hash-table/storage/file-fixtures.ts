/** Encodes and decodes complete WAL and snapshot files. */

import { type DiskTask, RESUME } from '../../../src/hash-table/storage/disk-task';
import type { DiskResult } from '../../../src/host/host';
import { ChunkedFile } from '../../../src/hash-table/storage/chunked-file';
import { encodeHeader } from '../../../src/hash-table/storage/file-header';
import {
  encodeEntries,
  concatBytes,
  type WalEntry,
} from '../../../src/hash-table/storage/wal-format';
import { WalReader, type WalTail } from '../../../src/hash-table/storage/wal-reader';
import {
  type RecoveredState,
  openFiles,
  recoverRecords,
} from '../../../src/hash-table/storage/recovery';
import type { FileDamage } from '../../../src/hash-table/storage/replay';
import { encodeTrailer } from '../../../src/hash-table/storage/snapshot-format';
import type { StoredRecord } from '../../../src/host/stored-record';
import { SimulatedDisk } from '../../../src/simulation/disk';

export function diskWith(files: Readonly<Record<string, Uint8Array | undefined>>): SimulatedDisk {
  const disk = new SimulatedDisk(1, { latencyTicks: 0, maxRecords: 0 });
  const present = Object.entries(files).flatMap(([name, bytes]) =>
    bytes ? [[name, bytes] as const] : [],
  );
  disk.restore({ records: new Map(), files: new Map(present) });
  return disk;
}

export function runTask<T>(disk: Pick<SimulatedDisk, 'perform'>, task: DiskTask<T>): T {
  for (let result = RESUME; ;) {
    const { done, value } = task.next(result);
    if (done === true) return value;
    result = typeof value === 'string' ? RESUME : (disk.perform(value) as DiskResult);
  }
}

export function logBytes(entries: readonly WalEntry[], isChecked: boolean): Uint8Array {
  return concatBytes([encodeHeader(), encodeEntries(entries, isChecked)]);
}

export interface LogContent {
  readonly entries: readonly WalEntry[];
  readonly end: number;
  readonly rest: WalTail;
}

export function readLog(bytes: Uint8Array, isChecked: boolean, first?: number): LogContent {
  const disk = diskWith({ log: bytes });
  const reader = new WalReader(runTask(disk, ChunkedFile.open('log')), isChecked, first);
  const entries: WalEntry[] = [];
  const read = () => runTask(disk, reader.read());
  for (let entry = read(); entry !== undefined; entry = read()) entries.push(entry);
  return { entries, end: reader.end, rest: runTask(disk, reader.classifyTail(reader.last ?? 0)) };
}

export interface Snapshot {
  readonly number: number;
  readonly records: ReadonlyMap<string, StoredRecord>;
}

export function snapshotBytes({ number, records }: Snapshot, isChecked: boolean): Uint8Array {
  const entries = Array.from(records, ([key, record], i) => ({ number: i + 1, key, record }));
  const end = encodeTrailer({ number, count: records.size }, isChecked);
  return concatBytes([encodeHeader(), encodeEntries(entries, isChecked), end]);
}

/** Returns the contents of a snapshot, or the offset of the damage if it is damaged. */
export function readSnapshot(bytes: Uint8Array, isChecked: boolean): Snapshot | number {
  const found = recover(undefined, bytes, isChecked);
  return 'file' in found ? found.offset : { number: found.number, records: found.records };
}

/** A recovered state with its records in a Map. */
interface Whole extends Omit<RecoveredState, 'records'> {
  readonly records: ReadonlyMap<string, StoredRecord>;
}

/** Runs recovery on the given files. */
export function recover(
  log: Uint8Array | undefined,
  snapshot: Uint8Array | undefined,
  isChecked: boolean,
  oldLog?: Uint8Array,
): Whole | FileDamage {
  const disk = diskWith({ snapshot, 'log.old': oldLog, log });
  const found = runTask(disk, recoverRecords(runTask(disk, openFiles()), isChecked));
  return 'records' in found ? { ...found, records: new Map(found.records) } : found;
}
