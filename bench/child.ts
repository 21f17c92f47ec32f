/** Runs a measurement in a child process, to isolate its heap and JIT state. */

import { spawnSync } from 'node:child_process';

/**
 * Runs the measurement named `what` in `main.ts` and returns its JSON result.
 * @param flags Node.js options for the child process
 */
export function inChild(
  what: string,
  args: readonly string[],
  flags: readonly string[] = [],
): unknown {
  const words = [...flags, process.argv[1]!, what, ...args];
  const child = spawnSync(process.execPath, words, { encoding: 'utf8' });
  if (child.status !== 0) throw new Error(child.stderr);
  return JSON.parse(child.stdout) as unknown;
}
