/** The module `events`: the package of that name, and the helpers that Node.js added later. */

import { EventEmitter } from 'events';
import { abortable, type AbortSignal, type EventTarget } from './abort';
import { nextTick } from '../jobs';

function once(
  source: EventEmitter | EventTarget,
  name: string,
  options?: { signal?: AbortSignal },
): Promise<unknown> {
  return abortable(options?.signal, (resolve, reject) => {
    const listener = (...args: unknown[]) => {
      resolve(args);
    };
    if ('on' in source) {
      source.on(name, listener);
      if (name !== 'error') source.on('error', reject);
      return () => source.off(name, listener).off('error', reject);
    }
    source.addEventListener(name, listener);
    return () => {
      source.removeEventListener(name, listener);
    };
  });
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
    ...{ once, errorMonitor, captureRejectionSymbol, captureRejections: false },
    setMaxListeners: () => undefined,
  },
);
