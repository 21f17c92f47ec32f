/** The limit on the time of one handler. Only Node.js can enforce it, with `limitHandlerTime`. */

import { HangError } from './hang-error';

/** The aborted work may have left inconsistent state. */
export class TimeLimitError extends HangError {
  constructor(limitMs: number) {
    super(`timed out after ${limitMs / 1000} s`);
  }
}

export const timeLimit = {
  ms: Infinity,
  /** How often the limit has aborted work. */
  timeouts: 0,
  /** A counter that the enforcing thread watches. */
  progress: new Int32Array(1) as Int32Array,
  enforce: undefined as (<T>(work: () => T, limitMs: number) => T) | undefined,
};

/**
 * Calls `work`, and aborts it if it makes no progress. A nested call keeps the outer limit.
 * @throws TimeLimitError without running the `catch` and `finally` blocks in `work`
 */
export function withTimeLimit<T>(work: () => T, limitMs = timeLimit.ms): T {
  return timeLimit.enforce ? timeLimit.enforce(work, limitMs) : work();
}

/** Restarts the limit, so that slow handlers do not add up. */
export function noteProgress(): void {
  timeLimit.progress[0]!++;
}

/** Makes the current limit apply to all of the remaining work. */
export function ignoreProgress(): void {
  timeLimit.progress = new Int32Array(1);
}
