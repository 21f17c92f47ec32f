/**
 * The synchronous driver, for the library, the viewer and the candidates of the shrinker.
 *
 * A task that runs on it must not `wait` for a promise. Commands also use it for each run while
 * they shrink a failure and explain the result, so Ctrl-C then takes effect only between runs.
 */

import { createApplication } from '../application/create-application';
import { repeatUserCode } from '../application/run-limits';
import type { ProgressBar, Step, Task } from './task';

const NO_BAR: ProgressBar = { update: () => undefined, stop: () => undefined };

/** @param bar shows the progress that the task reports */
export function drive<T>(task: Task<T>, bar = NO_BAR): T {
  const turns = driveInTurns(task, bar);
  for (;;) {
    const turn = turns.next();
    if (turn.done === true) return turn.value;
  }
}

/** Like `drive`, but yields the task's progress whenever it pauses. */
export function* driveInTurns<T>(task: Task<T>, bar = NO_BAR): Generator<number, T, void> {
  let next = task.next();
  while (next.done !== true) {
    if (next.value.kind === 'pause') yield next.value.done;
    let result: unknown;
    try {
      result = perform(next.value, bar);
    } catch (error) {
      next = task.throw(error);
      continue;
    }
    next = task.next(result);
  }
  return next.value;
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
