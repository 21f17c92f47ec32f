/**
 * Aborts synchronous work that runs too long, such as an infinite loop in a custom protocol. The
 * limit is on CPU time, because wall-clock time also passes while the process is suspended
 * (Ctrl-Z).
 */

import { createContext, type RunningScriptOptions, Script } from 'node:vm';
import { isMainThread, Worker } from 'node:worker_threads';
import { isInspected } from '../../runtime/compiler/inspector';
import { yieldToEventLoop } from '../terminal/terminal';

/** Work that runs longer than this is assumed to be in an infinite loop. */
export const LIMIT_MS = 5000;

/** Thrown when work exceeds its time limit. The aborted work may have left inconsistent state. */
export class TimeLimitError extends Error {
  override readonly name = 'TooLong';

  constructor(limitMs: number) {
    super(`timed out after ${limitMs / 1000} s`);
  }
}

/**
 * Thrown on a worker thread when work timed out but used little CPU time, which suggests that the
 * process was suspended, and to abandon the work of `withinCpuTime`. The caller can retry the work.
 */
export class SuspendedError extends Error {
  override readonly name = 'WasStopped';
}

class InterruptedError extends SuspendedError {}

// Whether the watchdog thread can interrupt this thread with a signal. Only the main thread
// receives signals, and Windows does not support them.
const CAN_BE_INTERRUPTED = isMainThread && process.platform !== 'win32';

/**
 * Calls `work` with a time limit and returns its result. The caller must await `flushSignals`
 * immediately before this call.
 * @throws TimeLimitError if the limit is exceeded; `catch` and `finally` blocks in `work` do not run
 */
export function withTimeLimit<T>(work: (beginNext?: () => void) => T, limitMs = LIMIT_MS): T {
  // A debugger may stop and step through the work for any time.
  if (isInspected()) return work();
  return CAN_BE_INTERRUPTED ? withWatchdog(work, limitMs) : withWallClockLimit(work, limitMs);
}

/**
 * CPU milliseconds after which `runSlicesWithTimeLimit` returns, so that the event loop can run.
 */
const TURN_MS = 200;
/** Much cheaper than reading the CPU time. It is bound here, because runs may not use `performance`. */
const nowMs = performance.now.bind(performance);

/** The process's CPU time at which `withinCpuTime` abandons its work. */
let abandonAtMs: number | undefined;

/** Returns undefined if `work`, which must run in slices, uses more CPU time or meets Ctrl-C. */
export async function withinCpuTime<T>(ms: number, work: () => Promise<T>): Promise<T | undefined> {
  abandonAtMs = cpuMs() + ms;
  try {
    return await work();
  } catch (error) {
    // The command's own handler decides how to end. It must not run inside the guards of a run.
    if (error instanceof InterruptedError) process.emit('SIGINT', 'SIGINT');
    if (error instanceof SuspendedError) return undefined;
    throw error;
  } finally {
    abandonAtMs = undefined;
  }
}

/**
 * Calls `piece` repeatedly until it returns a value. Returns undefined if the caller should yield
 * to the event loop and call again. The caller must await `flushSignals` before each call.
 * @throws TimeLimitError if a single call of `piece` exceeds the limit
 */
export function runSlicesWithTimeLimit<T>(
  piece: () => T | undefined,
  limitMs = LIMIT_MS,
): T | undefined {
  if (abandonAtMs !== undefined && cpuMs() > abandonAtMs) throw new SuspendedError('abandoned');
  // A wall-clock limit cannot be restarted for each call, so a turn must use only a small part of it.
  const endMs = nowMs() + (CAN_BE_INTERRUPTED ? TURN_MS : Math.min(TURN_MS, limitMs / 10));
  const turn = (beginNext?: () => void) => {
    for (;;) {
      const result = piece();
      if (result !== undefined || nowMs() >= endMs) return result;
      beginNext?.();
    }
  };
  return withTimeLimit(turn, limitMs);
}

/**
 * Runs the handlers of pending signals, which would otherwise be lost when time-limited work
 * starts. It yields twice, because Node.js is guaranteed to poll for signals only between two
 * `setImmediate` callbacks.
 */
export async function flushSignals(): Promise<void> {
  if (CAN_BE_INTERRUPTED) shared ??= startWatchdog();
  context ??= createContext(scope);
  await yieldToEventLoop();
  await yieldToEventLoop();
}

const CALL = new Script('call()');
const scope: { call?: () => void } = {};
let context: ReturnType<typeof createContext> | undefined;

/**
 * Runs `work` inside a vm script, because only a script's execution can be aborted from outside.
 */
function callInScript<T>(work: () => T, options: RunningScriptOptions): T {
  let result: { readonly value: T } | undefined;
  scope.call = () => {
    result = { value: work() };
  };
  // By default, Node.js would prefix an error's stack with a line of compiled code.
  CALL.runInContext((context ??= createContext(scope)), { ...options, displayErrors: false });
  return result!.value;
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException | undefined)?.code;
}

/**
 * The original `process.cpuUsage`, saved at load time. Calls to the global one are blocked during a
 * run, to keep custom protocols deterministic.
 */
const cpuUsage = process.cpuUsage.bind(process);

/** Returns the CPU time used by this process, in milliseconds. */
function cpuMs(before?: NodeJS.CpuUsage): number {
  const { user, system } = cpuUsage(before);
  return (user + system) / 1000;
}

/**
 * Multiplier for the wall-clock timeout. It doubles after each timeout that used little CPU time.
 */
let timeoutFactor = 1;

function withWallClockLimit<T>(work: () => T, limitMs: number): T {
  const before = cpuUsage();
  try {
    return callInScript(work, { timeout: limitMs * timeoutFactor });
  } catch (error) {
    if (codeOf(error) !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    // On a worker thread, report a timeout only if the work used at least half of the limit in CPU
    // time. Half is enough because the work may share a core on a busy machine.
    if (isMainThread || cpuMs(before) >= limitMs / 2) throw new TimeLimitError(limitMs);
    timeoutFactor *= 2;
    throw new SuspendedError('the process was suspended during the run');
  }
}

/**
 * State shared by the main thread and the watchdog thread: an array that holds a sequence number
 * and the time limit, plus the array index of each.
 */
interface WatchdogState {
  readonly numbers: Int32Array;
  /**
   * Array index of the sequence number, which is odd while time-limited work is running and even
   * otherwise.
   */
  readonly PIECE: 0;
  readonly LIMIT_MS: 1;
}

/** Added to the watchdog's sequence number when the work finishes. */
const DONE = 1;
/** Added to the watchdog's sequence number when the work starts its next batch. */
const NEXT = 2;
/** Added to the watchdog's sequence number when the watchdog aborts the work. */
const ENDED = 3;

/** The exit code after Ctrl-C. */
const INTERRUPTED = 130;
/** An aborted run leaves its guard in place, which forbids `process.exit`. */
const exit = process.exit.bind(process);

let shared: WatchdogState | undefined;

/**
 * Runs `work` while the watchdog thread enforces the time limit.
 * @param work receives a callback that restarts the time limit; call it between batches
 */
function withWatchdog<T>(work: (beginNext: () => void) => T, limitMs: number): T {
  const { numbers, PIECE, LIMIT_MS } = (shared ??= startWatchdog());
  Atomics.store(numbers, LIMIT_MS, limitMs);
  let piece = Atomics.add(numbers, PIECE, 1) + 1;
  const goTo = (next: number) => {
    // If the watchdog has already fired, spin here until its SIGINT arrives. The signal would kill
    // the process if it arrived after the vm script has returned.
    while (Atomics.compareExchange(numbers, PIECE, piece, next) !== piece);
    piece = next;
  };
  const watchedWork = () => {
    try {
      return work(() => {
        goTo(piece + NEXT);
      });
    } finally {
      goTo(piece + DONE);
    }
  };
  try {
    return callInScript(watchedWork, { breakOnSigint: true });
  } catch (error) {
    if (codeOf(error) !== 'ERR_SCRIPT_EXECUTION_INTERRUPTED') throw error;
    if (Atomics.load(numbers, PIECE) === piece + ENDED) throw new TimeLimitError(limitMs);
    if (abandonAtMs === undefined) exit(INTERRUPTED);
    Atomics.store(numbers, PIECE, piece + (piece % 2) * DONE);
    throw new InterruptedError();
  }
}

/**
 * Starts a thread that interrupts the main thread when one batch of work uses too much CPU time.
 */
function startWatchdog(): WatchdogState {
  const numbers = new Int32Array(new SharedArrayBuffer(8));
  const workerData: WatchdogState = { numbers, PIECE: 0, LIMIT_MS: 1 };
  const code = `(${runWatchdog.toString()})(require('node:worker_threads').workerData, ${ENDED})`;
  new Worker(code, { eval: true, workerData }).unref();
  return workerData;
}

/**
 * The main loop of the watchdog thread. It is evaluated from its source text, so it must not refer
 * to anything else in this file.
 */
function runWatchdog({ numbers, PIECE, LIMIT_MS }: WatchdogState, ended: number): void {
  const POLL_MS = 50;
  let last = 0;
  let since = 0;
  setInterval(() => {
    const piece = Atomics.load(numbers, PIECE);
    const { user, system } = process.cpuUsage();
    const cpuMs = (user + system) / 1000;
    if (piece !== last) {
      last = piece;
      since = cpuMs;
    }
    const isTooLong = piece % 2 !== 0 && cpuMs - since >= Atomics.load(numbers, LIMIT_MS);
    if (isTooLong && Atomics.compareExchange(numbers, PIECE, piece, piece + ended) === piece) {
      process.kill(process.pid, 'SIGINT');
    }
  }, POLL_MS);
}
