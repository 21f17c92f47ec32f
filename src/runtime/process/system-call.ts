/** The process's side of its system calls. */

import type { Caller, SystemCalls } from '../machine/system-calls';
import { host, program } from './current-realm';
import { BLOCKS } from '../dormant-probes';
import type { Branch } from '../process-types';
import { callHost, execution, siteWithCallers, unsupported } from './execution';
import { isPending } from './language/promise';
import { lastJobs } from './jobs';
import { timerFunctions } from './timers';

const CAUSES_MAX = 8;

export function systemCall<T>(make: (machine: SystemCalls) => T): T {
  return callHost(() => make(host.machine));
}

/** @param turn runs a callback as a turn of the process, or of one boot of a plug-in */
export function callerOf(turn: (callback: () => void) => void): Caller {
  return {
    site: siteWithCallers,
    unsupported,
    turn(job) {
      turn(() => {
        callHost(job);
      });
    },
    soon: (job) => void timerFunctions.setImmediate(callHost.bind(undefined, job)),
    whenIdle: (job) => void lastJobs.add(job),
    followLines(onLine) {
      execution.onLine = (next, awaited) => {
        if (next === undefined) return;
        onLine(siteWithCallers(next)!, isPending(awaited) ? () => isPending(awaited) : undefined);
      };
    },
    followBranches(onBranch) {
      execution.onBranch = (index) => {
        onBranch(program.branches[index]!);
      };
      const blocks = Object.values(BLOCKS);
      const known = new Map<number, Branch>();
      const { files } = program.stackMap;
      execution.onBlock = (file, line, block) => {
        const key = (line * files.length + file) * blocks.length + block;
        if (!known.has(key))
          known.set(key, { file: files[file]!, line, column: 0, ...blocks[block]! });
        onBranch(known.get(key)!);
      };
    },
  };
}

/**
 * Whether an error is, wraps or quotes one that only a disk fault causes. A process that does not
 * handle it has crashed, which is no bug.
 */
export function isDiskFailure(error: unknown, depth = 0): boolean {
  if (!(error instanceof Error) || depth > CAUSES_MAX) return false;
  const { code, message, cause } = error as NodeJS.ErrnoException;
  return /\b(ENOSPC|EIO)\b/.test(`${code ?? ''} ${message}`) || isDiskFailure(cause, depth + 1);
}

export function crashIfInjected(): void {
  systemCall((machine) => {
    machine.crashIfInjected();
  });
}
