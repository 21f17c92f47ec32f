/** Shrinks the steps of a schedule. */

import { bisect, minimize } from '../../common/delta-debugging';
import { isConvergenceCheck } from '../../scenario/model/check-traits';
import type { Scenario } from '../../scenario/model/scenario';
import type { ScheduleStep } from '../../scenario/parts/schedule';
import { endingAt } from './times';
import type { ShrinkStep, Trials } from './trials';

/** A message and its reply, or a stall and its sync, can often go only together. */
const GROUP_SIZES = [2, 3, 4];

/** Ends the run at its failure. A liveness check keeps all its time to converge. */
export function* shorterSchedule(trials: Trials): ShrinkStep<void> {
  if (trials.smallest.expect.some(({ check }) => isConvergenceCheck(check))) return;
  const whole = trials.smallest;
  yield* trials.search(bisect(whole.schedule!.from, whole.durationTicks), (ticks) =>
    endingAt(whole, ticks),
  );
}

export function* fewerScheduleSteps(trials: Trials): ShrinkStep<void> {
  const steps = () => trials.smallest.schedule!.steps;
  const withSteps = (kept: readonly ScheduleStep[]): Scenario => {
    const { smallest } = trials;
    return { ...smallest, schedule: { ...smallest.schedule!, steps: kept } };
  };
  const attempt = (kept: readonly ScheduleStep[]) => trials.attempt(() => withSteps(kept));
  yield* trials.search(minimize(steps()), withSteps);
  for (const option of ['duplicate', 'skip', 'sentBy'] as const) {
    for (const [i, { [option]: value, ...simpler }] of steps().entries())
      if (value !== undefined) yield* attempt(steps().with(i, simpler));
  }
  for (const size of GROUP_SIZES)
    for (let i = steps().length - size; i >= 0; i--) yield* attempt(steps().toSpliced(i, size));
}
