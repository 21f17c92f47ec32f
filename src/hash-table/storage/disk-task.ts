/**
 * Expresses a sequence of disk operations as a generator, so that a running node and offline tools
 * can share the same storage code.
 */

import type { DiskResult, FileOperation } from '../../host/host';
import type { TableOperation } from '../../host/table';

/**
 * A generator that yields disk operations and is resumed with their results. A full disk or a
 * damaged table is passed to the generator as a failed result; any other error aborts the task. The
 * generator can yield `pause` to let the node handle other events, or `backoff` before a retry.
 * On a copy-on-write file system, even a truncation, a deletion or an fsync can find the disk full.
 */
export type DiskTask<T> = Generator<
  FileOperation | TableOperation | 'pause' | 'backoff',
  T,
  DiskResult
>;

/** The result passed to a task when it starts, and after a pause. */
export const RESUME: DiskResult = { ok: true, entries: [] };

export const SYNC_DIRECTORY: FileOperation = { kind: 'fsyncNames' };

/** Performs operations in order. Stops and returns false if the disk is full. */
export function* inOrder(operations: readonly FileOperation[]): DiskTask<boolean> {
  for (const operation of operations) if (!(yield operation).ok) return false;
  return true;
}

/** Repeats a task until the disk has space for it. `onFull` is called after each failure. */
export function* untilDone(task: () => DiskTask<boolean>, onFull?: () => void): DiskTask<void> {
  while (!(yield* task())) {
    onFull?.();
    yield 'backoff';
  }
}
