/** The restart and the load that real and simulated clusters get, and how their requests are counted. */

import { formatNumber, IS_QUICK } from '../../report';

export const NODES = 3;
export const KEYS = 200;
export const LIBRARY_CLIENTS = 3;
export const REDIS_CLIENTS = 6;
export const REQUESTS_PER_SECOND = 20;
/** The time that a Redis client waits for a reply. It never retries. */
export const TIMEOUT_MS = 1_000;
/** The time from a node's exit to the launch of its next process. */
export const DOWN_MS = IS_QUICK ? 100 : 1_000;
/** Requests count if they begin within this time of the first SIGTERM. */
export const WINDOW_MS = 15_000;

export interface Request {
  readonly isLibrary: boolean;
  readonly isOk: boolean;
  readonly ms: number;
}

export interface Outcome {
  readonly requests: readonly Request[];
  /** From the first SIGTERM until the last process was launched. */
  readonly ms: number;
}

/** The rows of the table for one way to restart. */
export const FIGURES: Readonly<Record<string, (outcome: Outcome) => string>> = {
  'Errors of Redis clients': ({ requests }) => errorsOf(requests.filter((each) => !each.isLibrary)),
  'Errors of the library': ({ requests }) => errorsOf(requests.filter((each) => each.isLibrary)),
  'Slowest call of the library': ({ requests }) =>
    `${formatNumber(Math.max(...requests.map(({ isLibrary, ms }) => (isLibrary ? ms : 0))))} ms`,
  'Time until the last node starts': ({ ms }) => `${formatNumber(ms / 1000, 1)} s`,
};

function errorsOf(requests: readonly Request[]): string {
  const errors = requests.filter(({ isOk }) => !isOk).length;
  const percent = formatNumber((100 * errors) / requests.length, 1);
  return `${errors} of ${formatNumber(requests.length)} (${percent}%)`;
}
