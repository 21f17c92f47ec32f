/** The module `async_hooks`, without the hooks. */

import { active, bindContext, runInContext } from '../context';

type AnyFunction = (...args: unknown[]) => unknown;

export class AsyncResource {
  readonly #context = active.context;

  static bind(callback: AnyFunction, _type?: string, self?: unknown): AnyFunction {
    return new AsyncResource().bind(callback, self);
  }

  bind(callback: AnyFunction, self?: unknown): AnyFunction {
    const target = self === undefined ? callback : callback.bind(self);
    const bound = runInContext(this.#context, () => bindContext(target));
    return Object.defineProperty(bound, 'length', { value: callback.length });
  }

  runInAsyncScope(callback: AnyFunction, self?: unknown, ...args: unknown[]): unknown {
    return runInContext(this.#context, () => callback.apply(self, args));
  }

  emitDestroy(): this {
    return this;
  }
}

export class AsyncLocalStorage {
  readonly #defaultValue: unknown;
  readonly #name: string;

  constructor({ defaultValue, name = '' }: { defaultValue?: unknown; name?: unknown } = {}) {
    this.#defaultValue = defaultValue;
    this.#name = String(name);
  }

  get name(): string {
    return this.#name;
  }

  static bind(callback: AnyFunction): AnyFunction {
    return AsyncResource.bind(callback);
  }

  static snapshot(): unknown {
    return bindContext((callback: AnyFunction, ...args: unknown[]) => callback(...args));
  }

  getStore(): unknown {
    return active.context?.has(this) ? active.context.get(this) : this.#defaultValue;
  }

  run(store: unknown, callback: AnyFunction, ...args: unknown[]): unknown {
    const outer = this.getStore();
    if (Object.is(store, outer)) return callback(...args);
    // What the callback enters into another storage outlasts the call.
    this.enterWith(store);
    try {
      return callback(...args);
    } finally {
      this.enterWith(outer);
    }
  }

  exit(callback: AnyFunction, ...args: unknown[]): unknown {
    return this.run(undefined, callback, ...args);
  }

  enterWith(store: unknown): void {
    active.context = new Map(active.context).set(this, store);
  }

  withScope(store: unknown): object {
    let outer = [this.getStore()];
    const dispose = () => {
      for (const each of outer) this.enterWith(each);
      outer = [];
    };
    this.enterWith(store);
    return { dispose, [Symbol.dispose]: dispose };
  }

  disable(): void {
    active.context?.delete(this);
  }
}
