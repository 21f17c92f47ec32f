/**
 * The stores of `AsyncLocalStorage`. Jobs and timers inherit them from the code that creates them.
 *
 * The events of a `zlib` stream see the stores of the code that wrote to it, not of the code that
 * created it.
 */

/** Setting a store makes a new context. Only `disable` changes one, for all who have inherited it. */
export type Context = Map<object, unknown> | undefined;

/** Something that keeps a context for a later callback, such as a job. */
export interface Scope {
  context: Context;
}

export const active: Scope = { context: undefined };

export function runInContext<T>(context: Context, work: () => T): T {
  const outer = active.context;
  active.context = context;
  try {
    return work();
  } finally {
    active.context = outer;
  }
}

/** Returns a function whose calls all start in the active context. */
export function bindContext<A extends unknown[], T>(
  callback: (...args: A) => T,
): (...args: A) => T {
  const { context } = active;
  return function (this: unknown, ...args) {
    return runInContext(context, () => callback.apply(this, args));
  };
}
