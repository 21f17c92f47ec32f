/**
 * Names and cleans up temporary output files. Each is a hidden file next to its target, with the
 * process ID in its name.
 */

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

export function temporaryPath(directory: string, name: string): string {
  return join(directory, `.${name}.${process.pid}.tmp`);
}

/** Removes temporary files for `names` that were left behind by processes that no longer exist. */
export function removeLeftovers(directory: string, names: readonly string[]): void {
  for (const file of readdirSync(directory)) {
    const [, name = '', process = ''] = /^\.(.+)\.([0-9]+)\.tmp$/.exec(file) ?? [];
    if (names.includes(name) && !isRunning(Number(process))) rmSync(join(directory, file));
  }
}

/** Whether a process exists. Sending signal 0 checks this without affecting the process. */
function isRunning(id: number): boolean {
  try {
    process.kill(id, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}
