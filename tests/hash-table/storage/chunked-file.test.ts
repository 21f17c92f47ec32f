import { ChunkedFile } from '../../../src/hash-table/storage/chunked-file';
import type { DiskTask } from '../../../src/hash-table/storage/disk-task';

/** Runs a task that reads once from a file of four bytes. */
function finish<T>(task: DiskTask<T>, bytes: number[]): T {
  task.next();
  return task.next({ ok: true, entries: [], bytes: Uint8Array.from(bytes), size: 4 }).value as T;
}

test('a range beyond the first chunk is read from its own offset', () => {
  const file = finish(ChunkedFile.open('log'), [1, 2]);
  expect([...finish(file.read(2, 2), [3, 4])]).toEqual([3, 4]);
});

test('a file that shrinks is not mistaken for one with a torn end', () => {
  const file = finish(ChunkedFile.open('log'), [1, 2]);
  expect(() => finish(file.read(2, 2), [3])).toThrow('log shrank');
});
