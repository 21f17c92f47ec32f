/** Storage with files of many megabytes. */

import { recordOf } from './machine';
import { expectBoundedDiskUse } from './measured-machine';
import { logBytes, recover, snapshotBytes } from './file-fixtures';

/** Nine entries of about 1 MiB each, numbered from `first`. */
function largeEntries(first: number) {
  return Array.from({ length: 9 }, (_, i) => {
    const number = first + i;
    const record = { ...recordOf(number), value: String(i).repeat(2 ** 20 - 1001 * i) };
    return { number, key: `key ${number}`, record };
  });
}

test('32 MiB of live data stay within the bound during 192 MiB of writes', () => {
  expectBoundedDiskUse(32, 192);
});

test('recovery reads a snapshot and a WAL that span several chunks', () => {
  const records = new Map(largeEntries(1).map(({ key, record }) => [key, record]));
  const snapshot = snapshotBytes({ number: 9, records }, true);
  const entries = largeEntries(10);
  for (const { key, record } of entries) records.set(key, record);
  const found = recover(logBytes(entries, true), snapshot, true);
  expect(found).toMatchObject({ records, number: 18, tornBytes: 0 });
});
