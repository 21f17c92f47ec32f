/**
 * Aborts a handler that does not return. A second thread does so through the inspector, which opens
 * no port for this. The alternatives in `node:vm` do not fit: its timeout also runs while the process
 * waits for a core or is suspended, and its SIGINT cannot select a thread.
 */

/* eslint-disable @typescript-eslint/no-require-imports -- imports would slow the start of every program */

import type { Session } from 'node:inspector';
import { runInThisContext } from 'node:vm';
import { runLimits } from '../application/run-limits';
import { isInspected } from '../runtime/compiler/inspector';
import { withoutLeakGuard } from '../simulation/leak-guard';
import { timeLimit, TimeLimitError } from '../simulation/time-limit';
import { ABORTING, IDLE, startHangWatcher, type WatchedThread } from './hang-watcher';
import { isHeapFull } from './heap-limit';

/** A test runner's instrumentation and mocks can make a handler many times slower. */
export const LIMITS_MS = { command: 5000, library: 60_000 };

interface Limiter extends WatchedThread {
  readonly session: Session;
  call?: (() => void) | undefined;
}

/** Jest loads ringsim again for each test file. All copies share one limiter, outside the sandboxes. */
const SHARED = "globalThis[Symbol.for('ringsim.timeLimit')]";
const CALL = { expression: `${SHARED}.call() //# sourceURL=evalmachine` };
let limiter: Limiter | undefined;

export function limitHandlerTime(limitMs = LIMITS_MS.library): void {
  runLimits.isHeapFull = isHeapFull;
  timeLimit.ms = limitMs;
  // The permission model forbids the inspector.
  if (process.features.inspector && !('permission' in process)) timeLimit.enforce = enforce;
}

function enforce<T>(work: () => T, limitMs: number): T {
  // A handler may wait at a breakpoint for any time.
  if (limiter?.call !== undefined || isInspected()) return work();
  const { session, state, progress } = (limiter ??= withoutLeakGuard(sharedLimiter));
  let outcome = undefined as { value: T } | { error: unknown } | undefined;
  timeLimit.progress = progress;
  limiter.call = () => {
    Atomics.add(progress, 0, 1);
    Atomics.store(state, 0, limitMs);
    try {
      outcome = { value: work() };
    } catch (error) {
      outcome = { error };
    }
    // An abort that is under way must arrive here, or it would hit the caller.
    while (Atomics.compareExchange(state, 0, limitMs, IDLE) === ABORTING);
  };
  // The call is synchronous. An abort unwinds the stack up to here.
  session.post('Runtime.evaluate', CALL);
  limiter.call = undefined;
  Atomics.wait(state, 0, ABORTING);
  if (outcome === undefined) {
    timeLimit.timeouts++;
    throw new TimeLimitError(limitMs);
  }
  if ('error' in outcome) throw outcome.error;
  return outcome.value;
}

function sharedLimiter(): Limiter {
  const share = runInThisContext(`(create) => ${SHARED} ??= create()`) as <T>(create: () => T) => T;
  return share(() => {
    const session = new (require('node:inspector') as typeof import('node:inspector')).Session();
    session.connect();
    return { session, ...startHangWatcher() };
  });
}
