/**
 * Kills a process whose main thread hangs in a system call, such as a write to the WAL. It could
 * not handle a signal, and only the main thread can learn of one.
 */

import { Worker } from 'node:worker_threads';

const INTERVAL_MS = 1000;
/** A process that uses more CPU time in an interval, or reads or writes a block, is merely slow. */
const IDLE_MICROS_MAX = 20_000;

/** It counts intervals instead of reading a clock, so that a suspended process is spared. */
const WATCHDOG = `
const { parentPort, workerData: { intervals, message } } = require('node:worker_threads');
let stuck = 0, last = {}, mayPause = false;
parentPort.on('message', (isInspected) => ([stuck, mayPause] = [0, isInspected]));
setInterval(() => {
  if (mayPause) return;
  const { userCPUTime, systemCPUTime, fsRead, fsWrite } = process.resourceUsage();
  const now = { micros: userCPUTime + systemCPUTime, blocks: fsRead + fsWrite };
  if (stuck >= intervals) process.kill(process.pid, 'SIGKILL');
  stuck = now.micros - last.micros < ${IDLE_MICROS_MAX} && now.blocks === last.blocks ? stuck + 1 : 0;
  if (stuck === intervals) require('node:fs').write(2, message, () => {});
  last = now;
}, ${INTERVAL_MS});`;

let isAllowed = false;

/** The watchdog outlives its command, so only a process that ends with that command may have one. */
export function allowWatchdog(): void {
  isAllowed = true;
}

/** @param message the process's last words, for stderr */
export function killIfStuck(afterMs: number, message: string): void {
  if (!isAllowed) return;
  const worker = new Worker(WATCHDOG, {
    eval: true,
    execArgv: [],
    env: {},
    // The default would reserve much of a limited address space.
    resourceLimits: { codeRangeSizeMb: 4 },
    workerData: { intervals: afterMs / INTERVAL_MS, message },
  });
  worker.unref();
  const report = () => {
    worker.postMessage(isInspected());
  };
  report();
  setInterval(report, INTERVAL_MS).unref();
}

/** A breakpoint looks like a hang. A flag, NODE_OPTIONS or SIGUSR1 can open the inspector. */
function isInspected(): boolean {
  if (!process.features.inspector) return false;
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- some builds lack the module
  return (require('node:inspector') as typeof import('node:inspector')).url() !== undefined;
}
