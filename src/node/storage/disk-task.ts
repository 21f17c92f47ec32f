/** Multi-step disk work as a generator, so that a node and an offline command can run the same code. */

import type { DiskResult, FileOperation } from '../host';

/**
 * A generator that yields file operations and receives their results. The only error that it
 * receives is a full disk; any other error stops the task. Yielding `pause` lets other events run
 * first.
 */
export type DiskTask<T> = Generator<FileOperation | 'pause', T, DiskResult>;

/** The result passed to a task when it starts, and after a pause. */
export const RESUME: DiskResult = { ok: true, entries: [] };

export const SYNC_DIRECTORY: FileOperation = { kind: 'fsyncNames' };

/** Performs operations in order. Stops and returns false if the disk is full. */
export function* inOrder(operations: readonly FileOperation[]): DiskTask<boolean> {
  for (const operation of operations) if (!(yield operation).ok) return false;
  return true;
}
