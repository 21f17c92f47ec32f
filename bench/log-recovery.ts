/** Measures WAL replay speed, compared with parsing the same entries as JSON lines. */

import { type DiskTask, RESUME } from '../src/node/storage/disk-task';
import { encodeHeader } from '../src/node/storage/file-header';
import { encodeEntries, concatBytes, type WalEntry } from '../src/node/storage/wal-format';
import { openFiles, recoverRecords } from '../src/node/storage/recovery';

const ENTRIES = 100_000;
const ROUNDS = 7;
const VALUE = 'v'.repeat(100);

export interface RecoveryLine {
  readonly what: string;
  readonly figure: string;
  readonly reference: string;
  readonly ratio: string;
  readonly goal: string;
}

function entryOf(i: number): WalEntry {
  const version = { timestamp: 1000 + i, storageId: 0x1_0000, counter: i };
  return { number: i + 1, key: `key ${i}`, record: { version, deleted: false, value: VALUE } };
}

/** Returns the fastest of several runs in seconds, because other load only adds time. */
function seconds(action: () => number): number {
  const times = Array.from({ length: ROUNDS }, () => {
    const startedAt = performance.now();
    if (action() !== ENTRIES) throw new Error('not all entries were recovered');
    return (performance.now() - startedAt) / 1000;
  });
  return Math.min(...times);
}

/** Runs a read-only task on a directory that holds only this WAL. */
function readFrom<T>(log: Uint8Array, task: DiskTask<T>): T {
  for (let result = RESUME; ;) {
    const { done, value } = task.next(result);
    if (done === true) return value;
    result = RESUME;
    if (typeof value === 'string' || value.kind !== 'readFile' || value.file !== 'log') continue;
    const { offset, length } = value.range!;
    result = {
      ok: true,
      entries: [],
      bytes: log.subarray(offset, offset + length),
      size: log.length,
    };
  }
}

export function recoveryLines(): RecoveryLine[] {
  const entries = Array.from({ length: ENTRIES }, (_, i) => entryOf(i));
  const log = concatBytes([encodeHeader(), encodeEntries(entries, true)]);
  const text = entries.map((entry) => JSON.stringify(entry)).join('\n');
  const ours = seconds(() => {
    const found = readFrom(log, recoverRecords(readFrom(log, openFiles()), true));
    return 'records' in found ? found.records.size : 0;
  });
  const json = seconds(() => {
    const records = text.split('\n').map((line): [string, unknown] => {
      const { key, record } = JSON.parse(line) as WalEntry;
      return [key, record];
    });
    return new Map(records).size;
  });
  const pace = (took: number) => `${(ENTRIES / took / 1e6).toFixed(2)} M records/s`;
  return [
    {
      what: `WAL replay, ${ENTRIES} records, ${(log.length / 1e6).toFixed(1)} MB`,
      figure: `${ours.toFixed(2)} s, ${pace(ours)}`,
      reference: `the same records as JSON lines: ${json.toFixed(2)} s, ${pace(json)}`,
      ratio: `${(ours / json).toFixed(1)} times as long`,
      goal: 'none',
    },
  ];
}
