/**
 * Locks a directory itself instead of a file in it, so there is nothing that can be deleted or left
 * behind. The kernel releases the lock when the process ends.
 */

import { spawnSync } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';

/** The flag with which `open` on macOS calls flock(2). Node.js passes it on, but has no name for it. */
const O_EXLOCK = 0x20;
const FLOCK_CONFLICT_STATUS = 1;

/**
 * Opens a directory and applies flock(2), which also excludes processes in other containers. Returns
 * undefined if another process holds the lock. `isLocked` is false if the system cannot lock it.
 */
export function openLocked(directory: string): { fd: number; isLocked: boolean } | undefined {
  if (process.platform === 'darwin') {
    try {
      return { fd: openSync(directory, O_EXLOCK | constants.O_NONBLOCK), isLocked: true };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return undefined;
    }
  }
  // Node.js has no flock. The lock belongs to the open directory, so it outlives the command.
  const fd = openSync(directory, 'r');
  const { status, stderr } = spawnSync('flock', ['-n', '3'], {
    stdio: ['ignore', 'ignore', 'pipe', fd],
  });
  // BusyBox has the same status for other failures, but prints those.
  if (status !== FLOCK_CONFLICT_STATUS || stderr.length > 0) return { fd, isLocked: status === 0 };
  closeSync(fd);
  return undefined;
}
