/**
 * The synchronous driver, for the library, the viewer and the candidates of the shrinker.
 *
 * A task that runs on it must not `wait` for a promise. Commands also use it for the runs that shrink
 * and explain a failure, through `unlessStopped`.
 */

import { createApplication } from '../application/create-application';
import { repeatUserCode } from '../application/run-limits';
import { pause, type ProgressBar, type Step, type StopSignal, type Task } from './task';

const NO_BAR: ProgressBar = { update: () => undefined, stop: () => undefined };
/** Even a run of programs handles this many events in a fraction of a second. */
const SLICE_EVENTS = 1000;

/** @param bar shows the progress that the task reports */
export function drive<T>(task: Task<T>, bar = NO_BAR): T {
  const turns = driveInTurns(task, bar);
  for (;;) {
    const turn = turns.next();
    if (turn.done === true) return turn.value;
  }
}

/**
 * Like `drive`, but yields the task's progress whenever it pauses.
 * @param sliceEvents if finite, a run also yields 0 before each slice of this many events
 */
export function* driveInTurns<T>(
  task: Task<T>,
  bar = NO_BAR,
  sliceEvents = Infinity,
): Generator<number, T, void> {
  try {
    let next = task.next();
    while (next.done !== true) {
      const step = next.value;
      if (step.kind === 'pause') yield step.done;
      if (step.kind === 'start' && sliceEvents < Infinity) yield 0;
      let result: unknown;
      try {
        if (step.kind === 'advance' && step.maxEvents === Infinity)
          while (!(result = perform({ ...step, maxEvents: sliceEvents }, bar))) yield 0;
        else result = perform(step, bar);
      } catch (error) {
        next = task.throw(error);
        continue;
      }
      next = task.next(result);
    }
    return next.value;
  } finally {
    task.return(undefined as T);
  }
}

/**
 * Drives a task as `drive` does, but pauses often, so that a command can handle signals.
 * @param within wraps each turn, for settings that must not outlast it
 * @returns undefined if the signal has stopped the task
 */
export function* unlessStopped<T>(
  task: Task<T>,
  signal?: StopSignal,
  within = <R>(turn: () => R) => turn(),
): Task<T | undefined> {
  const turns = driveInTurns(task, NO_BAR, SLICE_EVENTS);
  try {
    for (;;) {
      const turn = within(() => turns.next());
      if (turn.done === true) return turn.value;
      yield* pause(NO_BAR, 0);
      if (signal?.aborted === true) return undefined;
    }
  } finally {
    turns.return(undefined as T);
  }
}

function perform(step: Step, bar: ProgressBar): unknown {
  switch (step.kind) {
    case 'start':
      return createApplication(step.seeded.scenario, step.seeded.seed, step.sinks, step.options);
    case 'advance':
      return step.application.advance(step.maxEvents, step.endTick);
    case 'repeat':
      repeatUserCode(step.slice);
      return undefined;
    case 'offer':
      return undefined;
    case 'showProgress':
      return bar;
    case 'pause':
      return step.bar.update(step.done);
    case 'replay':
      throw new Error('a task that replays needs a source; pass it to `analyze`');
    case 'wait':
      throw new Error('a task that waits needs the asynchronous driver');
  }
}
