/** The module `async_hooks`, without the hooks. */

import { active, bindContext, newScope, runInScope } from '../context';

type AnyFunction = (...args: unknown[]) => unknown;

export class AsyncResource {
  readonly #scope = newScope();

  static bind(callback: AnyFunction, _type?: string, self?: unknown): AnyFunction {
    return new AsyncResource().bind(callback, self);
  }

  bind(callback: AnyFunction, self?: unknown): AnyFunction {
    const target = self === undefined ? callback : callback.bind(self);
    const bound = bindContext(target, this.#scope);
    return Object.defineProperty(bound, 'length', { value: callback.length });
  }

  runInAsyncScope(callback: AnyFunction, self?: unknown, ...args: unknown[]): unknown {
    return runInScope(this.#scope, () => callback.apply(self, args));
  }

  emitDestroy(): this {
    return this;
  }
}

export class AsyncLocalStorage {
  readonly #key = { isEnabled: false };
  readonly #defaultValue: unknown;
  #name: string;

  constructor({ defaultValue, name = '' }: { defaultValue?: unknown; name?: string } = {}) {
    this.#defaultValue = defaultValue;
    this.#name = name;
  }

  get name(): string {
    return this.#name;
  }

  /** Programs for Node.js 20 can add such a field. */
  set name(name: string) {
    this.#name = name;
  }

  static bind(callback: AnyFunction): AnyFunction {
    return AsyncResource.bind(callback);
  }

  static snapshot(): unknown {
    return bindContext((callback: AnyFunction, ...args: unknown[]) => callback(...args));
  }

  getStore(): unknown {
    return this.#key.isEnabled ? this.#stored() : this.#defaultValue;
  }

  run(store: unknown, callback: AnyFunction, ...args: unknown[]): unknown {
    if (Object.is(store, this.getStore())) return callback(...args);
    const outer = this.#stored();
    this.#key.isEnabled = true;
    this.#set(store);
    try {
      return callback(...args);
    } finally {
      this.#set(outer);
    }
  }

  /** In Node.js 20, this only hides the store, and a `run` in the callback reveals it again. */
  exit(callback: AnyFunction, ...args: unknown[]): unknown {
    if (this.#defaultValue !== undefined) return this.run(undefined, callback, ...args);
    const { isEnabled } = this.#key;
    this.disable();
    try {
      return callback(...args);
    } finally {
      this.#key.isEnabled ||= isEnabled;
    }
  }

  enterWith(store: unknown): void {
    this.#key.isEnabled = true;
    this.#set(store);
  }

  disable(): void {
    this.#key.isEnabled = false;
  }

  #stored(): unknown {
    const { context } = active.scope;
    return context?.has(this.#key) ? context.get(this.#key) : this.#defaultValue;
  }

  #set(store: unknown): void {
    const stores = new Map(active.scope.context).set(this.#key, store);
    if (Object.is(store, this.#defaultValue)) stores.delete(this.#key);
    active.scope.context = stores;
  }
}
