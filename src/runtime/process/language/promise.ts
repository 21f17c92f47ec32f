/**
 * The process's `Promise`, with the job order of ECMAScript. Published implementations do not fit:
 * they order jobs differently or use real timers to find unhandled rejections, and none can carry
 * the source position from `then` to its callback.
 */

import { active, type Context, type Scope } from '../context';
import { realm } from '../current-realm';
import { execution, HEAVY_STEPS, isObject, originOf, refuse, spend } from '../execution';
import { microtasks } from '../jobs';
import { watchPromise } from './stuck-promises';

type Settle = (value?: unknown) => void;
type Executor = (resolve: Settle, reject: Settle) => void;
type Handler = (value: unknown) => unknown;

interface Reaction {
  readonly run: () => void;
  readonly site: number;
  readonly context: Context;
}

/** Rejected promises that have no handler yet, with the reason and its origin. */
export const unhandledRejections = new Map<object, { reason: unknown; site: number } & Scope>();

/** Rejections that the program has been told of, each with what to do if it gets a handler. */
export const reportedRejections = new WeakMap<object, () => void>();

/** For each waiting async function or callback that has an assertion ahead, the site of that assertion. */
export const pendingAssertions = new Map<unknown, number>();
let marked: { readonly callback: unknown; readonly site: number } | undefined;

/** Wraps the first argument of a method named `then`, which need not be that of a promise. */
export function withAssertion(site: number, callback: unknown): unknown {
  marked = { callback, site };
  return callback;
}

function onHandled(promise: object): void {
  if (unhandledRejections.delete(promise)) return;
  reportedRejections.get(promise)?.();
  reportedRejections.delete(promise);
}

/** Creates a promise without resolving functions, which `then` does not need. */
const INTERNAL: Executor = () => undefined;

export let isPending: (value: unknown) => boolean;

export class VirtualPromise {
  #state: 'pending' | 'fulfilled' | 'rejected' = 'pending';
  #value: unknown;
  #reactions: Reaction[] | undefined;
  readonly #site = execution.site;

  static {
    isPending = (value) => isObject(value) && #state in value && value.#state === 'pending';
  }

  constructor(executor: Executor) {
    spend(HEAVY_STEPS);
    if (typeof executor !== 'function') throw new TypeError('Promise resolver is not a function');
    if (executor !== INTERNAL) this.#execute(executor);
  }

  then(onFulfilled?: unknown, onRejected?: unknown): VirtualPromise {
    const Species = (this.constructor as typeof VirtualPromise)[Symbol.species];
    const derived =
      Species === VirtualPromise ? undefined : VirtualPromise.withResolvers.call(Species);
    const next = derived?.promise ?? new VirtualPromise(INTERNAL);
    const site = marked?.callback === onFulfilled ? marked?.site : undefined;
    if (site !== undefined) pendingAssertions.set(next, site);
    const run = () => {
      if (site !== undefined) pendingAssertions.delete(next);
      let isRejected = this.#state === 'rejected';
      let value = this.#value;
      const handler = isRejected ? onRejected : onFulfilled;
      if (typeof handler === 'function') {
        try {
          value = (handler as Handler)(value);
          isRejected = false;
        } catch (error) {
          value = error;
          isRejected = true;
        }
      }
      if (derived !== undefined) (isRejected ? derived.reject : derived.resolve)(value);
      else if (isRejected) next.#settle('rejected', value);
      else next.#resolve(value);
    };
    if (this.#state === 'pending')
      (this.#reactions ??= []).push({ run, site: execution.site, context: active.context });
    else microtasks.add(run);
    if (this.#state === 'rejected') onHandled(this);
    return next;
  }

  catch(onRejected?: unknown): VirtualPromise {
    return this.then(undefined, onRejected);
  }

  finally(onFinally?: unknown): VirtualPromise {
    if (typeof onFinally !== 'function') return this.then();
    const finish = () => VirtualPromise.resolve((onFinally as () => unknown)());
    return this.then(
      (value: unknown) => finish().then(() => value),
      (reason: unknown) =>
        finish().then(() => {
          throw reason;
        }),
    );
  }

  #execute(executor: Executor): void {
    let isResolved = false;
    const reject: Settle = (reason) => {
      if (isResolved) return;
      isResolved = true;
      this.#settle('rejected', reason);
    };
    try {
      executor((value) => {
        if (isResolved) return;
        isResolved = true;
        this.#resolve(value);
      }, reject);
    } catch (error) {
      reject(error);
    }
  }

  #resolve(value: unknown): void {
    let then: unknown;
    try {
      if (value === this) throw new TypeError('Chaining cycle detected for promise');
      if (isObject(value)) then = (value as { then?: unknown }).then;
    } catch (error) {
      this.#settle('rejected', error);
      return;
    }
    if (typeof then !== 'function') {
      this.#settle('fulfilled', value);
      return;
    }
    if (value instanceof realm.NativePromise) {
      refuse(
        'a native promise never settles in simulated time; do not create async functions from strings',
      );
    }
    const follow = () => {
      this.#execute((then as Executor).bind(value));
    };
    microtasks.add(follow);
  }

  #settle(state: 'fulfilled' | 'rejected', value: unknown): void {
    this.#state = state;
    this.#value = value;
    if (state === 'rejected') {
      // A client rejects a command while it reads its socket, but the command's origin matters.
      const site = originOf(value, this.#site);
      if (this.#reactions === undefined)
        unhandledRejections.set(this, { reason: value, site, context: active.context });
    }
    for (const each of this.#reactions ?? []) microtasks.add(each.run, each.site, each);
    this.#reactions = undefined;
  }

  static get [Symbol.species](): typeof VirtualPromise {
    return this;
  }

  static withResolvers(): { promise: VirtualPromise; resolve: Settle; reject: Settle } {
    let resolve!: Settle, reject!: Settle;
    const promise = new this(
      watchPromise((first, second) => {
        resolve = first;
        reject = second;
      }),
    );
    return { promise, resolve, reject };
  }

  static resolve(value?: unknown): VirtualPromise {
    if (value instanceof VirtualPromise && value.constructor === this) return value;
    return this.try(() => value);
  }

  static reject(reason?: unknown): VirtualPromise {
    return this.try(() => {
      throw reason;
    });
  }

  static try(work: (...args: unknown[]) => unknown, ...args: unknown[]): VirtualPromise {
    return new this((resolve) => {
      resolve(work(...args));
    });
  }

  static race(values: Iterable<unknown>): VirtualPromise {
    return new this((resolve, reject) => {
      for (const value of values) this.resolve(value).then(resolve, reject);
    });
  }

  static all(values: Iterable<unknown>): VirtualPromise {
    return new this((resolve, reject) => {
      collect(values, resolve, (value, keep) => this.resolve(value).then(keep, reject));
    });
  }

  static allSettled(values: Iterable<unknown>): VirtualPromise {
    return new this((resolve) => {
      collect(values, resolve, (each, keep) =>
        this.resolve(each).then(
          (value: unknown) => {
            keep({ status: 'fulfilled', value });
          },
          (reason: unknown) => {
            keep({ status: 'rejected', reason });
          },
        ),
      );
    });
  }

  static any(values: Iterable<unknown>): VirtualPromise {
    return new this((resolve, reject) => {
      const fail = (errors: unknown[]) => {
        reject(new AggregateError(errors, 'All promises were rejected'));
      };
      collect(values, fail, (value, keep) => this.resolve(value).then(resolve, keep));
    });
  }
}

Object.defineProperty(VirtualPromise, 'name', { value: 'Promise' });
Object.defineProperty(VirtualPromise.prototype, Symbol.toStringTag, {
  value: 'Promise',
  configurable: true,
});

/** Calls `done` with one result for each value, once `watch` has kept all of them. */
function collect(
  values: Iterable<unknown>,
  done: (results: unknown[]) => void,
  watch: (value: unknown, keep: Settle) => unknown,
): void {
  const results: unknown[] = [];
  let remaining = 1;
  for (const value of values) {
    const index = results.push(undefined) - 1;
    remaining++;
    watch(value, (result) => {
      results[index] = result;
      if (--remaining === 0) done(results);
    });
  }
  if (--remaining === 0) done(results);
}
