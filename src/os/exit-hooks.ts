/** Cleanup hooks that run on exit, and graceful handling of termination signals. */

import { DUPLICATE_SIGNAL_MS } from './stop-signals';

/** Termination signals and their conventional exit codes. */
const SIGNALS: readonly [NodeJS.Signals, number][] = [
  ['SIGINT', 130],
  ['SIGTERM', 143],
  ['SIGHUP', 129],
];

const tasks = new Set<() => void>();
/** If set, the next termination signal aborts this controller instead of exiting the process. */
let interceptor: AbortController | undefined;
let interceptedAt = -Infinity;
let isListening = false;

/**
 * Registers a task to run on exit. Tasks run in reverse order; registering one twice has no effect.
 */
export function onExit(task: () => void): void {
  listen();
  tasks.add(task);
}

/**
 * Intercepts the next termination signal, such as Ctrl-C. That signal aborts the returned
 * AbortSignal, with the exit code as the reason, and the process keeps running. A second signal
 * exits the process.
 */
export function interceptNextSignal(): AbortSignal {
  listen();
  interceptor = new AbortController();
  return interceptor.signal;
}

/** Lets the next termination signal exit the process again. */
export function stopIntercepting(): void {
  interceptor = undefined;
}

function listen(): void {
  if (isListening) return;
  isListening = true;
  process.once('exit', () => {
    for (const task of [...tasks].reverse()) task();
  });
  for (const [signal, code] of SIGNALS) {
    process.on(signal, () => {
      if (performance.now() - interceptedAt < DUPLICATE_SIGNAL_MS) return;
      if (interceptor === undefined) process.exit(code);
      interceptedAt = performance.now();
      interceptor.abort(code);
      interceptor = undefined;
    });
  }
}
