/** The stores of `AsyncLocalStorage`. Jobs and timers inherit them from the code that creates them. */

export type Context = ReadonlyMap<object, unknown> | undefined;

export const active = { context: undefined as Context };

export function runInContext<T>(context: Context, work: () => T): T {
  const outer = active.context;
  active.context = context;
  try {
    return work();
  } finally {
    active.context = outer;
  }
}

/** Returns a function that runs `callback` in a context, by default the present one. */
export function bindContext<A extends unknown[], T>(
  callback: (...args: A) => T,
  { context } = active,
): (...args: A) => T {
  return function (this: unknown, ...args) {
    return runInContext(context, () => callback.apply(this, args));
  };
}
