/**
 * Advances a simulation. If it runs plug-ins, also detects infinite loops,
 * asynchronous code and nondeterminism.
 */

import { promiseHooks } from 'node:v8';
import type { Application } from '../../experiment/application';
import type { LastHandled } from '../../experiment/last-handled';
import { withLeakGuard } from '../../simulation/leak-guard';
import { ProgramError } from '../../simulation/execution-context';
import { LIMIT_MS, runSlicesWithTimeLimit, flushSignals, TimeLimitError } from './time-limit';
import { formatThrown, UserCodeError } from './user-code-error';

/**
 * Number of events per batch when a plug-in runs. Each batch must finish within the time
 * limit.
 */
const WATCHED_EVENTS = 2000;

/**
 * Processes about `maxEvents` events and returns true if the run is complete.
 * @throws InputError if a plug-in throws, hangs, or is asynchronous or nondeterministic.
 * The message names the event that the plug-in was handling.
 */
export async function advance(
  application: Application,
  maxEvents = Infinity,
  limitMs = LIMIT_MS,
): Promise<boolean> {
  const { userCode } = application;
  if (userCode === undefined) return application.advance(maxEvents);
  const { origin, handled } = userCode;
  let left = maxEvents;
  const piece = () => {
    const isDone = application.advance(Math.min(left, WATCHED_EVENTS));
    left -= WATCHED_EVENTS;
    return isDone || left <= 0 ? isDone : undefined;
  };
  // Apply the time limit inside `withLeakGuard`. A timeout skips `finally` blocks, so with the
  // opposite nesting the guard could not restore the globals that it patches.
  const work = () => withLeakGuard(() => runSlicesWithTimeLimit(piece, limitMs));
  for (;;) {
    await flushSignals();
    try {
      const isDone = forbidPromises(handled, work);
      if (isDone !== undefined) return isDone;
    } catch (error) {
      const where = error instanceof PromiseCreatedError ? error.where : handled.description;
      const thrown = error instanceof ProgramError ? error.cause : undefined;
      throw new UserCodeError(origin, `${describePluginError(error)}, in ${where}`, thrown);
    }
  }
}

/** Thrown after code that must be synchronous has created a promise. */
class PromiseCreatedError extends Error {
  constructor(readonly where: string) {
    super(
      'plug-in code must be synchronous, but it created a promise; remove async, await and .then()',
    );
  }
}

/**
 * Calls `work` and checks that it is synchronous, using a V8 promise hook, which is the only way to
 * detect `await`.
 * @throws PromiseCreatedError if `work` created a promise
 */
function forbidPromises<T>(handled: LastHandled, work: () => T): T {
  let where: string | undefined;
  const stop = promiseHooks.onInit(() => {
    where ??= handled.description;
  }) as () => void;
  try {
    const result = work();
    if (where !== undefined) throw new PromiseCreatedError(where);
    return result;
  } finally {
    stop();
  }
}

/** Describes a plug-in's error in one line. Rethrows ringsim's own internal errors. */
function describePluginError(error: unknown): string {
  if (error instanceof TimeLimitError || error instanceof PromiseCreatedError) return error.message;
  if (!(error instanceof ProgramError)) throw error;
  return formatThrown(error.cause);
}
