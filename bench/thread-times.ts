/** Reads the main thread's CPU time and run queue wait time. Linux only. */

import { openSync, readSync } from 'node:fs';

const buffer = Buffer.alloc(64);
let file: number | undefined;

/**
 * Both times are in milliseconds since process start. CPU time is accurate to a few milliseconds.
 */
export function threadTimes(): { readonly worked: number; readonly waited: number } {
  file ??= openSync('/proc/self/schedstat', 'r');
  const length = readSync(file, buffer, 0, buffer.length, 0);
  const [worked, waited] = buffer.toString('latin1', 0, length).split(' ');
  return { worked: Number(worked) / 1e6, waited: Number(waited) / 1e6 };
}
