/**
 * The stores of `AsyncLocalStorage`. Jobs and timers inherit them from the code that creates them.
 *
 * Promises always carry stores, whereas Node.js 20 tracks them only while a storage is in use. The
 * events of a `zlib` stream see the stores of the code that wrote to it, not of the code that
 * created it.
 */

export type Context = ReadonlyMap<{ readonly isEnabled: boolean }, unknown> | undefined;

/**
 * A source of callbacks, such as a timer or a socket. As in Node.js 20, `enterWith` changes the
 * stores of the active scope, so the later callbacks of the same source see the change.
 */
export interface Scope {
  context: Context;
}

export const active = {
  scope: { context: undefined } as Scope,

  /** The stores that a new scope inherits. */
  get context(): Context {
    const { context } = this.scope;
    if (context === undefined) return undefined;
    for (const key of context.keys())
      if (!key.isEnabled) return new Map([...context].filter(([each]) => each.isEnabled));
    return context;
  },
};

export const newScope = (): Scope => ({ context: active.context });

export function leaveScope(): void {
  active.scope = { context: undefined };
}

export function runInScope<T>(scope: Scope, work: () => T): T {
  const outer = active.scope;
  active.scope = scope;
  try {
    return work();
  } finally {
    active.scope = outer;
  }
}

export const runInContext = <T>(context: Context, work: () => T): T =>
  runInScope({ context }, work);

/** Returns a function whose calls all run in one scope, by default a new one. */
export function bindContext<A extends unknown[], T>(
  callback: (...args: A) => T,
  scope = newScope(),
): (...args: A) => T {
  return function (this: unknown, ...args) {
    return runInScope(scope, () => callback.apply(this, args));
  };
}
