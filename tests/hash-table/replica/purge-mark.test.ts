import { PurgeMark } from '../../../src/hash-table/replica/purge-mark';
import type { StoredCallback, SystemRecords } from '../../../src/hash-table/storage/system-records';

function markWithSlowDisk() {
  const writes: StoredCallback[] = [];
  const put = (_name: string, _record: unknown, then: StoredCallback) => writes.push(then);
  return { writes, mark: new PurgeMark({ put } as unknown as SystemRecords) };
}

test('calls share the write of a mark that is high enough, and wait for it', () => {
  const { writes, mark } = markWithSlowDisk();
  const done: number[] = [];
  for (const least of [10, 10, 5, 20, 15]) mark.raise(least, () => done.push(least));
  expect([writes.length, done]).toEqual([2, []]);
  writes[0]!(true);
  expect(done).toEqual([10, 10, 5]);
  writes[1]!(true);
  expect(done).toEqual([10, 10, 5, 20, 15]);
});

test('a mark that could not be stored is written again', () => {
  const { writes, mark } = markWithSlowDisk();
  const then = jest.fn();
  mark.raise(10, then);
  writes[0]!(false);
  mark.raise(10, then);
  expect(then).not.toHaveBeenCalled();
  writes[1]!(true);
  expect(then).toHaveBeenCalledTimes(1);
});
