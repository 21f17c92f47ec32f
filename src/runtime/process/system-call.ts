/** The process's side of its system calls. */

import type { Caller, SystemCalls } from '../machine/system-calls';
import { host } from './current-realm';
import { callHost, siteWithCallers, unsupported } from './execution';
import { lastJobs } from './jobs';
import { timerFunctions } from './timers';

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
  };
}

/** The process crashes if it does not handle one of these errors, which faults have caused. */
export const fatalErrors = new WeakMap<object, () => void>();
