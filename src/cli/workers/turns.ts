/** Runs a simulation in short turns, between which the event loop handles signals and timers. */

import { withLeakGuard } from '../../simulation/leak-guard';
import { withTimeLimit } from '../../simulation/time-limit';
import { yieldToEventLoop } from '../terminal/terminal';

const TURN_MS = 200;
/** It is bound here, because runs may not use `performance`. */
const nowMs = performance.now.bind(performance);

/** Ends the work of `unlessAborted`, and must not count as the failure of a run. */
export class AbandonedError extends Error {}

let currentSignals: readonly AbortSignal[] = [];

/** Returns undefined if a signal aborts before the last turn of `work` has ended. */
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

/** Calls `slice` with the guards of a run, until it returns true or the turn is over. */
export function takeTurn(slice: () => boolean): boolean {
  const endMs = nowMs() + TURN_MS;
  // A timeout skips `finally` blocks, so the guard must be outside the limit.
  return withLeakGuard(() =>
    withTimeLimit(() => {
      while (!slice()) if (nowMs() >= endMs) return false;
      return true;
    }),
  );
}

/** Yields twice, because Node.js is sure to poll for signals only between two immediates. */
export async function endTurn(): Promise<void> {
  await yieldToEventLoop();
  await yieldToEventLoop();
  if (currentSignals.some(({ aborted }) => aborted)) throw new AbandonedError();
}
