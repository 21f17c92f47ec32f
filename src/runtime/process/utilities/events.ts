/** The module `events`: `EventEmitter`, with the helpers for emitters and event targets. */

import type { EventEmitter as Emitter } from 'events';
import { abortable, abortError, AbortSignal, type EventTarget, listenersOf } from './abort';
import { EventEmitter, requireLimit, requireListener } from './event-emitter';
import { queueMicrotask } from '../jobs';
import { integerOf, invalidType, outOfRange } from '../node-errors';

type Source = Emitter | EventTarget;
type Listener = (...args: unknown[]) => void;

/**
 * Returns whether the source is an emitter, which has the given method. Throws unless it is one or
 * an event target.
 */
function isEmitter(source: unknown, method: keyof Emitter): source is Emitter {
  const methods = Object(source) as Record<string, unknown>;
  if (typeof methods[method as string] === 'function') return true;
  if (typeof methods['addEventListener'] === 'function') return false;
  throw invalidType('emitter', 'EventEmitter or EventTarget');
}

function requireSignal(signal: unknown): void {
  if (!('aborted' in Object(signal))) throw invalidType('signal', 'AbortSignal');
}

function requireOptions(options: unknown): void {
  if (typeof options !== 'object' || options === null) throw invalidType('options', 'object');
  const { signal } = options as OnOptions;
  if (signal !== undefined) requireSignal(signal);
}

/** Returns a function that removes the listeners. */
function listen(source: Source, listeners: [name: string, Listener][]): () => void {
  const callAll = (method: string, ofTarget: 'addEventListener' | 'removeEventListener') => {
    for (const [name, listener] of listeners) {
      if (isEmitter(source, 'on')) source[method as 'on'](name, listener);
      else source[ofTarget](name, listener);
    }
  };
  callAll('on', 'addEventListener');
  return callAll.bind(undefined, 'removeListener', 'removeEventListener');
}

/** Only an emitter's `error` event is special. */
const onError = (source: Source, name: string, listener: Listener): [string, Listener][] =>
  name !== 'error' && isEmitter(source, 'on') ? [['error', listener]] : [];

function once(
  source: Source,
  name: string,
  options: { signal?: AbortSignal } = {},
): Promise<unknown> {
  return abortable((Object(options) as typeof options).signal, (resolve, reject) => {
    requireOptions(options);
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
  /** The spellings of earlier releases of Node.js. */
  readonly highWatermark?: number;
  readonly lowWatermark?: number;
}

function waterMarkOf(given: number, name: string): number {
  if (integerOf(given, name) === 0) throw outOfRange(name);
  return given;
}

export function on(source: Source, name: string, options: OnOptions = {}) {
  requireOptions(options);
  const { signal, close = [], highWatermark = Number.MAX_SAFE_INTEGER, lowWatermark = 1 } = options;
  if (signal?.aborted) throw abortError(signal);
  const highWaterMark = waterMarkOf(options.highWaterMark ?? highWatermark, 'highWaterMark');
  const lowWaterMark = waterMarkOf(options.lowWaterMark ?? lowWatermark, 'lowWaterMark');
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
    isPaused = false;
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
  // As in Node.js, `throw` returns no promise, so the type of an async iterator cannot have it.
  Object.assign(iterator, {
    throw(error: unknown) {
      if (!(error instanceof Error)) throw invalidType('error', 'Error');
      fail(error);
    },
  });
  return iterator;
}

function addAbortListener(signal: AbortSignal, listener: Listener): object {
  requireSignal(signal);
  requireListener(listener);
  if (signal.aborted) queueMicrotask(listener);
  else signal.addEventListener('abort', listener, { once: true });
  return {
    [Symbol.dispose]() {
      signal.removeEventListener('abort', listener);
    },
  };
}

/** The limits of event targets, which cause no warnings here. */
const limits = new WeakMap<EventTarget, number>();

export const events = Object.assign(EventEmitter, {
  on,
  once,
  addAbortListener,
  kMaxEventTargetListeners: Symbol('events.maxEventTargetListeners'),
  getEventListeners: (source: Source, name: string) =>
    isEmitter(source, 'listeners') ? source.listeners(name) : listenersOf(source, name),
  listenerCount: (source: Source, name: string) =>
    isEmitter(source, 'listenerCount')
      ? source.listenerCount(name)
      : listenersOf(source, name).length,
  getMaxListeners(source: Source): number {
    if (isEmitter(source, 'getMaxListeners')) return source.getMaxListeners();
    const byDefault = source instanceof AbortSignal ? 0 : EventEmitter.defaultMaxListeners;
    return limits.get(source) ?? byDefault;
  },
  setMaxListeners(limit = EventEmitter.defaultMaxListeners, ...sources: Source[]): void {
    requireLimit(limit, 'setMaxListeners');
    if (sources.length === 0) EventEmitter.defaultMaxListeners = limit;
    for (const source of sources) {
      if (isEmitter(source, 'setMaxListeners')) source.setMaxListeners(limit);
      else limits.set(source, limit);
    }
  },
});
