import { CHUNK_BYTES } from '../../../src/hash-table/storage/chunked-file';
import { concatBytes, type WalEntry } from '../../../src/hash-table/storage/wal-format';
import { recordOf } from './machine';
import { logBytes, recover, snapshotBytes } from './file-fixtures';

function put(number: number, key: string): WalEntry {
  return { number, key, record: recordOf(number) };
}

const removal = (number: number, key: string): WalEntry => ({ number, key, record: undefined });
const log = (...entries: WalEntry[]) => logBytes(entries, true);

function snapshot(number: number, ...entries: WalEntry[]): Uint8Array {
  const records = new Map(entries.map(({ key, record }) => [key, record!]));
  return snapshotBytes({ number, records }, true);
}

test('changes are replayed in WAL order', () => {
  const found = recover(
    log(put(1, 'a'), put(2, 'b'), put(3, 'a'), removal(4, 'b')),
    undefined,
    true,
  );
  expect(found).toMatchObject({ records: new Map([['a', recordOf(3)]]), number: 4, changes: 4 });
});

test('the WAL continues where the snapshot ends', () => {
  const found = recover(log(put(8, 'b')), snapshot(7, put(2, 'a')), true);
  const records = new Map([
    ['a', recordOf(2)],
    ['b', recordOf(8)],
  ]);
  expect(found).toMatchObject({ records, number: 8, changes: 1, tornBytes: 0 });
});

test('WAL entries that the snapshot covers are not replayed', () => {
  const old = log(put(1, 'a'), put(2, 'b'));
  const found = recover(old, snapshot(3, put(3, 'a'), put(2, 'b')), true);
  const records = new Map([
    ['a', recordOf(3)],
    ['b', recordOf(2)],
  ]);
  expect(found).toMatchObject({ records, number: 3 });
});

test('a WAL that ends before the snapshot is emptied, to avoid a sequence gap', () => {
  const found = recover(log(put(1, 'a')), snapshot(3, put(3, 'a')), true);
  expect(found).toMatchObject({ number: 3, logBytes: 0, changes: 0 });
});

test('a WAL that overlaps the snapshot is kept', () => {
  const both = log(put(3, 'a'), put(4, 'b'));
  expect(recover(both, snapshot(3, put(3, 'a')), true)).toMatchObject({
    number: 4,
    logBytes: both.length,
    changes: 1,
  });
});

test('a gap between the snapshot and the WAL is damage', () => {
  expect(recover(log(put(2, 'a')), undefined, true)).toEqual({ file: 'log', offset: 0 });
  const later = recover(log(put(9, 'b')), snapshot(7, put(2, 'a')), true);
  expect(later).toEqual({ file: 'log', offset: 0 });
});

test('the old and the current WAL are replayed in sequence', () => {
  const found = recover(log(put(3, 'b')), snapshot(1, put(1, 'a')), true, log(put(2, 'a')));
  const records = new Map([
    ['a', recordOf(2)],
    ['b', recordOf(3)],
  ]);
  expect(found).toMatchObject({ records, number: 3, changes: 2 });
});

test('a torn tail in the old WAL is damage, because it was synced before rotation', () => {
  const old = log(put(1, 'a'));
  const torn = Uint8Array.from([...old, 1, 2, 3]);
  expect(recover(undefined, undefined, true, torn)).toEqual({ file: 'log', offset: old.length });
});

test('damage is reported with its file and offset', () => {
  const good = log(put(1, 'a'));
  const corrupted = log(put(1, 'a'), put(2, 'b'), put(3, 'c'));
  corrupted[good.length + 9]! ^= 4;
  expect(recover(corrupted, undefined, true)).toEqual({ file: 'log', offset: good.length });
  expect(recover(good, new Uint8Array(3), true)).toEqual({ file: 'snapshot', offset: 0 });
});

test('the size of a torn tail is reported', () => {
  const good = log(put(1, 'a'));
  const torn = Uint8Array.from([...good, 1, 2, 3]);
  expect(recover(torn, undefined, true)).toMatchObject({
    number: 1,
    end: good.length,
    tornBytes: 3,
    logBytes: good.length,
  });
});

test.each([0, 30])(
  'damage at byte %i of a short WAL after many changes is not a torn write',
  (at) => {
    const damaged = log(put(50_001, 'a'), put(50_002, 'b'));
    damaged[at]! ^= 1;
    expect(recover(damaged, snapshot(50_000), true)).toMatchObject({ file: 'log' });
  },
);

test('invalid bytes are damage if a valid entry follows in a later chunk, and a torn tail otherwise', () => {
  const good = log(put(1, 'a'));
  const torn = concatBytes([good, new Uint8Array(CHUNK_BYTES + 1)]);
  expect(recover(torn, undefined, true)).toMatchObject({ tornBytes: CHUNK_BYTES + 1 });
  const damaged = concatBytes([torn, log(put(9, 'b'))]);
  expect(recover(damaged, undefined, true)).toEqual({ file: 'log', offset: good.length });
});
