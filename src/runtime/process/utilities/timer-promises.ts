/** The module `timers/promises`. */

import { invalidType } from '../node-errors';
import { abortable, type AbortSignal } from './abort';
import { type Timeout, timerFunctions } from '../timers';
import { promisify } from './util';

interface Options {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

function wait(start: (done: (value: unknown) => void) => Timeout, options: Options = {}) {
  return abortable(options.signal, (resolve) => {
    const timer = start(resolve);
    if (options.ref === false) timer.unref();
    return () => timer.close();
  });
}

/** Unlike the global timers, these do not convert a string. */
function requireNumber(delayMs: unknown = 1): number {
  if (typeof delayMs !== 'number') throw invalidType('delay', 'number');
  return delayMs;
}

const setTimeout = (delayMs?: number, value?: unknown, options?: Options) =>
  wait((done) => timerFunctions.setTimeout(done, requireNumber(delayMs), value), options);
const setImmediate = (value?: unknown, options?: Options) =>
  wait((done) => timerFunctions.setImmediate(done, value), options);

/** As in Node.js, periods that end while the consumer is busy are delivered afterward. */
async function* setInterval(delayMs?: number, value?: unknown, options?: Options) {
  let due = 0;
  let notify: ((value?: unknown) => void) | undefined;
  const timer = timerFunctions.setInterval(() => {
    due++;
    notify?.();
  }, requireNumber(delayMs));
  if (options?.ref === false) timer.unref();
  try {
    for (; ; due--) {
      if (due === 0 || options?.signal?.aborted === true) {
        await abortable(options?.signal, (resolve) => {
          notify = resolve;
          return () => (notify = undefined);
        });
      }
      yield value;
    }
  } finally {
    timer.close();
  }
}

Object.assign(timerFunctions.setTimeout, { [promisify.custom]: setTimeout });
Object.assign(timerFunctions.setImmediate, { [promisify.custom]: setImmediate });

export const timerPromises = {
  setTimeout,
  setImmediate,
  setInterval,
  scheduler: {
    wait: (delayMs: number, options?: Options) => setTimeout(delayMs, undefined, options),
    yield: () => setImmediate(),
  },
};
