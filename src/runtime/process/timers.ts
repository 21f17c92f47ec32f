/** Timers and immediates, on the monotonic clock of the process's machine. */

import { active } from './context';
import { host, realm } from './current-realm';
import { callHost, execution, stopRunaway } from './execution';
import { requireCallback } from './jobs';
import { TimerHeap } from './timer-heap';

type Callback = (...args: unknown[]) => void;

/** Node.js replaces a longer delay with 1 ms. */
const DELAY_MAX_MS = 0x7fffffff;

/** Stops a program whose timers multiply, before they fill the memory. */
const TIMERS_MAX = 500_000;

/** The timers of a process, or of one boot of a plug-in. */
export interface TimerQueue {
  /** The active timers by ID, and those of them that keep a process alive. */
  readonly active: Map<number, Timeout>;
  readonly referenced: Set<Timeout>;
  lastId: number;
  /** Returns a function that removes the timer. */
  add(timer: Timeout, delayMs: number): () => void;
}

const heap = new TimerHeap<Timeout>();

export const timers: { queue: TimerQueue } = {
  queue: {
    active: new Map(),
    referenced: new Set(),
    lastId: 0,
    add: (timer) => heap.remove.bind(heap, heap.add(timer, timer.dueMs)),
  },
};

/** Counts the immediates of the current turn, to notice a program that polls with them. */
let immediates = 0;
const IMMEDIATES_PER_TURN = 100;

export function monotonicMs(): number {
  return callHost(() => host.monotonicMs());
}

let reportedMs: number | undefined;

/** Makes a search see another delay for the timers that `start` sets. It sizes faults by delays. */
export function reportTimersAs(delayMs: number, start: () => void): void {
  reportedMs = delayMs;
  try {
    start();
  } finally {
    reportedMs = undefined;
  }
}

class Timeout {
  readonly #id = ++timers.queue.lastId;
  readonly #site = execution.site;
  #context = active.context;
  #isFiring = false;
  #hasRef = true;
  #isCleared = false;
  #remove: (() => void) | undefined;
  dueMs = 0;
  /** A pending timer of Node.js is in a circular list, so `JSON.stringify` rejects it. */
  list: this | null = null;

  constructor(
    private readonly callback: Callback,
    private readonly args: unknown[],
    private readonly delayMs: number,
    private readonly repeats: boolean,
  ) {
    requireCallback(callback);
    host.onTimer?.(reportedMs ?? delayMs);
    this.#schedule();
  }

  ref(): this {
    this.#hasRef = true;
    if (timers.queue.active.has(this.#id)) timers.queue.referenced.add(this);
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    timers.queue.referenced.delete(this);
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  refresh(): this {
    // A timer that has fired starts anew, with the stores of the caller.
    if (!timers.queue.active.has(this.#id) && !this.#isFiring) this.#context = active.context;
    this.#unschedule();
    if (!this.#isCleared) this.#schedule();
    return this;
  }

  close(): this {
    this.#isCleared = true;
    this.#unschedule();
    return this;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    return this.#id;
  }

  fire(): void {
    realm.noteProgress();
    this.#unschedule();
    execution.site = this.#site;
    active.context = this.#context;
    this.#isFiring = true;
    try {
      this.callback(...this.args);
    } finally {
      // As in Node.js, the next period follows the timers that the callback has started.
      if (this.repeats) this.refresh();
      this.#isFiring = false;
    }
  }

  #schedule(): void {
    this.dueMs = monotonicMs() + this.delayMs;
    if (timers.queue.active.size === TIMERS_MAX)
      stopRunaway(`more than ${TIMERS_MAX} active timers; clear those that are no longer needed`);
    timers.queue.active.set(this.#id, this);
    if (this.delayMs > 0) this.list = this;
    this.#remove = timers.queue.add(this, this.delayMs);
    if (this.#hasRef) timers.queue.referenced.add(this);
  }

  #unschedule(): void {
    if (timers.queue.active.delete(this.#id)) this.#remove!();
    this.list = null;
    timers.queue.referenced.delete(this);
  }
}

class Immediate extends Timeout {}

export type { Timeout };

function delayOf(delay: unknown): number {
  const ms = Number(delay);
  return ms >= 1 && ms <= DELAY_MAX_MS ? Math.trunc(ms) : 1;
}

function clear(timer: unknown): void {
  if (timer instanceof Immediate) return;
  if (timer instanceof Timeout) timer.close();
  else if (timer) timers.queue.active.get(Number(timer))?.close();
}

export const timerFunctions = {
  setTimeout: (callback: Callback, delay?: unknown, ...args: unknown[]) =>
    new Timeout(callback, args, delayOf(delay), false),
  setInterval: (callback: Callback, delay?: unknown, ...args: unknown[]) =>
    new Timeout(callback, args, delayOf(delay), true),
  // Time must pass for a program that polls with setImmediate, as it does under Node.js.
  setImmediate: (callback: Callback, ...args: unknown[]) =>
    new Immediate(callback, args, immediates++ < IMMEDIATES_PER_TURN ? 0 : 1, false),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate(timer: unknown): void {
    if (timer instanceof Immediate) timer.close();
  },
};

export function nextTimer(): Timeout | undefined {
  return heap.entries[0]?.timer;
}

export function hasReferencedTimer(): boolean {
  return timers.queue.referenced.size > 0;
}

export function resetImmediates(): void {
  immediates = 0;
}
