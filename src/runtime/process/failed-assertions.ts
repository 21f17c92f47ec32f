/** Tells the simulator of a client's failed assertions, which a `catch` could otherwise hide. */

import { active, type Context, runInContext } from './context';
import { host } from './current-realm';
import { callHost, isObject, siteWithCallers } from './execution';

/** Marks the context of code whose assertions may fail. */
const EXPECTING = {};
const MESSAGE_MAX = 300;

/** The store of `EXPECTING`. */
interface Expectation {
  hasEnded: boolean;
}

/** The function that withdraws the report of each error. */
const reported = new WeakMap<object, () => void>();

/** The program's message for an `AssertionError`, to which the error's own may add the values. */
export const givenMessages = new WeakMap<object, string>();

/** Runs code whose assertions may fail, even in the callbacks and promises that it creates. */
export function expectingFailures<T>(work: () => T): T {
  if (host.onAssertionFailed === undefined || expectationIn(active.context)?.hasEnded === false)
    return work();
  const expectation: Expectation = { hasEnded: false };
  const end = () => (expectation.hasEnded = true);
  let result: T | undefined;
  try {
    result = runInContext(new Map(active.context).set(EXPECTING, expectation), work);
    return result instanceof Promise ? (result.finally(end) as T) : result;
  } finally {
    if (!(result instanceof Promise)) end();
  }
}

function expectationIn(context: Context): Expectation | undefined {
  return context?.get(EXPECTING) as Expectation | undefined;
}

/**
 * Returns the context for an event of a socket, which may outlive the `expectingFailures` that opened
 * it. Promises and timers stay excused, because the rest of a failed attempt may still be running.
 */
export function listenerContext(opened: Context): Context {
  if (expectationIn(opened)?.hasEnded !== true) return opened;
  const context = new Map(opened);
  context.delete(EXPECTING);
  return context;
}

/** Like `bindContext`, for the listener of a socket. */
export function bindListener<A extends unknown[]>(listener: (...args: A) => void) {
  const { context } = active;
  return (...args: A): void => {
    runInContext(listenerContext(context), () => {
      listener(...args);
    });
  };
}

/** Excuses an error and its causes. A promise can fail before the assertion that expects it begins. */
export function excuse(error: unknown): void {
  const seen = new Set([error]);
  for (const each of seen) {
    if (!isObject(each)) continue;
    const withdraw = reported.get(each);
    if (withdraw !== undefined) callHost(withdraw);
    reported.delete(each);
    const { cause, errors } = each as Partial<AggregateError>;
    for (const inner of [cause, errors].flat()) seen.add(inner);
  }
}

/**
 * Evaluates an assertion, which fails if it throws or returns a promise that is rejected.
 * @param counts selects the errors that are failures; by default, all are
 */
export function asserting<T>(evaluate: () => T, counts?: (error: unknown) => boolean): T {
  const { onAssertionFailed } = host;
  if (onAssertionFailed === undefined || active.context?.has(EXPECTING)) return evaluate();
  const site = siteWithCallers();
  const fail = (error: unknown): never => {
    // An assertion such as `doesNotThrow` may pass on the error of another.
    if (reported.has(error as object) || counts?.(error) === false) throw error;
    const text =
      givenMessages.get(error as object) ?? String(Reflect.get(Object(error), 'message') ?? error);
    const message = text.replace(/\s+/g, ' ').trim().slice(0, MESSAGE_MAX);
    const withdraw = callHost(() => onAssertionFailed(message, site));
    if (isObject(error)) reported.set(error, withdraw);
    throw error;
  };
  try {
    const result = evaluate();
    return result instanceof Promise ? (result.catch(fail) as T) : result;
  } catch (error) {
    return fail(error);
  }
}
