/**
 * Advances a simulation and detects infinite loops in handlers. If it runs plug-ins, also detects
 * asynchronous code and nondeterminism.
 */

import { promiseHooks } from 'node:v8';
import type { Application } from '../../application/application';
import type { LastHandled } from '../../application/last-handled';
import { locateHang } from '../../application/run-limits';
import { IS_BUNDLE } from '../../common/bundle';
import { ASYNC_ADVICE } from '../../host/host';
import { HangError } from '../../simulation/hang-error';
import { ReactorError } from '../../simulation/execution-context';
import { isGuarded } from '../../simulation/leak-guard';
import { noteProgress, TimeLimitError } from '../../simulation/time-limit';
import { formatThrown, UserCodeError } from './user-code-error';
import { handleSignals, takeTurn } from './turns';

/** A turn can end only between two batches. */
const BATCH_EVENTS = 200;
/** Built-in code has no time limit in larger clusters, where a single event can take seconds. */
const WATCHED_NODES_MAX = 10_000;

/** Reports warnings about the plug-in in the module `origin`. */
export type Warn = (origin: string, warnings: readonly Error[]) => void;

/** Whether an error from `guardedAdvance` reports an infinite loop. */
export function isHang(error: unknown): boolean {
  return error instanceof HangError || (error instanceof UserCodeError && error.isTimeout);
}

/**
 * Processes about `maxEvents` events, and returns true if all events before `endTick` are done.
 * @throws InputError if a plug-in throws, hangs, or is asynchronous or nondeterministic.
 * The message names the event that the plug-in was handling.
 */
export async function guardedAdvance(
  application: Application,
  maxEvents: number,
  endTick: number,
  warn: Warn,
): Promise<boolean> {
  const { userCode } = application;
  if (userCode === undefined && !watchesBuiltInCode(application))
    return application.advance(maxEvents, endTick);
  const handled = application.trackHandlers();
  const { log } = application.kernel;
  const end = log.count + maxEvents;
  let isDone = false;
  const turn = () =>
    takeTurn(() => {
      noteProgress();
      isDone = application.advance(Math.min(end - log.count, BATCH_EVENTS), endTick);
      return isDone || log.count >= end;
    });
  for (let isOver = false; !isOver;) {
    await handleSignals();
    try {
      isOver = userCode === undefined ? turn() : forbidPromises(handled, turn);
      if (userCode !== undefined) warn(userCode.origin, application.takeWarnings());
    } catch (error) {
      throw withCulprit(error, application);
    }
  }
  return isDone;
}

/** Returns an error that names the plug-in or the program, and its handler. */
function withCulprit(thrown: unknown, application: Application): unknown {
  const { userCode } = application;
  const error = thrown instanceof TimeLimitError ? locateHang(thrown, application) : thrown;
  if (userCode === undefined) return error;
  const { origin } = userCode;
  if (error instanceof HangError) return new UserCodeError(origin, error.message, undefined, true);
  if (error instanceof PromiseCreatedError)
    return new UserCodeError(origin, `${error.message}, in ${error.where}`, undefined);
  if (!(error instanceof ReactorError)) return error;
  const where = application.trackHandlers().description;
  return new UserCodeError(origin, `${formatThrown(error.cause)}, in ${where}`, error.cause);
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
    // Node.js itself may use promises, for example to start the thread of the time limit.
    if (!isGuarded()) return;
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
