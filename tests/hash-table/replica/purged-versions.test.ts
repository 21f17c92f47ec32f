import { PurgedVersions } from '../../../src/hash-table/replica/purged-versions';

const MANY = 16_384;

const at = (timestamp: number) => ({ timestamp, storageId: 1, counter: 1 });

test('a purged tombstone supersedes equal and older versions of its own key', () => {
  const purged = new PurgedVersions();
  purged.add('k', at(5));
  const outdated = [4, 5, 6].map((timestamp) => purged.supersedes('k', at(timestamp)));
  expect([...outdated, purged.supersedes('l', at(4))]).toEqual([true, true, false, false]);
});

test('purging an older tombstone does not replace a newer one', () => {
  const purged = new PurgedVersions();
  for (const timestamp of [3, 7, 5]) purged.add('k', at(timestamp));
  expect(purged.get('k')).toEqual(at(7));
});

test('the most recent purges are kept and older ones are evicted', () => {
  const purged = new PurgedVersions();
  for (let i = 0; i < 2 * MANY; i++) purged.add(`k${i}`, at(5));
  const known = [0, MANY - 1, MANY, 2 * MANY - 1].map((i) => purged.supersedes(`k${i}`, at(5)));
  expect(known).toEqual([false, false, true, true]);
});
