/**
 * Advances a simulation and detects infinite loops in handlers. If it runs plug-ins, also detects
 * asynchronous code and nondeterminism.
 */

import { promiseHooks } from 'node:v8';
import type { Application } from '../../application/application';
import type { LastHandled } from '../../application/last-handled';
import { runLimits } from '../../application/run-limits';
import { IS_BUNDLE } from '../../common/bundle';
import { isHeapFull } from '../../io/heap-limit';
import { ASYNC_ADVICE } from '../../host/host';
import { HangError } from '../../simulation/hang-error';
import { withLeakGuard } from '../../simulation/leak-guard';
import { ReactorError } from '../../simulation/execution-context';
import {
  LIMIT_MS,
  runSlicesWithTimeLimit,
  flushSignals,
  TimeLimitError,
} from '../process/time-limit';
import { formatThrown, printWarnings, UserCodeError } from '../process/user-code-error';

/**
 * The number of events that must finish within the time limit. It is small, so that a scenario with
 * slow events, such as one with large values, is never mistaken for an infinite loop.
 */
const BATCH_EVENTS = 200;
/** Built-in code has no time limit in larger clusters, where a single event can take seconds. */
const WATCHED_NODES_MAX = 10_000;

/** Whether an error from `advance` reports an infinite loop. */
export function isHang(error: unknown): boolean {
  return error instanceof HangError || (error instanceof UserCodeError && error.isTimeout);
}

/**
 * Processes about `maxEvents` events and returns true if the run is complete.
 * @throws InputError if a plug-in throws, hangs, or is asynchronous or nondeterministic.
 * The message names the event that the plug-in was handling.
 */
export function advance(
  application: Application,
  maxEvents = Infinity,
  limitMs = LIMIT_MS,
): Promise<boolean> {
  return advanceWithin(application, { maxEvents, limitMs });
}

/** Like `advance`, but processes all events before `endTick`. */
export async function advanceTo(application: Application, endTick: number): Promise<void> {
  await advanceWithin(application, { maxEvents: Infinity, limitMs: LIMIT_MS, endTick });
}

/**
 * Calls `slice` until it returns true, with the guards of a run.
 * @throws HangError if one call exceeds the time limit
 */
export async function repeat(slice: () => boolean): Promise<void> {
  try {
    do await flushSignals();
    while (!withLeakGuard(() => runSlicesWithTimeLimit(() => slice() || undefined)));
  } catch (error) {
    throw error instanceof TimeLimitError ? new HangError(error.message) : error;
  }
}

interface Limits {
  readonly maxEvents: number;
  readonly limitMs: number;
  readonly endTick?: number;
}

async function advanceWithin(
  application: Application,
  { maxEvents, limitMs, endTick }: Limits,
): Promise<boolean> {
  const { userCode, apps } = application;
  if (userCode === undefined && !watchesBuiltInCode(application))
    return application.advance(maxEvents, endTick);
  runLimits.isHeapFull = isHeapFull;
  const handled = application.trackHandlers();
  let left = maxEvents;
  const piece = () => {
    const isDone = application.advance(Math.min(left, BATCH_EVENTS), endTick);
    left -= BATCH_EVENTS;
    return isDone || left <= 0 ? isDone : undefined;
  };
  // Apply the time limit inside `withLeakGuard`. A timeout skips `finally` blocks, so with the
  // opposite nesting the guard could not restore the globals that it patches.
  const work = () => withLeakGuard(() => runSlicesWithTimeLimit(piece, limitMs));
  for (;;) {
    await flushSignals();
    try {
      const isDone = userCode === undefined ? work() : forbidPromises(handled, work);
      if (userCode !== undefined) printWarnings(userCode.origin, application.takeWarnings());
      if (isDone !== undefined) return isDone;
    } catch (error) {
      const refusal =
        error instanceof TimeLimitError && apps?.timeoutError(`${error.message} of CPU time`);
      if (refusal) throw refusal;
      const where = error instanceof PromiseCreatedError ? error.where : handled.description;
      if (userCode === undefined)
        throw error instanceof TimeLimitError
          ? new HangError(`${error.message}, in ${where}`)
          : error;
      if (error instanceof HangError)
        throw new UserCodeError(userCode.origin, error.message, undefined, true);
      const thrown = error instanceof ReactorError ? error.cause : undefined;
      const problem = `${describePluginError(error)}, in ${where}`;
      throw new UserCodeError(userCode.origin, problem, thrown, error instanceof TimeLimitError);
    }
  }
}

/**
 * Whether built-in code runs with a time limit. The limit needs a thread, so it is skipped for the
 * course's short scenarios and when a test runs the CLI from source.
 */
function watchesBuiltInCode({ scenario }: Application): boolean {
  return IS_BUNDLE && scenario.rubric === undefined && scenario.cluster.nodes <= WATCHED_NODES_MAX;
}

/** Thrown after code that must be synchronous has created a promise. */
class PromiseCreatedError extends Error {
  constructor(readonly where: string) {
    super(`plug-in code must be synchronous, but it created a promise; ${ASYNC_ADVICE}`);
  }
}

/**
 * Calls `work` and checks that it is synchronous, using a V8 promise hook, which is the only way to
 * detect `await`.
 * @throws PromiseCreatedError if `work` created a promise
 */
function forbidPromises<T>(handled: LastHandled, work: () => T): T {
  let where: string | undefined;
  const created: Promise<unknown>[] = [];
  const stop = promiseHooks.onInit((promise) => {
    where ??= handled.description;
    created.push(promise);
  }) as () => void;
  try {
    const result = work();
    if (where !== undefined) throw new PromiseCreatedError(where);
    return result;
  } finally {
    stop();
    // The run has failed. An unhandled rejection would end the process with a second error.
    for (const promise of created) promise.catch(() => undefined);
  }
}

/** Describes a plug-in's error in one line. Rethrows ringsim's own internal errors. */
function describePluginError(error: unknown): string {
  if (error instanceof TimeLimitError || error instanceof PromiseCreatedError) return error.message;
  if (!(error instanceof ReactorError)) throw error;
  return formatThrown(error.cause);
}
