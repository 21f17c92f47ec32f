/** `eventually`, which is the same code in a simulation and under plain Node.js. */

import { parseTime } from '../../common/quantities';
import { PAUSE_MS } from '../../common/retry-pauses';

export const DEFAULT_TIME = '30s';

/**
 * Repeats `check` until it does not throw, and returns its result. Once `time` has passed, it throws
 * the last error instead. A check that is still running then counts as failed.
 * @param time a duration such as `'5s'`, or milliseconds
 */
export async function eventually<T>(
  check: () => T | PromiseLike<T>,
  time: string | number = DEFAULT_TIME,
): Promise<T> {
  if (typeof check !== 'function') throw new TypeError('eventually(check) needs a function');
  const limitMs = millisecondsOf(time);
  if (limitMs === undefined)
    throw new TypeError(`eventually(check, time) needs a time such as '30s', not ${time}`);
  let last: unknown = new Error(`eventually: the check did not finish within ${limitMs} ms`);
  let timer: ReturnType<typeof setTimeout> | undefined;
  const state = { isLate: false };
  const deadline = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => {
      state.isLate = true;
      resolve(undefined);
    }, limitMs);
  });
  const attempt = async () => ({ value: await check() });
  for (let ms = PAUSE_MS.first; !state.isLate; ms = Math.min(2 * ms, PAUSE_MS.longest)) {
    let passed: Awaited<ReturnType<typeof attempt>> | undefined;
    try {
      passed = await Promise.race([attempt(), deadline]);
    } catch (error) {
      last = error;
      await new Promise((resolve) => setTimeout(resolve, ms));
    }
    if (passed === undefined) continue;
    clearTimeout(timer);
    // Repeating such a check would hide the mistake, and accepting it would test nothing.
    if (passed.value === false)
      throw new TypeError('eventually: the check returned false; it must throw to fail');
    return passed.value;
  }
  throw last;
}

export function millisecondsOf(time: string | number): number | undefined {
  const parsed = typeof time === 'number' ? { micros: 1000 * time } : parseTime(time);
  return parsed && 'micros' in parsed && parsed.micros > 0 ? parsed.micros / 1000 : undefined;
}
