/** Runs a simulation in short turns, between which the event loop handles signals and timers. */

import { createContext, Script } from 'node:vm';
import { isMainThread } from 'node:worker_threads';
import { withLeakGuard } from '../../simulation/leak-guard';
import { withTimeLimit } from '../../simulation/time-limit';
import { yieldToEventLoop } from '../../os/event-loop';

const TURN_MS = 200;
/** It is bound here, because runs may not use `performance`. */
const nowMs = performance.now.bind(performance);

const INTERRUPTED_EXIT_CODE = 130;

/** Ends the work of `unlessAborted`, and must not count as the failure of a run. */
export class AbandonedError extends Error {}

let currentSignals: readonly AbortSignal[] = [];

/** Returns undefined if a signal aborts before the last turn of `work` begins. */
export async function unlessAborted<T>(
  signals: readonly AbortSignal[],
  work: () => Promise<T>,
): Promise<T | undefined> {
  currentSignals = signals;
  try {
    return await work();
  } catch (error) {
    if (error instanceof AbandonedError) return undefined;
    throw error;
  } finally {
    currentSignals = [];
  }
}

const CALL = new Script('turn()');
let context: object | undefined;

/**
 * Calls `slice` with the guards of a run, until it returns true or the turn is over. The caller must
 * first await `handleSignals`, because a pending Ctrl-C would be lost.
 */
export function takeTurn(slice: () => boolean): boolean {
  const endMs = nowMs() + TURN_MS;
  const turn = () =>
    withTimeLimit(() => {
      while (!slice()) if (nowMs() >= endMs) return false;
      return true;
    });
  // Only in a script can Ctrl-C interrupt a handler.
  const scope = Object.assign((context ??= createContext()), { turn });
  const options = { breakOnSigint: isMainThread, displayErrors: false };
  try {
    // An abort skips `finally` blocks, so the guard must be outside.
    return withLeakGuard(() => CALL.runInContext(scope, options) as boolean);
  } catch (error) {
    if (Reflect.get(Object(error), 'code') !== 'ERR_SCRIPT_EXECUTION_INTERRUPTED') throw error;
    if (currentSignals.length === 0) process.exit(INTERRUPTED_EXIT_CODE);
    // The command's own handler decides how to end.
    process.emit('SIGINT', 'SIGINT');
    throw new AbandonedError();
  }
}

/** Yields twice, because Node.js is sure to poll for signals only between two immediates. */
export async function handleSignals(): Promise<void> {
  await yieldToEventLoop();
  await yieldToEventLoop();
  if (currentSignals.some(({ aborted }) => aborted)) throw new AbandonedError();
}
