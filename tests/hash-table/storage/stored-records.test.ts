import * as fc from 'fast-check';
import { encodeHeader, FORMAT_VERSION } from '../../../src/hash-table/storage/file-header';
import { readStoredRecords } from '../../../src/hash-table/storage/stored-records';
import {
  IDENTITY_KEY,
  lossMarker,
  MARKER_DATA_MISSING,
  MARKER_INTACT,
} from '../../../src/hash-table/data/loss-marker';
import type { StoredRecord } from '../../../src/host/stored-record';
import { scaledTrials } from '../../support/trials';
import { diskWith, logBytes, recover, runTask, snapshotBytes } from './file-fixtures';
import { recordOf } from './machine';

const marker = (value: string) => ({ ...recordOf(1), value });

function read(files: Parameters<typeof diskWith>[0]) {
  const visited: [string, StoredRecord][] = [];
  const reading = readStoredRecords((key, record) => visited.push([key, record]));
  return runTask(diskWith(files), reading) ?? visited;
}

test('visits each client record that recovery loads exactly once', async () => {
  const key = fc.constantFrom('a', 'b', 'c', 'd', '\0hint');
  const changes = fc.array(fc.tuple(key, fc.boolean()), { maxLength: 12 });
  const property = fc.property(fc.array(key), changes, fc.nat(), fc.nat(), (keys, log, i, j) => {
    const entries = log.map(([key, isPut], k) => ({
      number: k + 1,
      key,
      record: isPut ? recordOf(k + 2) : undefined,
    }));
    const records = new Map<string, StoredRecord>(keys.map((key) => [key, recordOf(1)]));
    records.set(IDENTITY_KEY, marker(MARKER_INTACT));
    const split = j % (log.length + 1);
    const files = {
      snapshot: snapshotBytes({ number: i % (log.length + 1), records }, true),
      'log.old': logBytes(entries.slice(0, split), true),
      log: logBytes(entries.slice(split), true),
    };
    const recovered = recover(files.log, files.snapshot, true, files['log.old']);
    if ('file' in recovered) throw new Error('the files must be valid');
    const expected = [...recovered.records].filter(([key]) => !key.startsWith('\0'));
    const visited = read(files);
    expect(visited).toHaveLength(expected.length);
    expect(visited).toEqual(expect.arrayContaining(expected));
  });
  await fc.assert(property, { seed: 1, numRuns: scaledTrials(1000) });
});

test('reports data that is incomplete, damaged or too new', () => {
  const logWith = (value: string, isDamaged = false) =>
    logBytes(
      [
        { number: 1, key: IDENTITY_KEY, record: lossMarker(value, isDamaged) },
        { number: 2, key: 'a', record: recordOf(1) },
      ],
      true,
    );
  const intact = logWith(MARKER_INTACT);
  expect(read({ log: intact })).toHaveLength(1);
  expect(read({})).toBe('incomplete');
  expect(read({ log: logWith(MARKER_DATA_MISSING) })).toBe('incomplete');
  expect(read({ log: logWith(MARKER_DATA_MISSING, true) })).toBe('setAside');
  expect(read({ log: intact.with(30, intact[30]! ^ 1) })).toBe('damaged');
  expect(read({ log: encodeHeader(FORMAT_VERSION + 1) })).toBe('newer');
});
