/** The module `events`: the package of that name, and the helpers that Node.js added later. */

import { EventEmitter } from 'events';
import { abortable, abortError, type AbortSignal, type EventTarget, listenersOf } from './abort';
import { nextTick, queueMicrotask } from '../jobs';

type Source = EventEmitter | EventTarget;
type Listener = (...args: unknown[]) => void;

/** Returns a function that removes the listeners. */
function listen(source: Source, listeners: [name: string, Listener][]): () => void {
  const callAll = (method: string, ofTarget: 'addEventListener' | 'removeEventListener') => {
    for (const [name, listener] of listeners) {
      if ('on' in source) source[method as 'on'](name, listener);
      else source[ofTarget](name, listener);
    }
  };
  callAll('on', 'addEventListener');
  return callAll.bind(undefined, 'removeListener', 'removeEventListener');
}

/** Only an emitter's `error` event is special. */
const onError = (source: Source, name: string, listener: Listener): [string, Listener][] =>
  name !== 'error' && 'on' in source ? [['error', listener]] : [];

function once(source: Source, name: string, options?: { signal?: AbortSignal }): Promise<unknown> {
  return abortable(options?.signal, (resolve, reject) => {
    const listener: Listener = (...args) => {
      resolve(args);
    };
    return listen(source, [[name, listener], ...onError(source, name, reject)]);
  });
}

interface OnOptions {
  readonly signal?: AbortSignal;
  readonly close?: readonly string[];
  readonly highWaterMark?: number;
  readonly lowWaterMark?: number;
}

export function on(source: Source, name: string, options: OnOptions = {}) {
  const { signal, close = [], highWaterMark = Infinity, lowWaterMark = 1 } = options;
  if (signal?.aborted) throw abortError(signal);
  const flow = source as unknown as Record<'pause' | 'resume', () => void>;
  const unread: unknown[][] = [];
  const readers: ((result: Promise<IteratorResult<unknown[]>>) => void)[] = [];
  /** Set at the end. It holds the error, if there is one, until that is read. */
  let errors: Error[] | undefined;
  let isPaused = false;
  const next = (): Promise<IteratorResult<unknown[]>> => {
    const value = unread.shift();
    if (isPaused && unread.length < lowWaterMark) {
      isPaused = false;
      flow.resume();
    }
    if (value) return Promise.resolve({ value, done: false });
    if (errors === undefined) return new Promise((resolve) => readers.push(resolve));
    return errors.length > 0
      ? Promise.reject(errors.pop()!)
      : Promise.resolve({ value, done: true });
  };
  const add: Listener = (...args) => {
    unread.push(args);
    readers.shift()?.(next());
    if (isPaused || unread.length <= highWaterMark) return;
    isPaused = true;
    flow.pause();
  };
  const fail: Listener = (...given) => {
    errors ??= given as Error[];
    for (const remove of removers) remove?.();
    for (const reader of readers.splice(0)) reader(next());
  };
  const end = () => {
    fail();
    return Promise.resolve({ value: undefined, done: true });
  };
  const endings = close.map((each): [string, Listener] => [each, () => void end()]);
  const abort = () => {
    fail(abortError(signal));
  };
  const removers = [
    listen(source, [[name, add], ...onError(source, name, fail), ...endings]),
    signal && listen(signal, [['abort', abort]]),
  ];
  const iterator = { next, return: end, [Symbol.asyncIterator]: () => iterator };
  return iterator;
}

function addAbortListener(signal: AbortSignal, listener: Listener): object {
  if (signal.aborted) queueMicrotask(listener);
  return { [Symbol.dispose]: listen(signal, [['abort', listener]]) };
}

const errorMonitor = Symbol('events.errorMonitor');
const captureRejectionSymbol = Symbol.for('nodejs.rejection');
const capturing = new WeakSet<object>();
const Base = EventEmitter;
const emit = Reflect.get(Base.prototype, 'emit');

/** Not a class, because older code calls it without `new`. */
function Emitter(this: EventEmitter, options?: { captureRejections?: boolean }): void {
  Reflect.apply(Base, this, []);
  if (options?.captureRejections === true || events.captureRejections) capturing.add(this);
}

function reportRejection(emitter: EventEmitter, error: unknown, event: unknown[]): void {
  const handler: unknown = Reflect.get(emitter, captureRejectionSymbol);
  if (typeof handler === 'function') handler.call(emitter, error, ...event);
  else emitter.emit('error', error);
}

Emitter.prototype = Object.assign(Base.prototype, {
  emit(this: EventEmitter, name: string, ...args: unknown[]): boolean {
    if (name === 'error') emit.call(this, errorMonitor, ...args);
    if (name === 'error' || !capturing.has(this)) return emit.call(this, name, ...args);
    const listeners = this.rawListeners(name);
    for (const listener of listeners) {
      const result = listener.apply(this, args) as Partial<PromiseLike<unknown>> | undefined;
      void result?.then?.(undefined, (error: unknown) => {
        nextTick(reportRejection.bind(undefined, this, error, [name, ...args]));
      });
    }
    return listeners.length > 0;
  },
});
Object.defineProperty(Base.prototype, 'constructor', { value: Emitter });
Object.defineProperty(Emitter, 'name', { value: 'EventEmitter' });
// Streams find their base class here.
Object.assign(Base, { EventEmitter: Emitter });

export const events = Object.assign(
  Object.defineProperties(Emitter, {
    defaultMaxListeners: {
      ...Object.getOwnPropertyDescriptor(Base, 'defaultMaxListeners'),
      configurable: true,
    },
  }),
  Base as object,
  {
    ...{ on, once, addAbortListener },
    ...{ errorMonitor, captureRejectionSymbol, captureRejections: false },
    kMaxEventTargetListeners: Symbol('events.maxEventTargetListeners'),
    getEventListeners: (source: Source, name: string) =>
      'on' in source ? source.listeners(name) : listenersOf(source, name),
    // The limit only causes warnings, so an `EventTarget` has none.
    getMaxListeners: (source: Source) => ('on' in source ? source.getMaxListeners() : 0),
    setMaxListeners(limit: number, ...sources: Source[]): void {
      for (const source of sources) if ('on' in source) source.setMaxListeners(limit);
    },
  },
);
