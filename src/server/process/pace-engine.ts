/**
 * Postpones V8's background work while the process is starved of CPU time. An overload runs branches
 * that have never run, so V8 discards much of its optimized code. Under a CPU quota, compiling it again
 * can take half of the time that is left.
 *
 * This changes only the node's speed, and is not simulated.
 */

import { setFlagsFromString } from 'node:v8';

const CHECK_INTERVAL_MS = 200;
/** A process is starved if a check is this late, although it has used less than this share of a core. */
const LAG_MS_MIN = 80;
const CORES_MAX = 1 / 8;
const HOLD_MS = 3_000;
/** After each such number of checks, V8 may optimize for one interval, because starvation can last. */
const CHECKS_MAX = 75;

/**
 * A function that became hot while TurboFan was disabled would keep its Maglev code for good, so
 * TurboFan runs rarely instead, and without inlining. Maglev is cheap enough to replace the discarded
 * code. Parallel garbage collection costs more CPU time in all. In `make bench-overload`, starved nodes
 * serve about 9% more requests with these flags.
 */
const FLAGS = {
  usual:
    '--maglev-inlining --turbo-inlining --parallel-scavenge --invocation-count-for-turbofan=3000',
  starved:
    '--no-maglev-inlining --no-turbo-inlining --no-parallel-scavenge --invocation-count-for-turbofan=90000',
};

export function paceEngine(): void {
  let last = sample();
  let starvedUntil = 0;
  let starvedChecks = 0;
  let flags = FLAGS.usual;
  setInterval(() => {
    const now = sample();
    const elapsedMs = now.ms - last.ms;
    const cores = (now.cpuMs - last.cpuMs) / elapsedMs;
    last = now;
    if (elapsedMs >= CHECK_INTERVAL_MS + LAG_MS_MIN && cores < CORES_MAX)
      starvedUntil = now.ms + HOLD_MS;
    starvedChecks = now.ms < starvedUntil ? (starvedChecks + 1) % CHECKS_MAX : 0;
    const wanted = starvedChecks > 0 ? FLAGS.starved : FLAGS.usual;
    if (wanted !== flags) setFlagsFromString(wanted);
    flags = wanted;
  }, CHECK_INTERVAL_MS).unref();
}

function sample(): { ms: number; cpuMs: number } {
  const { user, system } = process.cpuUsage();
  return { ms: performance.now(), cpuMs: (user + system) / 1_000 };
}
