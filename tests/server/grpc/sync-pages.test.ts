import type { ChangesPage, ChangesRequest } from '../../../src/hash-table/requests/local-changes';
import { NO_VERSION, tombstone } from '../../../src/hash-table/data/record';
import { collectChanges } from '../../../src/server/grpc/sync-pages';

const TOKENS = 3000;
const ALL = [{ first: 0, last: TOKENS - 1 }];
const keyOf = (token: number) => String(token).padEnd(1000);
/** The keys before these are deleted, and are too many for one response. */
const LIVE = [2500, 2999];

/** A node with one key per token, which examines 100 keys per page. */
function readPage({ ranges, known }: ChangesRequest): Promise<ChangesPage> {
  const { first, last } = ranges[0]!;
  const has = new Set(known.map(([key]) => key));
  const records = Array.from({ length: 100 }, (_, i) => {
    const deleted = !LIVE.includes(first + i);
    return [keyOf(first + i), { ...tombstone(NO_VERSION), deleted }] as const;
  }).filter(([key, { deleted }]) => deleted || !has.has(key));
  return Promise.resolve({
    records,
    remaining: first + 100 > last ? [] : [{ first: first + 100, last }],
  });
}

test('a caller that only lists its keys gets every value, and the deletions of its keys', async () => {
  const keys = new Set([keyOf(2000), keyOf(2700)]);
  let hasValue;
  do {
    const known = [...keys].map((key) => [key, NO_VERSION] as const);
    const { records } = await collectChanges({ ranges: ALL, known }, readPage);
    expect(records.length).toBeLessThan(700);
    for (const [key, { deleted }] of records) {
      if (deleted) keys.delete(key);
      else keys.add(key);
    }
    hasValue = records.some(([, { deleted }]) => !deleted);
  } while (hasValue);
  expect([...keys]).toEqual(LIVE.map(keyOf));
});

test('a caller that follows the remaining ranges gets every record', async () => {
  const keys = new Set<string>();
  let ranges: ChangesRequest['ranges'] = ALL;
  while (ranges.length > 0) {
    const page = await collectChanges({ ranges, known: [] }, readPage);
    for (const [key] of page.records) keys.add(key);
    ranges = page.remaining;
  }
  expect(keys.size).toBe(TOKENS);
});
