import * as fc from 'fast-check';

import { HEADER_BYTES, versionOf } from '../../../src/hash-table/storage/file-header';
import type { WalEntry } from '../../../src/hash-table/storage/wal-format';
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from '../../../src/hash-table/data/record';
import { anyText, anyVersion, recordOf } from '../../support/protocol-arbitraries';
import { scaledTrials } from '../../support/trials';
import { recordOf as numbered } from './machine';
import { logBytes, readLog, readSnapshot, snapshotBytes } from './file-fixtures';

const record = fc.option(recordOf(anyVersion), { nil: undefined });
const entries = fc
  .array(fc.record({ key: anyText, record }), { maxLength: 6 })
  .map((changes) => changes.map((change, i): WalEntry => ({ number: i + 5, ...change })));
const RUNS = { seed: 1, numRuns: scaledTrials(1000) };

function entry(number: number, key = 'k'): WalEntry {
  return { number, key, record: numbered(number) };
}

const THREE = [entry(1), entry(2, 'removed'), entry(3)].map((each) =>
  each.key === 'removed' ? { ...each, record: undefined } : each,
);

test('entries round-trip with and without checksums', async () => {
  await fc.assert(
    fc.property(entries, fc.boolean(), (written, isChecked) => {
      const bytes = logBytes(written, isChecked);
      const read = readLog(bytes, isChecked);
      expect(read).toEqual({ entries: written, end: bytes.length, rest: 'nothing' });
    }),
    RUNS,
  );
});

test('the largest key and value round-trip', () => {
  const largest = { ...entry(1, 'k'.repeat(KEY_BYTES_MAX)) };
  const value = 'v'.repeat(VALUE_BYTES_MAX);
  const written = [{ ...largest, record: { ...largest.record!, value } }];
  expect(readLog(logBytes(written, true), true).entries).toEqual(written);
});

test('an entry is encoded as length, checksum and content', () => {
  const bytes = logBytes([{ number: 1, key: 'k', record: undefined }], true);
  const length = [12, 0, 0, 0];
  // Computed with zlib's crc32.
  const checksum = [0x82, 0x3f, 0x6e, 0x83];
  expect([...bytes.subarray(HEADER_BYTES)]).toEqual([
    ...length,
    ...checksum,
    1,
    0,
    0,
    0,
    0,
    0,
    0,
    0,
    1,
    1,
    0,
    107,
  ]);
});

test('corruption never yields an entry that was not written', async () => {
  const bend = fc.record({ at: fc.double({ min: 0, max: 1, noNaN: true }), byte: fc.nat(255) });
  await fc.assert(
    fc.property(
      entries,
      fc.array(bend, { maxLength: 3 }),
      fc.uint8Array(),
      (written, bends, more) => {
        const bytes = Uint8Array.from([...logBytes(written, true), ...more]);
        for (const { at, byte } of bends) bytes[Math.floor(at * bytes.length)] = byte;
        const read = readLog(bytes, true);
        expect(read.entries).toEqual(written.slice(0, read.entries.length));
        const hasHeader = versionOf(bytes) !== undefined;
        expect(read.end).toBe(hasHeader ? logBytes(read.entries, true).length : 0);
        expect(read.rest === 'nothing').toBe(read.end === bytes.length);
      },
    ),
    RUNS,
  );
});

test('reading a corrupted file without checksums never throws', async () => {
  await fc.assert(
    fc.property(entries, fc.uint8Array(), fc.nat(200), (written, damage, at) => {
      const bytes = logBytes(written, false);
      bytes.set(damage.slice(0, Math.max(0, bytes.length - at)), Math.min(at, bytes.length));
      const read = readLog(bytes, false);
      expect(read.rest).not.toBe('damaged');
      readSnapshot(bytes, false);
    }),
    RUNS,
  );
});

test('truncation at any offset is a torn tail, and the complete entries before it are read', () => {
  const bytes = logBytes(THREE, true);
  const ends = [0, 1, 2, 3].map((count) => logBytes(THREE.slice(0, count), true).length);
  for (let size = 1; size < HEADER_BYTES; size++) {
    expect(readLog(bytes.slice(0, size), true)).toEqual({ entries: [], end: 0, rest: 'torn' });
  }
  for (let size = HEADER_BYTES; size <= bytes.length; size++) {
    const count = ends.filter((end) => end <= size).length - 1;
    const rest = size === ends[count] ? 'nothing' : 'torn';
    const expected = { entries: THREE.slice(0, count), end: ends[count], rest };
    expect({ size, ...readLog(bytes.slice(0, size), true) }).toEqual({ size, ...expected });
  }
});

test('a flipped bit is damage before the last entry, and a torn tail within it', () => {
  const bytes = logBytes(THREE, true);
  const last = logBytes(THREE.slice(0, 2), true).length;
  for (let bit = 0; bit < 8 * bytes.length; bit++) {
    const corrupted = Uint8Array.from(bytes);
    corrupted[bit >> 3]! ^= 1 << (bit & 7);
    const rest = bit >> 3 < last ? 'damaged' : 'torn';
    expect({ bit, rest: readLog(corrupted, true).rest }).toEqual({ bit, rest });
  }
});

test('trailing zeros are a torn tail', () => {
  const bytes = Uint8Array.from([...logBytes(THREE, false), ...new Uint8Array(100)]);
  for (const isChecked of [true, false]) {
    const whole = isChecked
      ? Uint8Array.from([...logBytes(THREE, true), ...new Uint8Array(100)])
      : bytes;
    expect(readLog(whole, isChecked)).toMatchObject({ entries: THREE, rest: 'torn' });
  }
});

test('reading stops at a non-consecutive sequence number', () => {
  const gap = logBytes([entry(1), entry(3)], true);
  expect(readLog(gap, true)).toMatchObject({ entries: [entry(1)], rest: 'damaged' });
  const again = logBytes([entry(1), entry(1)], true);
  expect(readLog(again, true)).toMatchObject({ entries: [entry(1)], rest: 'torn' });
  expect(readLog(logBytes([entry(2)], true), true, 1)).toMatchObject({ rest: 'damaged' });
});

describe('a snapshot', () => {
  const records = new Map([
    ['a', numbered(1)],
    ['b', { ...numbered(2), deleted: true, value: '' }],
  ]);

  test.each([true, false])('round-trips (checksums: %j)', (isChecked) => {
    const bytes = snapshotBytes({ number: 77, records }, isChecked);
    expect(readSnapshot(bytes, isChecked)).toEqual({ number: 77, records });
    const empty = { number: 3, records: new Map() };
    expect(readSnapshot(snapshotBytes(empty, isChecked), isChecked)).toEqual(empty);
  });

  test('is rejected if a bit is flipped, or if it is truncated or extended', () => {
    const bytes = snapshotBytes({ number: 77, records }, true);
    for (let bit = 0; bit < 8 * bytes.length; bit++) {
      const corrupted = Uint8Array.from(bytes);
      corrupted[bit >> 3]! ^= 1 << (bit & 7);
      expect({ bit, offset: typeof readSnapshot(corrupted, true) }).toEqual({
        bit,
        offset: 'number',
      });
    }
    for (let size = 0; size < bytes.length; size++) {
      expect(typeof readSnapshot(bytes.slice(0, size), true)).toBe('number');
    }
    const entryMore = logBytes([entry(3)], true).subarray(HEADER_BYTES);
    for (const more of [[0], entryMore]) {
      expect(typeof readSnapshot(Uint8Array.from([...bytes, ...more]), true)).toBe('number');
    }
  });

  test('reports the offset of damage', () => {
    const bytes = snapshotBytes({ number: 77, records }, true);
    const first = HEADER_BYTES;
    const second = logBytes([{ number: 1, key: 'a', record: numbered(1) }], true).length;
    for (const [at, offset] of [
      [first - 1, 0],
      [first, first],
      [second - 1, first],
      [second, second],
      // The trailer, which holds the record count.
      [bytes.length - 1, 0],
    ] as const) {
      const corrupted = Uint8Array.from(bytes);
      corrupted[at]! ^= 1;
      expect(readSnapshot(corrupted, true)).toBe(offset);
    }
  });
});
