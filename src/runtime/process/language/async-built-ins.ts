/**
 * The built-ins whose versions in the engine return native promises. They can take a different
 * number of microtasks than in Node.js.
 */

import { isObject } from '../execution';

type Mapper = (item: unknown, index: number) => unknown;
type Items = Partial<AsyncIterable<unknown> & Iterable<unknown> & ArrayLike<unknown>>;

export async function fromAsync(
  this: unknown,
  items: Items,
  map?: Mapper,
  self?: unknown,
): Promise<unknown[]> {
  if (map !== undefined) requireFunction(map);
  const isIterable = Boolean(items[Symbol.asyncIterator] ?? items[Symbol.iterator]);
  const source = isIterable ? (items as AsyncIterable<unknown>) : Array.from(items as unknown[]);
  // `from` creates an instance of the receiver, which may be a subclass.
  const result = Reflect.apply(Array.from, this, [[]]) as unknown[];
  let length = 0;
  for await (const item of source) {
    result[length] = map ? await map.call(self, item, length) : item;
    length++;
  }
  return Object.assign(result, { length });
}

type Disposer = () => unknown;

export class AsyncDisposableStack {
  /** Undefined once the stack is disposed. */
  #disposers: Disposer[] | undefined = [];

  get disposed(): boolean {
    return this.#disposers === undefined;
  }

  use(resource: unknown): unknown {
    const disposers = this.#pending();
    if (resource === undefined || resource === null) return resource;
    if (!isObject(resource)) throw new TypeError('An object is expected with `using` declarations');
    const { [Symbol.asyncDispose]: asynchronous, [Symbol.dispose]: synchronous } =
      resource as Partial<Record<symbol, Disposer>>;
    const dispose = requireFunction(asynchronous ?? synchronous).bind(resource);
    disposers.push(asynchronous ? dispose : () => void dispose());
    return resource;
  }

  adopt(value: unknown, dispose: (value: unknown) => unknown): unknown {
    this.#pending().push(requireFunction(dispose).bind(undefined, value));
    return value;
  }

  defer(dispose: Disposer): void {
    this.#pending().push(requireFunction(dispose));
  }

  move(): AsyncDisposableStack {
    const moved = new AsyncDisposableStack();
    moved.#disposers = this.#pending();
    this.#disposers = undefined;
    return moved;
  }

  async disposeAsync(): Promise<void> {
    const disposers = this.#disposers ?? [];
    this.#disposers = undefined;
    const errors: unknown[] = [];
    for (const dispose of disposers.reverse()) {
      try {
        await dispose();
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0)
      throw errors.reduce(
        (earlier, error) =>
          new SuppressedError(error, earlier, 'An error was suppressed during disposal'),
      );
  }

  #pending(): Disposer[] {
    if (this.#disposers) return this.#disposers;
    throw new ReferenceError('The AsyncDisposableStack is already disposed');
  }
}

Object.defineProperty(AsyncDisposableStack, 'name', { value: 'AsyncDisposableStack' });
Object.defineProperties(AsyncDisposableStack.prototype, {
  [Symbol.asyncDispose]: Object.getOwnPropertyDescriptors(AsyncDisposableStack.prototype)
    .disposeAsync,
  [Symbol.toStringTag]: { value: 'AsyncDisposableStack', configurable: true },
});

function requireFunction<T>(value: T | undefined): T {
  if (typeof value === 'function') return value;
  throw new TypeError(`${typeof value} is not a function`);
}
