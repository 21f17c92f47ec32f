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
    const bound = bindContext(target, { context: this.#context });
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
  /** A new key makes all earlier stores unreachable. */
  #key = {};

  static bind(callback: AnyFunction): AnyFunction {
    return AsyncResource.bind(callback);
  }

  static snapshot(): unknown {
    return bindContext((callback: AnyFunction, ...args: unknown[]) => callback(...args));
  }

  getStore(): unknown {
    return active.context?.get(this.#key);
  }

  run(store: unknown, callback: AnyFunction, ...args: unknown[]): unknown {
    return runInContext(new Map(active.context).set(this.#key, store), () => callback(...args));
  }

  exit(callback: AnyFunction, ...args: unknown[]): unknown {
    return this.run(undefined, callback, ...args);
  }

  enterWith(store: unknown): void {
    active.context = new Map(active.context).set(this.#key, store);
  }

  disable(): void {
    this.#key = {};
  }
}
