/** Timers and immediates, on the monotonic clock of the process's machine. */

import { host } from './current-realm';
import { callHost, execution, refuse } from './execution';
import { requireCallback } from './jobs';
import { type Scheduled, TimerHeap } from './timer-heap';

type Callback = (...args: unknown[]) => void;

/** Node.js replaces a longer delay with 1 ms. */
const DELAY_MAX_MS = 0x7fffffff;

/** Stops a program whose timers multiply, before they fill the memory. */
const TIMERS_MAX = 500_000;

const heap = new TimerHeap<Timeout>();
/** The active timers by ID, and those of them that keep the process alive. */
const active = new Map<number, Scheduled<Timeout>>();
const referenced = new Set<Timeout>();
let lastId = 0;
/** Counts the immediates of the current turn, to notice a program that polls with them. */
let immediates = 0;
const IMMEDIATES_PER_TURN = 100;

export function monotonicMs(): number {
  return callHost(() => host.monotonicMs());
}

class Timeout {
  readonly #id = ++lastId;
  readonly #site = execution.site;
  #hasRef = true;
  #isCleared = false;
  dueMs = 0;

  constructor(
    private readonly callback: Callback,
    private readonly args: unknown[],
    private readonly delayMs: number,
    private readonly repeats: boolean,
  ) {
    requireCallback(callback);
    this.#schedule();
  }

  ref(): this {
    this.#hasRef = true;
    if (active.has(this.#id)) referenced.add(this);
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    referenced.delete(this);
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  refresh(): this {
    this.#unschedule();
    if (!this.#isCleared) this.#schedule();
    return this;
  }

  close(): this {
    this.#isCleared = true;
    this.#unschedule();
    return this;
  }

  [Symbol.toPrimitive](): number {
    return this.#id;
  }

  fire(): void {
    this.#unschedule();
    execution.site = this.#site;
    try {
      this.callback(...this.args);
    } finally {
      // As in Node.js, the next period follows the timers that the callback has started.
      if (this.repeats) this.refresh();
    }
  }

  #schedule(): void {
    this.dueMs = monotonicMs() + this.delayMs;
    if (active.size === TIMERS_MAX)
      refuse(`more than ${TIMERS_MAX} active timers; clear those that are no longer needed`);
    active.set(this.#id, heap.add(this, this.dueMs));
    if (this.#hasRef) referenced.add(this);
  }

  #unschedule(): void {
    const entry = active.get(this.#id);
    if (entry !== undefined) heap.remove(entry);
    active.delete(this.#id);
    referenced.delete(this);
  }
}

export type { Timeout };

function delayOf(delay: unknown): number {
  const ms = Number(delay);
  return ms >= 1 && ms <= DELAY_MAX_MS ? Math.trunc(ms) : 1;
}

function clear(timer: unknown): void {
  if (timer instanceof Timeout) timer.close();
  else if (timer) active.get(Number(timer))?.timer.close();
}

export const timerFunctions = {
  setTimeout: (callback: Callback, delay?: unknown, ...args: unknown[]) =>
    new Timeout(callback, args, delayOf(delay), false),
  setInterval: (callback: Callback, delay?: unknown, ...args: unknown[]) =>
    new Timeout(callback, args, delayOf(delay), true),
  // Time must pass for a program that polls with setImmediate, as it does under Node.js.
  setImmediate: (callback: Callback, ...args: unknown[]) =>
    new Timeout(callback, args, immediates++ < IMMEDIATES_PER_TURN ? 0 : 1, false),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};

export function nextTimer(): Timeout | undefined {
  return heap.entries[0]?.timer;
}

export function hasReferencedTimer(): boolean {
  return referenced.size > 0;
}

export function resetImmediates(): void {
  immediates = 0;
}
