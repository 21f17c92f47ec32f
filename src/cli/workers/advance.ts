/**
 * Advances a simulation. With a custom membership protocol, it also detects infinite loops,
 * asynchronous code and nondeterminism.
 */

import { basename } from 'node:path';
import { promiseHooks } from 'node:v8';
import type { Application } from '../../experiment/application';
import type { LastHandled } from '../../experiment/last-handled';
import { InputError } from '../../common/input-error';
import { LeakError, withLeakGuard } from '../../simulation/leak-guard';
import { ProgramError } from '../../simulation/execution-context';
import { LIMIT_MS, runSlicesWithTimeLimit, flushSignals, TimeLimitError } from './time-limit';

/**
 * Number of events per batch when a custom protocol runs. Each batch must finish within the time
 * limit.
 */
const WATCHED_EVENTS = 2000;

/**
 * Processes about `maxEvents` events and returns true if the run is complete.
 * @throws InputError if a custom protocol throws, hangs, or is asynchronous or nondeterministic.
 * The message names the event that the protocol was handling.
 */
export async function advance(
  application: Application,
  maxEvents = Infinity,
  limitMs = LIMIT_MS,
): Promise<boolean> {
  const { userProtocol } = application;
  if (userProtocol === undefined) return application.advance(maxEvents);
  const { origin, handled } = userProtocol;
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
      throw new InputError(origin, `${describeProtocolError(error)}, in ${where}`);
    }
  }
}

/** Thrown after code that must be synchronous has created a promise. */
class PromiseCreatedError extends Error {
  constructor(readonly where: string) {
    super(
      'protocol code must be synchronous, but it created a promise; remove async, await and .then()',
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

/** Describes a protocol's error in one line. Rethrows ringsim's own internal errors. */
function describeProtocolError(error: unknown): string {
  if (error instanceof TimeLimitError || error instanceof PromiseCreatedError) return error.message;
  if (!(error instanceof ProgramError)) throw error;
  return formatThrown(error.cause);
}

/**
 * Formats a thrown value with its source location: `TypeError: x is not a function (mine.js:12:5)`.
 */
export function formatThrown(thrown: unknown): string {
  if (!(thrown instanceof Error)) return `threw ${String(thrown)}`;
  const { name, message, stack = '' } = thrown;
  // These messages are complete without an error name or a location.
  const saysAll = thrown instanceof LeakError || thrown instanceof TimeLimitError;
  const inWords = saysAll ? message : `${name}: ${message}${findSourceLocation(stack)}`;
  return inWords.replace(/#load\d+(?=:\d)/, '');
}

/** Returns the first stack frame that is in neither ringsim nor Node.js. */
function findSourceLocation(stack: string): string {
  const [first = '', ...lines] = stack.split('\n');
  // A syntax error has its location on the first line of the stack.
  const top = /^(?:file:\/\/)?(\/.+|[A-Z]:\\.+):\d+$/.exec(first);
  if (top !== null) return ` (${basename(first)})`;
  const theirs = lines.filter((line) => !line.includes(__filename) && !line.includes('node:'));
  const [, place] = theirs.map((line) => /([^\s(]+:\d+:\d+)\)?$/.exec(line)).find(Boolean) ?? [];
  return place === undefined ? '' : ` (${basename(place)})`;
}
