/** Timers and immediates, on the monotonic clock of the process's machine. */

import { host } from './current-realm';
import { callHost, execution } from './execution';
import { requireCallback } from './jobs';

type Callback = (...args: unknown[]) => void;

/** Node.js replaces a longer delay with 1 ms. */
const DELAY_MAX_MS = 0x7fffffff;

/** Active timers by due time, then by order of creation. */
const timers: Timeout[] = [];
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
    return this;
  }

  unref(): this {
    this.#hasRef = false;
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
    if (this.repeats) this.#schedule();
    execution.site = this.#site;
    this.callback(...this.args);
  }

  #schedule(): void {
    this.dueMs = monotonicMs() + this.delayMs;
    timers.splice(timers.findLastIndex(({ dueMs }) => dueMs <= this.dueMs) + 1, 0, this);
  }

  #unschedule(): void {
    const index = timers.indexOf(this);
    if (index >= 0) timers.splice(index, 1);
  }
}

export type { Timeout };

function delayOf(delay: unknown): number {
  const ms = Number(delay);
  return ms >= 1 && ms <= DELAY_MAX_MS ? Math.trunc(ms) : 1;
}

function clear(timer: unknown): void {
  if (timer instanceof Timeout) timer.close();
  else if (timer) timers.find((each) => Number(each) === Number(timer))?.close();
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
  return timers[0];
}

export function hasReferencedTimer(): boolean {
  return timers.some((timer) => timer.hasRef());
}

export function resetImmediates(): void {
  immediates = 0;
}
