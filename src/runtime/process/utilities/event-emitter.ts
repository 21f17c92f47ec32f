/**
 * `EventEmitter`: that of the package `events`, with what Node.js added later. It changes the
 * package's prototype, because streams and the runtime's own emitters inherit from that.
 */

import { EventEmitter as Packaged } from 'events';
import { processEvents } from '../event-loop';
import { nextTick } from '../jobs';
import { failure, invalidType, outOfRange } from '../node-errors';
import { inspect } from './util';

type Base = Packaged;
type Name = string | symbol;
type Listener = (...args: unknown[]) => unknown;
type Method = (this: Base, ...args: unknown[]) => unknown;

/** The private fields of an emitter, which the package shares with Node.js. */
interface Fields {
  readonly _events?: Record<Name, { readonly warned?: true } | undefined>;
  readonly _maxListeners?: number;
}

/** The import is a live binding, which the code below replaces. */
const Base = Packaged;
const errorMonitor = Symbol('events.errorMonitor');
const captureRejectionSymbol = Symbol.for('nodejs.rejection');
const capturing = new WeakSet<object>();
const original = { ...(Base.prototype as object) } as Record<keyof Base, Method>;

export function requireLimit(limit: unknown, name: string): void {
  if (typeof limit !== 'number') throw invalidType(name, 'number');
  if (!(limit >= 0)) throw outOfRange(name);
}

export function requireListener(listener: unknown): void {
  if (typeof listener !== 'function') throw invalidType('listener', 'function');
}

/** Not a class, because older code calls it without `new`. */
function Emitter(this: Base, options?: { captureRejections?: unknown }): void {
  Reflect.apply(Base, this, []);
  const given = options?.captureRejections;
  if (given && given !== true) throw invalidType('options.captureRejections', 'boolean');
  if (given || EventEmitter.captureRejections) capturing.add(this);
}

function reportRejection(emitter: Base, error: unknown, event: unknown[]): void {
  const handler: unknown = Reflect.get(emitter, captureRejectionSymbol);
  if (typeof handler === 'function') {
    handler.call(emitter, error, ...event);
    return;
  }
  // A listener of `error` that rejects must not be called again.
  capturing.delete(emitter);
  try {
    emitter.emit('error', error);
  } finally {
    capturing.add(emitter);
  }
}

const entryOf = (emitter: Base, name: Name) => (emitter as Fields)._events?.[name];

/** The package only prints its warning of too many listeners. */
function reportLeak(emitter: Base, type: Name): void {
  if (processEvents.listenerCount('warning') === 0) return;
  const count = emitter.listenerCount(type);
  const message = `Possible EventEmitter memory leak detected. ${count} ${String(type)} listeners added to [${emitter.constructor.name}]. MaxListeners is ${emitter.getMaxListeners()}. Use emitter.setMaxListeners() to increase limit`;
  const fields = { name: 'MaxListenersExceededWarning', emitter, type, count };
  nextTick(() => processEvents.emit('warning', Object.assign(new Error(message), fields)));
}

/** Wraps a method that takes an event's name and a listener. */
function checked(method: 'addListener' | 'prependListener' | 'removeListener'): Method {
  function wrapper(this: Base, name: Name, listener: Listener): Base {
    requireListener(listener);
    const hasWarned = entryOf(this, name)?.warned;
    original[method].call(this, name, listener);
    if (!hasWarned && entryOf(this, name)?.warned) reportLeak(this, name);
    return this;
  }
  return Object.defineProperty(wrapper, 'name', { value: method }) as Method;
}

const addListener = checked('addListener');
const removeListener = checked('removeListener');

Emitter.prototype = Object.assign(Base.prototype, {
  addListener,
  on: addListener,
  removeListener,
  off: removeListener,
  prependListener: checked('prependListener'),
  once(this: Base, name: Name, listener: Listener) {
    requireListener(listener);
    return original.once.call(this, name, listener);
  },
  prependOnceListener(this: Base, name: Name, listener: Listener) {
    requireListener(listener);
    return original.prependOnceListener.call(this, name, listener);
  },
  removeAllListeners(this: Base, ...names: Name[]) {
    // The package does not announce that it removes the listeners of a symbol.
    if (names.length === 0 && entryOf(this, 'removeListener'))
      for (const name of this.eventNames())
        if (name !== 'removeListener') this.removeAllListeners(name);
    return original.removeAllListeners.apply(this, names);
  },
  listenerCount(this: Base, name: Name, listener?: Listener | null) {
    if (!listener) return original.listenerCount.call(this, name);
    const isSame = (each: object) => [each, Reflect.get(each, 'listener')].includes(listener);
    return this.rawListeners(name).filter(isSame).length;
  },
  setMaxListeners(this: Base, limit: number) {
    requireLimit(limit, 'setMaxListeners');
    return original.setMaxListeners.call(this, limit);
  },
  getMaxListeners(this: Base) {
    return (this as Fields)._maxListeners ?? EventEmitter.defaultMaxListeners;
  },
  emit(this: Base, name: Name, ...args: unknown[]): boolean {
    if (name === 'error') {
      if (entryOf(this, errorMonitor)) this.emit(errorMonitor, ...args);
      const [context] = args;
      if (!entryOf(this, name) && !(context instanceof Error)) {
        const message = `Unhandled error. (${inspect(context)})`;
        throw Object.assign(failure('ERR_UNHANDLED_ERROR', message), { context });
      }
    }
    if (!capturing.has(this) || !entryOf(this, name))
      return original.emit.call(this, name, ...args) as boolean;
    for (const listener of this.rawListeners(name)) {
      const result = Reflect.apply(listener as () => unknown, this, args as []) as
        Partial<PromiseLike<unknown>> | undefined;
      void result?.then?.(undefined, (error: unknown) => {
        nextTick(reportRejection.bind(undefined, this, error, [name, ...args]));
      });
    }
    return true;
  },
});
Object.defineProperty(Base.prototype, 'constructor', { value: Emitter });
Object.defineProperty(Emitter, 'name', { value: 'EventEmitter' });
// Streams find their base class here.
Object.assign(Base, { EventEmitter: Emitter });

Object.defineProperty(Emitter, 'defaultMaxListeners', {
  get: () => Base.defaultMaxListeners,
  set: (limit: number) => {
    requireLimit(limit, 'defaultMaxListeners');
    Base.defaultMaxListeners = limit;
  },
  enumerable: true,
  configurable: true,
});

export const EventEmitter = Object.assign(Emitter, Base as { defaultMaxListeners: number }, {
  errorMonitor,
  captureRejectionSymbol,
  captureRejections: false,
});
