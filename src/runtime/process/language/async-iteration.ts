/**
 * Async generators and `for await`, with the job order of Node.js. The helpers of esbuild skip the
 * rest of a `finally` block after an `await`, and take a different number of jobs.
 */

import { isObject } from '../execution';
import { pendingAssertions, VirtualPromise } from './promise';
import { unsupportedApi } from '../unsupported';

type Method = 'next' | 'return' | 'throw';
type Result = IteratorResult<unknown, unknown>;
type Source = Partial<Record<Method, (value?: unknown) => unknown>>;
type Body = Generator<unknown, unknown>;

function resultOf(result: unknown): Result {
  if (isObject(result)) return result as Result;
  throw new TypeError(`Iterator result ${String(result)} is not an object`);
}

function asyncIteratorOf(value: unknown): Source {
  const iterable = value as Record<symbol, (() => Source) | undefined>;
  const source = iterable[Symbol.asyncIterator]?.();
  if (source !== undefined) return source;
  const iterator = iterable[Symbol.iterator]?.();
  if (iterator === undefined) throw new TypeError(`${typeof value} is not async iterable`);
  const adapt =
    (method: Method) =>
    (...sent: [unknown?]) =>
      new VirtualPromise((resolve, reject) => {
        if (iterator[method]) {
          const { done, value } = resultOf(iterator[method](...sent));
          const fail = (error: unknown) => {
            try {
              if (!done && method !== 'return') iterator.return?.();
            } catch {
              // The rejection takes precedence.
            }
            reject(error);
          };
          VirtualPromise.resolve(value).then((value: unknown) => {
            resolve({ value, done });
          }, fail);
        } else if (method === 'throw') {
          if (iterator.return) resultOf(iterator.return());
          throw new TypeError("The iterator does not provide a 'throw' method.");
        } else resolve({ value: sent[0], done: true });
      });
  return { next: adapt('next'), return: adapt('return'), throw: adapt('throw') };
}

/** The state of one `for await`, which the compiler turns into a `for of` for each item. */
export class AsyncLoop {
  iterator: Source | undefined;
  isDone = false;
  mustClose = false;
  readonly #errors: unknown[] = [];

  next(iterable: unknown): unknown {
    this.isDone = true;
    return (this.iterator ??= asyncIteratorOf(iterable)).next!();
  }

  *take(result: Result): Generator {
    if (resultOf(result).done) return;
    this.mustClose = Boolean(this.iterator!.return);
    yield result.value;
    // A body that leaves the loop does not resume this generator.
    this.isDone = this.mustClose = false;
  }

  close = (): unknown => this.iterator!.return!();
  closed = resultOf;
  fail = (error: unknown): unknown => this.#errors.push(error);

  /** An error of the body takes precedence over an error of `close`. */
  rethrow(): void {
    if (this.#errors.length > 0) throw this.#errors[0];
  }
}

/** A lowered body yields this for `await` and `yield*`, and a plain value for `yield`. */
class Suspension {
  constructor(
    readonly value: unknown,
    readonly delegate?: Source,
  ) {}
}

class AsyncIterator {
  [Symbol.asyncIterator](): this {
    return this;
  }

  async [Symbol.asyncDispose](this: Source): Promise<void> {
    await this.return?.();
  }
}

class AsyncGenerator extends AsyncIterator {
  /** The first request is in progress. */
  readonly #requests: ({ method: Method; value: unknown } & Resolvers)[] = [];
  readonly #body: Body;
  #delegate: Source | undefined;

  constructor(body: Body) {
    super();
    this.#body = body;
  }

  next(value: unknown): VirtualPromise {
    return this.#request('next', value);
  }

  return(value: unknown): VirtualPromise {
    return this.#request('return', value);
  }

  throw(error: unknown): VirtualPromise {
    return this.#request('throw', error);
  }

  #request(method: Method, value: unknown): VirtualPromise {
    const request = { method, value, ...VirtualPromise.withResolvers() };
    if (this.#requests.push(request) === 1) this.#start();
    return request.promise;
  }

  #start(): void {
    const { method, value } = this.#requests[0]!;
    if (method !== 'return') this.#send(method, value);
    else {
      const close = this.#send.bind(this, method);
      // Unlike the standard, V8 resumes the iterator of a `yield*` with the reason of a rejection.
      const fail = this.#send.bind(this, this.#delegate ? 'next' : 'throw');
      VirtualPromise.resolve(value).then(close, fail);
    }
  }

  #finish(how: 'resolve' | 'reject', outcome: unknown): void {
    this.#requests.shift()![how](outcome);
    if (this.#requests.length > 0) this.#start();
  }

  #yield(value: unknown): void {
    this.#finish('resolve', { value, done: false });
  }

  /** Passes a request to the iterator of the current `yield*`, or else to the body. */
  #send(method: Method, sent: unknown): void {
    const delegate = this.#delegate;
    if (delegate?.[method]) {
      this.#await(
        () => delegate[method]!(sent),
        (result) => {
          const { done, value } = resultOf(result);
          if (done) this.#resume(method === 'return' ? method : 'next', value);
          else this.#yield(value);
        },
      );
    } else if (delegate === undefined) this.#resume(method, sent);
    else if (method === 'return') this.#await(() => sent, this.#resume.bind(this, method));
    else {
      const error = new TypeError(`The iterator does not provide a '${method}' method`);
      if (!delegate.return) this.#resume('throw', error);
      else this.#await(() => delegate.return!(), this.#resume.bind(this, 'throw', error));
    }
  }

  #resume(method: Method, sent: unknown): void {
    this.#delegate = undefined;
    try {
      const { done, value } = this.#body[method](sent);
      if (done) this.#finish('resolve', { value, done });
      else if (!(value instanceof Suspension)) this.#await(() => value, this.#yield.bind(this));
      else if ((this.#delegate = value.delegate)) this.#send('next', undefined);
      else this.#await(() => value.value, this.#resume.bind(this, 'next'));
    } catch (error) {
      this.#finish('reject', error);
    }
  }

  /** Any error, including a rejection, is thrown into the body. */
  #await(operand: () => unknown, proceed: (value: unknown) => void): void {
    const fail = this.#resume.bind(this, 'throw');
    try {
      VirtualPromise.resolve(operand()).then(proceed, fail).catch(fail);
    } catch (error) {
      fail(error);
    }
  }
}

type Resolvers = ReturnType<typeof VirtualPromise.withResolvers>;

Object.defineProperty(AsyncGenerator.prototype, Symbol.toStringTag, { value: 'AsyncGenerator' });

/** A body is a new function in every call, and V8 would create a prototype for each. */
const BODY_PROTOTYPE = Object.getPrototypeOf(new AsyncLoop().take({ value: 0 })) as Body;
// eslint-disable-next-line @typescript-eslint/unbound-method -- each body has another hidden class
const { next: resume, throw: raise } = BODY_PROTOTYPE;

let nextAssertion: number | undefined;

/** Wraps the operand of an `await`, so `runAsync` is the next code to run. */
export function beforeAssertion(site: number, operand: unknown): unknown {
  nextAssertion = site;
  return operand;
}

function runAsync(self: unknown, args: [] | null, start: () => Body): VirtualPromise {
  return new VirtualPromise((resolve, reject) => {
    start.prototype = BODY_PROTOTYPE;
    const body = start.apply(self, args ?? []);
    const step = (method: typeof raise, sent?: unknown) => {
      try {
        pendingAssertions.delete(body);
        const { done, value } = method.call(body, sent);
        if (nextAssertion !== undefined) pendingAssertions.set(body, nextAssertion);
        nextAssertion = undefined;
        if (done) resolve(value);
        else VirtualPromise.resolve(value).then(step.bind(null, resume), step.bind(null, raise));
      } catch (error) {
        reject(error);
      }
    };
    step(resume);
  });
}

/** These take the place of the helpers with the same names in esbuild's output. */
export const asyncHelpers = {
  __async: runAsync,
  __await: Suspension,
  __asyncGenerator: (self: unknown, args: [] | null, body: () => Body): object =>
    new AsyncGenerator(body.apply(self, args ?? [])),
  __yieldStar: (iterable: unknown): unknown => iterable,
};

/** Wraps the operand of `yield*` in an async generator. */
export function* delegate(iterable: unknown): Generator<unknown, unknown, unknown> {
  return yield new Suspension(undefined, asyncIteratorOf(iterable));
}

function functionPrototype(name: string, more?: object): object {
  const constructor = unsupportedApi(name) as { prototype: object };
  Object.defineProperty(constructor, 'name', { value: name });
  return (constructor.prototype = Object.create(Object.getPrototypeOf(Object) as object, {
    // eslint-disable-next-line @typescript-eslint/no-base-to-string -- a descriptor, not a function
    constructor: { value: constructor, writable: true },
    [Symbol.toStringTag]: { value: name },
    ...more,
  }) as object);
}

const ASYNC_FUNCTION = functionPrototype('AsyncFunction');
const ASYNC_GENERATOR_FUNCTION = functionPrototype('AsyncGeneratorFunction', {
  prototype: { value: AsyncGenerator.prototype },
});

export function tagAsync(target: object, isGenerator: boolean, key?: string): object {
  const tagged: unknown =
    key === undefined ? target : Object.getOwnPropertyDescriptor(target, key)?.value;
  if (typeof tagged === 'function')
    Object.setPrototypeOf(tagged, isGenerator ? ASYNC_GENERATOR_FUNCTION : ASYNC_FUNCTION);
  return target;
}
