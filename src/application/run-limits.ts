/** The limits that stop a run whose plug-ins or apps hang. The kernel also limits every run's events. */

import { ReactorError } from '../simulation/execution-context';
import { HangError } from '../simulation/hang-error';
import { consoleOutput, liftLeakGuard, withLeakGuard } from '../simulation/leak-guard';
import type { Kernel } from '../simulation/kernel';
import { ignoreProgress, noteProgress, timeLimit, withTimeLimit } from '../simulation/time-limit';
import type { Apps } from './apps/apps';
import type { LastHandled } from './last-handled';

/** The heap is checked after this many events. */
const HEAP_CHECK_EVENTS = 128;
/** The kernel's limits take many seconds and gigabytes to reach, so a warning comes long before. */
const WARNING_LOAD = 2_000_000;
const warned = new WeakSet<Kernel>();

export const runLimits = {
  events: Infinity,
  /** The number of runs that have exceeded a limit. */
  exceeded: 0,
  /** Only Node.js can measure the heap. */
  isHeapFull: (): boolean => false,
};

/** Calls `work` with other limits for the runs in it. */
export function withRunLimits<T>(handlerMs: number, events: number, work: () => T): T {
  const before = [timeLimit.ms, runLimits.events] as const;
  timeLimit.ms = handlerMs;
  runLimits.events = events;
  try {
    return work();
  } finally {
    [timeLimit.ms, runLimits.events] = before;
  }
}

/** Calls a test's assertion. It gets more time than a handler, because a matcher may replay the run. */
export function limitAssertion(assertion: () => unknown): void {
  try {
    withTimeLimit(() => {
      // An endless loop may replay the run in each iteration.
      ignoreProgress();
      assertion();
    }, 2 * timeLimit.ms);
  } catch (error) {
    if (!(error instanceof HangError)) throw error;
    liftLeakGuard();
    runLimits.exceeded++;
    throw new HangError(`${error.message}, in the assertion`);
  }
}

/** Calls `slice` until it returns true, with the guards of a run. */
export function repeatUserCode(slice: () => boolean, limitMs?: number): void {
  // A timeout skips `finally` blocks, so the guard must be outside the limit.
  withLeakGuard(() => {
    withTimeLimit(() => {
      while (!slice()) noteProgress();
    }, limitMs);
  });
}

interface LimitedRun {
  readonly kernel: Kernel;
  readonly apps: Apps | undefined;
  trackHandlers(): LastHandled;
}

/** Like `Kernel.advance`. A HangError names the handler. */
export function advanceUserCode(application: LimitedRun, limit: number, maxEvents: number) {
  const { kernel } = application;
  if (maxEvents > 0 && kernel.skipTo(limit)) return true;
  const { events } = runLimits;
  const handled = application.trackHandlers();
  const end = kernel.log.count + maxEvents;
  let isDone = false;
  const slice = () => {
    if (kernel.log.count > events) throw new HangError(`more than ${events} events`);
    const nextHeapCheck =
      (Math.floor(kernel.log.count / HEAP_CHECK_EVENTS) + 1) * HEAP_CHECK_EVENTS;
    isDone = kernel.advance(limit, Math.min(HEAP_CHECK_EVENTS, end - kernel.log.count));
    if (kernel.log.count >= nextHeapCheck) requireHeap(kernel);
    if (kernel.load > WARNING_LOAD && !warned.has(kernel)) {
      warned.add(kernel);
      const problem = `more than ${WARNING_LOAD} events are pending or have run in this tick`;
      const { mutes } = consoleOutput;
      consoleOutput.mutes = 0;
      // eslint-disable-next-line no-restricted-globals -- Output cannot affect the run.
      console.warn(`warning: the run may not end: ${problem}, in ${handled.description}`);
      consoleOutput.mutes = mutes;
    }
    return isDone || kernel.log.count >= end;
  };
  try {
    repeatUserCode(slice);
    return isDone;
  } catch (error) {
    const hang = error instanceof ReactorError ? error.cause : error;
    if (!(hang instanceof HangError)) throw error;
    runLimits.exceeded++;
    throw locateHang(hang, application);
  }
}

/** Returns an error that names the program's line, or else the handler. */
export function locateHang({ message }: HangError, application: LimitedRun): Error {
  const { description } = application.trackHandlers();
  return application.apps?.timeoutError(message) ?? new HangError(`${message}, in ${description}`);
}

/** The memory that a plug-in needs cannot be estimated before it runs. */
function requireHeap(kernel: Kernel): void {
  if (!runLimits.isHeapFull()) return;
  const fix = 'use fewer nodes, keep less data, or raise --max-old-space-size';
  throw new HangError(`the heap is almost full, with ${kernel.load} events pending (${fix})`);
}
