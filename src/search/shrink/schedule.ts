/** Shrinks the steps of a schedule. */

import { bisect } from '../../common/delta-debugging';
import { isConvergenceCheck } from '../../scenario/model/check-traits';
import { type ScheduleStep, stepId } from '../../scenario/parts/schedule';
import { endingAt } from './times';
import type { ShrinkStep, Trials } from './trials';

/** A message and its reply, or a stall and its sync, can often go only together. */
const GROUP_SIZES = [2, 3];

/** Ends the run at its failure. A liveness check keeps all its time to converge. */
export function* shorterSchedule(trials: Trials): ShrinkStep<void> {
  const whole = trials.smallest;
  if (whole.expect.some(({ check }) => isConvergenceCheck(check))) return;
  const { tick } = trials.result;
  const cutAt = (ticks: number) => endingAt(whole, ticks);
  if (tick === undefined || !(yield* trials.attempt(() => cutAt(tick + 1))))
    yield* trials.search(bisect(whole.schedule!.from, whole.durationTicks), cutAt);
}

export function* fewerScheduleSteps(trials: Trials): ShrinkStep<void> {
  for (let size = stepsOf(trials).length >> 1; size > 1; size >>= 1)
    yield* withoutGroups(trials, size, size);
  yield* withoutGroups(trials, 1, 1);
  // Without its options, a delivery can take another message, so the steps before it may go.
  for (const option of ['duplicate', 'skip', 'sentBy'] as const) {
    for (const [i, { [option]: value, ...simpler }] of stepsOf(trials).entries())
      if (value !== undefined) yield* attempt(trials, stepsOf(trials).with(i, simpler));
  }
  // Some steps matter only because they let the node's timers run.
  for (const [i, { at, to }] of stepsOf(trials).entries())
    if (to !== undefined) yield* attempt(trials, stepsOf(trials).with(i, { at, wake: to }));
  for (const size of GROUP_SIZES) yield* withoutGroups(trials, size, 1);
}

/** Works backward, because a step can go only after those that depend on it. */
function* withoutGroups(trials: Trials, size: number, stride: number): ShrinkStep<void> {
  for (let i = stepsOf(trials).length - size; i >= 0; i -= stride) {
    if (!(yield* attempt(trials, stepsOf(trials).toSpliced(i, size)))) continue;
    const { idle } = trials.result;
    if (idle?.size)
      yield* attempt(
        trials,
        stepsOf(trials).filter((_, index) => !idle.has(stepId(index))),
      );
  }
}

function stepsOf({ smallest }: Trials): readonly ScheduleStep[] {
  return smallest.schedule!.steps;
}

function attempt(trials: Trials, steps: readonly ScheduleStep[]): ShrinkStep<boolean> {
  const { smallest } = trials;
  return trials.attempt(() => ({ ...smallest, schedule: { ...smallest.schedule!, steps } }));
}
