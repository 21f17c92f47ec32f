/**
 * How an analysis asks for replays of a run. It is a task, and `analyze` performs its replays.
 *
 * A pass that needs a changed scenario, the states of nodes or their system calls works only if the
 * source is a simulation.
 */

import type { Pass, PassResult, Step, Task } from './task';

/** Plays the run that is being analyzed to the sinks of a pass. */
export function* replay(pass: Pass): Task<PassResult> {
  return (yield { kind: 'replay', pass }) as PassResult;
}

/** Performs the replays of a task, and leaves its other steps to the driver. */
export function* replaying<T>(task: Task<T>, play: (pass: Pass) => Task<PassResult>): Task<T> {
  let next = task.next();
  try {
    while (next.done !== true) {
      const step: Step = next.value;
      let result: unknown;
      try {
        result = step.kind === 'replay' ? yield* play(step.pass) : yield step;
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

/** Adds fields to the result of each replay. */
export function withResults<T>(task: Task<T>, fields: Partial<PassResult>): Task<T> {
  return replaying(task, function* (pass) {
    return { ...(yield* replay(pass)), ...fields };
  });
}
