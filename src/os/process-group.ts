/**
 * Runs external programs, each in its own process group. The whole group is killed when the program
 * exits or times out, or when ringsim exits, so no child processes are left behind.
 */

import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { InputError } from '../common/input-error';
import { onExit } from './exit-hooks';
import { describeSystemError } from '../common/system-error';

export interface ProcessLimits {
  readonly seconds: number;
  /** Maximum size of each file that the program writes. */
  readonly megabytes: number;
}

export interface ProcessExit {
  /** The exit code; null if the program was killed by a signal. */
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** True if the program was killed for exceeding the time limit. */
  readonly isTimedOut: boolean;
}

const running = new Set<number>();

/**
 * Kills every process in a process group.
 * @param leader PID of the group leader; undefined if the process failed to start
 */
function killGroup(leader: number | undefined): void {
  if (leader === undefined || !running.delete(leader)) return;
  try {
    process.kill(-leader, 'SIGKILL');
  } catch {
    // The group has already exited.
  }
}

function killAllGroups(): void {
  for (const leader of running) killGroup(leader);
}

/**
 * A shell script that runs a command with core dumps disabled and with limits on file size (in
 * 512-byte blocks) and CPU seconds. The kernel enforces these limits even if ringsim itself is
 * killed.
 */
const ULIMIT_SCRIPT = 'ulimit -c 0; ulimit -f "$1"; ulimit -t "$2"; shift 2; exec "$@"';
const BLOCKS_PER_MEGABYTE = 2048;
/** The CPU limit is this multiple of the wall-clock limit, to allow for multithreaded programs. */
const PROCESSORS = 8;

/**
 * Runs a command until it exits or is killed.
 * @param directory the working directory
 * @param errors the file that receives the command's stderr
 * @throws InputError if `sh` cannot be started
 */
export function runInProcessGroup(
  command: readonly string[],
  directory: string,
  errors: string,
  env: NodeJS.ProcessEnv,
  { seconds, megabytes }: ProcessLimits,
): Promise<ProcessExit> {
  const limits = [megabytes * BLOCKS_PER_MEGABYTE, Math.ceil(seconds * PROCESSORS)].map(String);
  const descriptor = openSync(errors, 'w');
  return new Promise((resolve, reject) => {
    onExit(killAllGroups);
    const child = spawn('sh', ['-c', ULIMIT_SCRIPT, 'sh', ...limits, ...command], {
      cwd: directory,
      env,
      detached: true,
      stdio: ['ignore', 'ignore', descriptor],
    });
    closeSync(descriptor);
    const { pid: leader } = child;
    if (leader !== undefined) running.add(leader);
    let isTimedOut = false;
    const clock = setTimeout(() => {
      isTimedOut = true;
      killGroup(leader);
    }, seconds * 1000);
    child.on('error', (error) => {
      clearTimeout(clock);
      reject(new InputError('sh', `cannot be started: ${describeSystemError(error)}`));
    });
    child.on('exit', (code, signal) => {
      clearTimeout(clock);
      killGroup(leader);
      resolve({ code, signal, isTimedOut: isTimedOut || signal === 'SIGXCPU' });
    });
  });
}
