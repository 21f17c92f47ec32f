/** `AbortController` and its event classes. The native ones use real timers and report to the real process. */

import { ticks } from '../jobs';
import { watchPromise } from '../language/stuck-promises';
import { timerFunctions } from '../timers';

type Listener = ((event: Event) => void) | { handleEvent(event: Event): void };

export class DOMException extends Error {
  constructor(
    message?: string,
    override readonly name = 'Error',
  ) {
    super(message);
  }
}

export class Event {
  target: EventTarget | null = null;

  constructor(readonly type: string) {}
}

export class CustomEvent extends Event {
  readonly detail: unknown;

  constructor(type: string, init?: { detail?: unknown }) {
    super(type);
    this.detail = init?.detail ?? null;
  }
}

export class MessageEvent extends Event {
  constructor(type: string, init?: object) {
    super(type);
    Object.assign(this, { data: null, origin: '', lastEventId: '', source: null, ports: [] }, init);
  }
}

export class EventTarget {
  #listeners: readonly { type: string; listener: Listener; once: boolean }[] = [];

  addEventListener(
    type: string,
    listener: Listener,
    options?: { once?: boolean; signal?: AbortSignal },
  ): void {
    if (options?.signal?.aborted === true) return;
    if (this.#listeners.some((each) => each.type === type && each.listener === listener)) return;
    this.#listeners = [...this.#listeners, { type, listener, once: options?.once === true }];
    options?.signal?.addEventListener('abort', () => {
      this.removeEventListener(type, listener);
    });
  }

  removeEventListener(type: string, listener: Listener): void {
    this.#listeners = this.#listeners.filter(
      (each) => each.type !== type || each.listener !== listener,
    );
  }

  dispatchEvent(event: Event): boolean {
    event.target = this;
    for (const entry of this.#listeners) {
      const { type, listener, once } = entry;
      if (type !== event.type || !this.#listeners.includes(entry)) continue;
      if (once) this.removeEventListener(type, listener);
      try {
        if (typeof listener === 'function') listener.call(this, event);
        else listener.handleEvent(event);
      } catch (error) {
        ticks.add(() => {
          throw error;
        });
      }
    }
    return true;
  }
}

export class AbortSignal extends EventTarget {
  aborted = false;
  reason: unknown;
  onabort: ((event: Event) => void) | null = null;

  constructor() {
    super();
    this.addEventListener('abort', (event) => this.onabort?.(event));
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
    timerFunctions.setTimeout(expire, delayMs).unref();
    return signal;
  }

  static any(sources: Iterable<AbortSignal>): AbortSignal {
    const signal = new AbortSignal();
    for (const source of sources) {
      if (source.aborted) return abort(signal, source.reason);
      source.addEventListener('abort', () => abort(signal, source.reason), { signal });
    }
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
  Object.assign(signal, { aborted: true, reason }).dispatchEvent(new Event('abort'));
  return signal;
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
      const abortError = () =>
        Object.assign(new Error('The operation was aborted', { cause: signal?.reason }), {
          name: 'AbortError',
          code: 'ABORT_ERR',
        });
      if (signal?.aborted === true) throw abortError();
      const settleWith = (settle: (value: unknown) => void) => (value: unknown) => {
        signal?.removeEventListener('abort', onAbort);
        release();
        settle(value);
      };
      const onAbort = () => {
        settleWith(reject)(abortError());
      };
      const release = start(settleWith(resolve), settleWith(reject));
      signal?.addEventListener('abort', onAbort);
    }),
  );
}
