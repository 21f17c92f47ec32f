import { CHUNK_BYTES } from '../../../src/node/storage/chunked-file';
import { concatBytes, type WalEntry } from '../../../src/node/storage/wal-format';
import { recordOf } from './machine';
import { logBytes, recover, snapshotBytes } from './whole-files';

function put(number: number, key: string): WalEntry {
  return { number, key, record: recordOf(number) };
}

const removal = (number: number, key: string): WalEntry => ({ number, key, record: undefined });
const log = (...entries: WalEntry[]) => logBytes(entries, true);

function snapshot(number: number, ...entries: WalEntry[]): Uint8Array {
  const records = new Map(entries.map(({ key, record }) => [key, record!]));
  return snapshotBytes({ number, records }, true);
}

test('changes are made in the order of the log', () => {
  const found = recover(
    log(put(1, 'a'), put(2, 'b'), put(3, 'a'), removal(4, 'b')),
    undefined,
    true,
  );
  expect(found).toMatchObject({ records: new Map([['a', recordOf(3)]]), number: 4, changes: 4 });
});

test('a log goes on where the snapshot ends', () => {
  const found = recover(log(put(8, 'b')), snapshot(7, put(2, 'a')), true);
  const records = new Map([
    ['a', recordOf(2)],
    ['b', recordOf(8)],
  ]);
  expect(found).toMatchObject({ records, number: 8, changes: 1, tornBytes: 0 });
});

test('what the snapshot has is not done again: it may have been overtaken since', () => {
  const old = log(put(1, 'a'), put(2, 'b'));
  const found = recover(old, snapshot(3, put(3, 'a'), put(2, 'b')), true);
  const records = new Map([
    ['a', recordOf(3)],
    ['b', recordOf(2)],
  ]);
  expect(found).toMatchObject({ records, number: 3 });
});

test('a log that the snapshot has overtaken is emptied: the next change would not follow', () => {
  const found = recover(log(put(1, 'a')), snapshot(3, put(3, 'a')), true);
  expect(found).toMatchObject({ number: 3, logBytes: 0, changes: 0 });
});

test('one that overlaps it is kept', () => {
  const both = log(put(3, 'a'), put(4, 'b'));
  expect(recover(both, snapshot(3, put(3, 'a')), true)).toMatchObject({
    number: 4,
    logBytes: both.length,
    changes: 1,
  });
});

test('a log that begins later than its snapshot ends is damaged', () => {
  expect(recover(log(put(2, 'a')), undefined, true)).toEqual({ file: 'log', offset: 0 });
  const later = recover(log(put(9, 'b')), snapshot(7, put(2, 'a')), true);
  expect(later).toEqual({ file: 'log', offset: 0 });
});

test('the log before it and the log are read as one', () => {
  const found = recover(log(put(3, 'b')), snapshot(1, put(1, 'a')), true, log(put(2, 'a')));
  const records = new Map([
    ['a', recordOf(2)],
    ['b', recordOf(3)],
  ]);
  expect(found).toMatchObject({ records, number: 3, changes: 2 });
});

test('the log before it has no torn end: it was whole when the next began', () => {
  const old = log(put(1, 'a'));
  const torn = Uint8Array.from([...old, 1, 2, 3]);
  expect(recover(undefined, undefined, true, torn)).toEqual({ file: 'log', offset: old.length });
});

test('damage is told by its file and its offset', () => {
  const good = log(put(1, 'a'));
  const bent = log(put(1, 'a'), put(2, 'b'), put(3, 'c'));
  bent[good.length + 9]! ^= 4;
  expect(recover(bent, undefined, true)).toEqual({ file: 'log', offset: good.length });
  expect(recover(good, new Uint8Array(3), true)).toEqual({ file: 'snapshot', offset: 0 });
});

test('what is torn off is counted', () => {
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

describe('files of several chunks', () => {
  const large = (first: number) =>
    Array.from({ length: 9 }, (_, i) => {
      const number = first + i;
      const record = { ...recordOf(number), value: String(i).repeat(2 ** 20 - 1001 * i) };
      return { number, key: `key ${number}`, record };
    });

  test('are read completely', () => {
    const found = recover(log(...large(10)), snapshot(9, ...large(1)), true);
    const records = new Map([...large(1), ...large(10)].map(({ key, record }) => [key, record]));
    expect(found).toMatchObject({ records, number: 18, tornBytes: 0 });
  });

  test('are damaged if a valid entry follows in a later chunk, and torn otherwise', () => {
    const good = log(put(1, 'a'));
    const torn = concatBytes([good, new Uint8Array(CHUNK_BYTES + 1)]);
    expect(recover(torn, undefined, true)).toMatchObject({ tornBytes: CHUNK_BYTES + 1 });
    const damaged = concatBytes([torn, log(put(9, 'b'))]);
    expect(recover(damaged, undefined, true)).toEqual({ file: 'log', offset: good.length });
  });
});
