/** `AbortController` and its event classes. The native ones use real timers and report to the real process. */

import { integerOf } from '../node-errors';
import { ticks } from '../jobs';
import { watchPromise } from '../language/stuck-promises';
import { defineFields, setFields } from '../read-only-fields';
import { timerFunctions } from '../timers';

type Listener = ((event: Event) => void) | { handleEvent(event: Event): void };

const DOM_CODES: Record<string, number> = {
  InvalidCharacterError: 5,
  NotSupportedError: 9,
  InvalidStateError: 11,
  SyntaxError: 12,
  InvalidAccessError: 15,
  NetworkError: 19,
  AbortError: 20,
  TimeoutError: 23,
  DataCloneError: 25,
};

export class DOMException extends Error {
  override readonly name: string;

  constructor(message?: string, options: string | { name?: string; cause?: unknown } = {}) {
    super(message, Object(options) as object);
    this.name = typeof options === 'string' ? options : (options.name ?? 'Error');
  }

  get code(): number {
    return DOM_CODES[this.name] ?? 0;
  }
}

type EventInit = Partial<Record<'bubbles' | 'cancelable' | 'composed', boolean>>;

const stoppedEvents = new WeakSet<Event>();
/** The events that a passive listener is handling. */
const passiveEvents = new WeakSet<Event>();

export class Event {
  target: EventTarget | null = null;
  currentTarget: EventTarget | null = null;
  defaultPrevented = false;
  readonly bubbles: boolean;
  readonly cancelable: boolean;
  readonly composed: boolean;

  constructor(
    readonly type: string,
    init?: EventInit | null,
  ) {
    const { bubbles = false, cancelable = false, composed = false } = init ?? {};
    this.bubbles = bubbles;
    this.cancelable = cancelable;
    this.composed = composed;
  }

  preventDefault(): void {
    if (!passiveEvents.has(this)) this.defaultPrevented = this.cancelable;
  }

  stopImmediatePropagation(): void {
    stoppedEvents.add(this);
  }
}

export class CustomEvent extends Event {
  readonly detail: unknown;

  constructor(type: string, init?: EventInit & { detail?: unknown }) {
    super(type, init);
    this.detail = init?.detail ?? null;
  }
}

export class MessageEvent extends Event {
  constructor(type: string, init?: object) {
    super(type, init);
    Object.assign(this, { data: null, origin: '', lastEventId: '', source: null, ports: [] }, init);
  }
}

export class CloseEvent extends Event {
  constructor(type: string, init?: object) {
    super(type, init);
    Object.assign(this, { wasClean: false, code: 0, reason: '' }, init);
  }
}

export class ErrorEvent extends Event {
  constructor(type: string, init?: object) {
    super(type, init);
    Object.assign(this, { message: '', filename: '', lineno: 0, colno: 0, error: undefined }, init);
  }
}

type ListenerOptions =
  boolean | { once?: boolean; capture?: boolean; passive?: boolean; signal?: AbortSignal };

const optionsOf = (given?: ListenerOptions) =>
  typeof given === 'boolean' ? { capture: given } : (given ?? {});

export let listenersOf: (target: EventTarget, type: string) => Listener[];

export class EventTarget {
  #listeners: readonly ({ type: string; listener: Listener } & Record<
    'once' | 'capture' | 'passive',
    boolean
  >)[] = [];

  static {
    listenersOf = (target, type) =>
      target.#listeners
        .flatMap((each) => (each.type === type ? each.listener : []))
        .filter((each) => each !== callOnAbort || Reflect.get(target, 'onabort') !== null);
  }

  addEventListener(type: string, listener: Listener, given?: ListenerOptions): void {
    const { once = false, capture = false, passive = false, signal } = optionsOf(given);
    if (signal?.aborted === true || this.#find(type, listener, capture)) return;
    this.#listeners = [...this.#listeners, { type, listener, once, capture, passive }];
    signal?.addEventListener('abort', () => {
      this.removeEventListener(type, listener, capture);
    });
  }

  removeEventListener(type: string, listener: Listener, options?: ListenerOptions): void {
    const entry = this.#find(type, listener, optionsOf(options).capture ?? false);
    this.#listeners = this.#listeners.filter((each) => each !== entry);
  }

  #find(type: string, listener: Listener, capture: boolean): object | undefined {
    return this.#listeners.find(
      (each) => each.type === type && each.listener === listener && each.capture === capture,
    );
  }

  dispatchEvent(event: Event): boolean {
    event.target = event.currentTarget = this;
    for (const entry of this.#listeners) {
      const { type, listener, once, capture } = entry;
      if (type !== event.type || !this.#listeners.includes(entry)) continue;
      if (stoppedEvents.has(event)) break;
      if (once) this.removeEventListener(type, listener, capture);
      if (entry.passive) passiveEvents.add(event);
      try {
        if (typeof listener === 'function') listener.call(this, event);
        else listener.handleEvent(event);
      } catch (error) {
        ticks.add(() => {
          throw error;
        });
      }
      passiveEvents.delete(event);
    }
    event.currentTarget = null;
    return !event.defaultPrevented;
  }
}

function callOnAbort(this: AbortSignal, event: Event): void {
  this.onabort?.(event);
}

/** A result of `AbortSignal.any` depends directly on the signals that are not such results. */
const rootsOf = new WeakMap<AbortSignal, AbortSignal[]>();
const dependents = new WeakMap<AbortSignal, AbortSignal[]>();

export class AbortSignal extends EventTarget {
  declare readonly aborted: boolean;
  declare readonly reason: unknown;
  onabort: ((event: Event) => void) | null = null;

  static {
    defineFields(this.prototype, ['aborted', 'reason']);
  }

  constructor() {
    super();
    setFields<AbortSignal>(this, { aborted: false });
    this.addEventListener('abort', callOnAbort);
  }

  throwIfAborted(): void {
    if (this.aborted) throw this.reason;
  }

  static abort(reason?: unknown): AbortSignal {
    return abort(new AbortSignal(), reason);
  }

  static timeout(delayMs: number): AbortSignal {
    const signal = new AbortSignal();
    const message = 'The operation was aborted due to timeout';
    const expire = () => abort(signal, new DOMException(message, 'TimeoutError'));
    timerFunctions.setTimeout(expire, integerOf(delayMs, 'delay', 0xffff_ffff)).unref();
    return signal;
  }

  static any(sources: Iterable<AbortSignal>): AbortSignal {
    const signal = new AbortSignal();
    const all = [...sources];
    const aborted = all.find((source) => source.aborted);
    if (aborted) return abort(signal, aborted.reason);
    const roots = new Set(all.flatMap((source) => rootsOf.get(source) ?? source));
    rootsOf.set(signal, [...roots]);
    for (const root of roots) dependents.getOrInsert(root, []).push(signal);
    return signal;
  }
}

export class AbortController {
  readonly signal = new AbortSignal();

  abort(reason?: unknown): void {
    abort(this.signal, reason);
  }
}

function abort(
  signal: AbortSignal,
  reason: unknown = new DOMException('This operation was aborted', 'AbortError'),
): AbortSignal {
  if (signal.aborted) return signal;
  const all = [signal, ...(dependents.get(signal) ?? [])].filter(({ aborted }) => !aborted);
  // All are aborted before the first listener runs.
  for (const each of all) setFields(each, { aborted: true, reason });
  for (const each of all) each.dispatchEvent(new Event('abort'));
  return signal;
}

export function abortError(signal?: AbortSignal): Error {
  const error = new Error('The operation was aborted', signal && { cause: signal.reason });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}

/**
 * Returns a promise that an optional signal can reject, as in the promise APIs of Node.js.
 * @param start starts the work, and returns a function that releases its resources
 */
export function abortable(
  signal: AbortSignal | undefined,
  start: (resolve: (value: unknown) => void, reject: (error: unknown) => void) => () => unknown,
): Promise<unknown> {
  return new Promise(
    watchPromise((resolve, reject) => {
      if (signal?.aborted === true) throw abortError(signal);
      const settleWith = (settle: (value: unknown) => void) => (value: unknown) => {
        signal?.removeEventListener('abort', onAbort);
        release();
        settle(value);
      };
      const onAbort = () => {
        settleWith(reject)(abortError(signal));
      };
      const release = start(settleWith(resolve), settleWith(reject));
      signal?.addEventListener('abort', onAbort);
    }),
  );
}
