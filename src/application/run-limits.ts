/** The limits that stop a run whose plug-ins or apps hang. The kernel also limits every run's events. */

import { ReactorError } from '../simulation/execution-context';
import { HangError } from '../simulation/hang-error';
import { consoleOutput, liftLeakGuard, withLeakGuard } from '../simulation/leak-guard';
import type { Kernel } from '../simulation/kernel';
import type { Apps } from './apps/apps';
import type { LastHandled } from './last-handled';

/** The number of events that must finish within the time limit. */
const SLICE_EVENTS = 10;
/** The heap is checked after this many events, which is also the slice if there is no time limit. */
const HEAP_CHECK_EVENTS = 128;
/** The kernel's limits take many seconds and gigabytes to reach, so a warning comes long before. */
const WARNING_LOAD = 2_000_000;
const warned = new WeakSet<Kernel>();

export const runLimits = {
  /** Commands leave this unset, because they limit CPU time themselves. */
  handlerMs: Infinity,
  events: Infinity,
  /** The number of runs that have exceeded a limit. */
  exceeded: 0,
  /** Only Node.js can measure the heap. */
  isHeapFull: (): boolean => false,
  /**
   * Calls `slice` until it returns true. A browser cannot abort a script, so only Node.js adds the limit.
   * @throws HangError if one call takes longer than `limitMs`
   */
  repeat: ((slice) => {
    while (!slice());
  }) as (slice: () => boolean, limitMs: number) => void,
};

/** Calls `work` with other limits for the runs in it. */
export function withRunLimits<T>(handlerMs: number, events: number, work: () => T): T {
  const before = { handlerMs: runLimits.handlerMs, events: runLimits.events };
  Object.assign(runLimits, { handlerMs, events });
  try {
    return work();
  } finally {
    Object.assign(runLimits, before);
  }
}

/** Calls a test's assertion. It gets more time than a handler, because a matcher may replay the run. */
export function limitAssertion(assertion: () => unknown): void {
  const { handlerMs, repeat } = runLimits;
  const slice = () => {
    assertion();
    return true;
  };
  try {
    repeat(slice, 2 * handlerMs);
  } catch (error) {
    if (!(error instanceof HangError)) throw error;
    liftLeakGuard();
    runLimits.exceeded++;
    throw new HangError(`${error.message}, in the assertion`);
  }
}

/** Calls `slice` until it returns true, with the guards of a run. */
export function repeatUserCode(slice: () => boolean, limitMs = runLimits.handlerMs): void {
  withLeakGuard(() => {
    runLimits.repeat(slice, limitMs);
  });
}

/** Like `Kernel.advance`. A HangError names the handler. */
export function advanceUserCode(
  application: { kernel: Kernel; apps: Apps | undefined; trackHandlers(): LastHandled },
  limit: number,
  maxEvents: number,
) {
  const { kernel, apps } = application;
  if (maxEvents > 0 && kernel.skipTo(limit)) return true;
  const { handlerMs, events, repeat } = runLimits;
  const handled = application.trackHandlers();
  const end = kernel.log.count + maxEvents;
  const sliceEvents = handlerMs < Infinity ? SLICE_EVENTS : HEAP_CHECK_EVENTS;
  let isDone = false;
  const slice = () => {
    if (kernel.log.count > events) throw new HangError(`more than ${events} events`);
    const nextHeapCheck =
      (Math.floor(kernel.log.count / HEAP_CHECK_EVENTS) + 1) * HEAP_CHECK_EVENTS;
    isDone = kernel.advance(limit, Math.min(sliceEvents, end - kernel.log.count));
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
    // A timeout skips `finally` blocks, so the guard must be outside the limit.
    return withLeakGuard(() => {
      repeat(slice, handlerMs);
      return isDone;
    });
  } catch (error) {
    const hang = error instanceof ReactorError ? error.cause : error;
    if (!(hang instanceof HangError)) throw error;
    runLimits.exceeded++;
    throw (
      apps?.timeoutError(hang.message) ??
      new HangError(`${hang.message}, in ${handled.description}`)
    );
  }
}

/** The memory that a plug-in needs cannot be estimated before it runs. */
function requireHeap(kernel: Kernel): void {
  if (!runLimits.isHeapFull()) return;
  const fix = 'use fewer nodes, keep less data, or raise --max-old-space-size';
  throw new HangError(`the heap is almost full, with ${kernel.load} events pending (${fix})`);
}
