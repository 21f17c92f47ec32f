/**
 * Programs of other people. Each has a process group of its own, which ends with it: what it leaves
 * running is ended, too, and all of it when this program ends.
 */

import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { InputError } from '../scenario/input-error';
import { beforeEnding } from './ending';
import { reasonOf } from './system-error';

export interface Limits {
  readonly seconds: number;
  /** Of each file that is written. */
  readonly megabytes: number;
}

/** How a program ended. */
export interface Ended {
  /** Its exit code; null where a signal ended it. */
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** True where it did not end by itself in time. */
  readonly isTooLate: boolean;
}

const running = new Set<number>();

/** @param leader whose group it is; undefined where it was not started */
function endGroup(leader: number | undefined): void {
  if (leader === undefined || !running.delete(leader)) return;
  try {
    process.kill(-leader, 'SIGKILL');
  } catch {
    // Nothing is left of it.
  }
}

function endAll(): void {
  for (const leader of running) endGroup(leader);
}

/**
 * Kept by the system, so that they hold whatever becomes of this program: no file larger than so many
 * blocks of 512 bytes, no more seconds of the processor, and no memory written to disk by a crash.
 */
const LIMITED = 'ulimit -c 0; ulimit -f "$1"; ulimit -t "$2"; shift 2; exec "$@"';
const BLOCKS_A_MEGABYTE = 2048;
/** Of several threads each uses time. */
const PROCESSORS = 8;

/**
 * Runs a command until it ends, or is ended.
 * @param folder where it runs
 * @param errors the file that its stderr goes to
 * @throws InputError where there is no shell
 */
export function runGroup(
  command: readonly string[],
  folder: string,
  errors: string,
  env: NodeJS.ProcessEnv,
  { seconds, megabytes }: Limits,
): Promise<Ended> {
  const limits = [megabytes * BLOCKS_A_MEGABYTE, Math.ceil(seconds * PROCESSORS)].map(String);
  const descriptor = openSync(errors, 'w');
  return new Promise((resolve, reject) => {
    beforeEnding(endAll);
    const child = spawn('sh', ['-c', LIMITED, 'sh', ...limits, ...command], {
      cwd: folder,
      env,
      detached: true,
      stdio: ['ignore', 'ignore', descriptor],
    });
    closeSync(descriptor);
    const { pid: leader } = child;
    if (leader !== undefined) running.add(leader);
    let isTooLate = false;
    const clock = setTimeout(() => {
      isTooLate = true;
      endGroup(leader);
    }, seconds * 1000);
    child.on('error', (error) => {
      clearTimeout(clock);
      reject(new InputError('sh', `cannot be started: ${reasonOf(error)}`));
    });
    child.on('exit', (code, signal) => {
      clearTimeout(clock);
      endGroup(leader);
      resolve({ code, signal, isTooLate: isTooLate || signal === 'SIGXCPU' });
    });
  });
}
