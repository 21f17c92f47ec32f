/** A thread that aborts another one, once that has used its CPU time without making progress. */

/* eslint-disable @typescript-eslint/no-require-imports -- the new thread cannot use this file's imports */

import * as fs from 'node:fs';

/** A test may replace these functions later. */
const { existsSync, readlinkSync } = fs;

export const IDLE = 0;
export const ABORTING = -1;

export interface WatchedThread {
  /** Holds `IDLE`, `ABORTING`, or the limit of the running work in milliseconds. */
  readonly state: Int32Array;
  /** Holds a counter. Any change restarts the limit. */
  readonly progress: Int32Array;
}

/** Starts to watch the calling thread. */
export function startHangWatcher(): WatchedThread {
  const { Worker } = require('node:worker_threads') as typeof import('node:worker_threads');
  const workerData = describeThisThread();
  const code = `(${watch.toString()})(require('node:worker_threads').workerData)`;
  // The thread must not inherit flags that preload the user's modules.
  new Worker(code, { eval: true, workerData, execArgv: [], env: {} }).unref();
  return workerData;
}

function describeThisThread() {
  const { threadId } = require('node:worker_threads') as typeof import('node:worker_threads');
  const sharedNumber = () => new Int32Array(new SharedArrayBuffer(4));
  const directory = existsSync('/proc/thread-self')
    ? `/proc/${readlinkSync('/proc/thread-self')}`
    : undefined;
  return { state: sharedNumber(), progress: sharedNumber(), threadId, directory, IDLE, ABORTING };
}

/** The thread evaluates this function's source text, so it must not refer to anything outside. */
function watch(watched: ReturnType<typeof describeThisThread>): void {
  const { existsSync, readFileSync } = require('node:fs') as typeof import('node:fs');
  const { Session } = require('node:inspector') as typeof import('node:inspector');
  const { state, progress, threadId, directory } = watched;
  const POLL_MS = 100;
  /** The time of the loop in `measureSlowness` on a current server. */
  const USUAL_LOOP_MS = 100;

  /** Only Linux tells the time of another thread. Elsewhere, that of the process must do. */
  function cpuMsOf(thread: string | undefined): number {
    if (directory === undefined || !existsSync(directory)) return process.cpuUsage().user / 1000;
    const stat = readFileSync(`${thread!}/stat`, 'latin1');
    // After the name, `utime` and `stime` are in hundredths of a second; see proc(5).
    const fields = stat.slice(stat.lastIndexOf(')')).split(' ');
    return 10 * (Number(fields[12]) + Number(fields[13]));
  }

  function measureSlowness(): number {
    const before = cpuMsOf('/proc/thread-self');
    const map = new Map<number, number>();
    for (let i = 0; i < 10_000_000; i++) map.set(i % 1000, i);
    return (cpuMsOf('/proc/thread-self') - before) / USUAL_LOOP_MS;
  }

  function abort(): void {
    const method = 'Runtime.terminateExecution';
    const session = new Session();
    const finish = () => {
      session.disconnect();
      Atomics.store(state, 0, watched.IDLE);
      Atomics.notify(state, 0);
    };
    session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
      // Only the title has the ID of the thread.
      if (!workerInfo.title.startsWith(`[worker ${threadId}]`)) return;
      const message = JSON.stringify({ id: 1, method });
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    });
    session.once('NodeWorker.receivedMessageFromWorker', finish);
    session.connectToMainThread();
    if (threadId === 0) session.post(method, finish);
    else session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  }

  let stall: { at: number; cpuMs: number; spentMs: number; slowness?: number } | undefined;
  setInterval(() => {
    const limitMs = Atomics.load(state, 0);
    if (limitMs === watched.IDLE || limitMs === watched.ABORTING) return;
    const at = Atomics.load(progress, 0);
    const cpuMs = cpuMsOf(directory);
    if (stall?.at !== at) stall = { at, cpuMs, spentMs: 0 };
    // A virtual machine may count the time for which it was paused as CPU time.
    stall.spentMs += Math.min(cpuMs - stall.cpuMs, POLL_MS);
    stall.cpuMs = cpuMs;
    if (stall.spentMs < limitMs) return;
    // A slow machine gets more time, in proportion.
    stall.slowness ??= measureSlowness();
    if (stall.spentMs < limitMs * stall.slowness || Atomics.load(progress, 0) !== at) return;
    if (Atomics.compareExchange(state, 0, limitMs, watched.ABORTING) === limitMs) abort();
  }, POLL_MS);
}
