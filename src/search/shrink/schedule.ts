/** Shrinks the steps of a schedule. */

import { bisect } from '../../common/delta-debugging';
import { repeatUserCode } from '../../application/run-limits';
import type { Task } from '../../run/task';
import { isConvergenceCheck } from '../../scenario/model/check-traits';
import { isUntimed, type ScheduleStep, stepId } from '../../scenario/sections/schedule';
import { HangError } from '../../simulation/hang-error';
import { silenceConsole } from '../../simulation/leak-guard';
import { canRunBare } from '../order/bare-setup';
import { BareShrinker } from '../order/bare-shrinker';
import { endingAt } from '../plan/times';
import { HANDLER_MS, type Trials } from './trials';

/** A message and its reply, or a stall and its sync, can often go only together. */
const GROUP_SIZES = [2, 3];
/** Leaves time for the events after the last step, which an edited timeout may delay. */
const SPARE_FACTOR = 10;
/** The explorer stops at this part of the effort, because the simulator must confirm its result. */
const EXPLORER_SHARE = 0.9;
/** After this effort in the explorer, the caller may report progress or stop. */
const SLICE_EFFORT = 50_000;

/** Returns whether the explorer has shrunk the schedule, and the simulator has confirmed the result. */
export function* inExplorer(trials: Trials): Task<boolean> {
  const { smallest: whole, seed, failure, effort } = trials;
  if (!isUntimed(whole.schedule!) || whole.faults.length > 0 || !canRunBare(whole)) return false;
  const shrinker = new BareShrinker(whole, seed, failure, () => effort.share < EXPLORER_SHARE);
  const candidates = shrinker.shrink();
  try {
    for (let isDone = false as boolean; !isDone;) {
      const end = effort.spent + SLICE_EFFORT;
      repeatUserCode(() => {
        silenceConsole();
        isDone = candidates.next().done === true;
        return isDone || effort.spent > end;
      }, HANDLER_MS.plugins);
      yield* trials.checkpoint();
    }
  } catch (error) {
    if (!(error instanceof HangError)) throw error;
    yield* trials.checkpoint();
  }
  const { smallest } = shrinker;
  // If the explorer was stopped, the simulator goes on until the effort is spent.
  const isFinished = effort.share < EXPLORER_SHARE;
  return smallest !== undefined && (yield* trials.attempt(() => smallest)) && isFinished;
}

export function* withSpareTime(trials: Trials): Task<void> {
  const { smallest } = trials;
  const schedule = smallest.schedule!;
  if (!isUntimed(schedule) || schedule.wakeOnly === true || schedule.until !== undefined) return;
  const durationTicks = Number((SPARE_FACTOR * smallest.durationTicks).toPrecision(1));
  yield* trials.attempt(() => ({ ...smallest, durationTicks }));
}

/** Ends the run at its failure. A liveness check keeps all its time to converge. */
export function* shorterSchedule(trials: Trials): Task<void> {
  const whole = trials.smallest;
  if (whole.expect.some(({ check }) => isConvergenceCheck(check))) return;
  const { tick } = trials.result;
  const cutAt = (ticks: number) => endingAt(whole, ticks);
  const isCut = tick !== undefined && (yield* trials.attempt(() => cutAt(tick + 1)));
  // Untimed steps would run even after the shortest duration.
  if (!isCut && !isUntimed(whole.schedule!))
    yield* trials.search(() => bisect(whole.schedule!.from, whole.durationTicks), cutAt);
}

/**
 * Without its step, a message waits for the end of the schedule. The end must therefore come as
 * early as it can before steps are removed, or a short delay would turn into a long blackout.
 */
export function* earlierEnd(trials: Trials): Task<void> {
  const whole = trials.smallest;
  const { from, until, steps } = whole.schedule!;
  const endAt = (tick: number) => {
    const kept = steps.filter(({ at = 0 }) => at <= tick);
    return { ...whole, schedule: { ...whole.schedule!, until: tick, steps: kept } };
  };
  if (until === undefined || until <= from || !(yield* trials.attempt(() => endAt(until - 1))))
    return;
  yield* trials.search(() => bisect(from - 1, until - 1), endAt);
  yield* withoutIdleSteps(trials);
}

export function* fewerScheduleSteps(trials: Trials): Task<void> {
  for (let size = stepsOf(trials).length >> 1; size > 1; size >>= 1)
    yield* withoutGroups(trials, size, size);
  yield* withoutGroups(trials, 1, 1);
  // Without its options, a delivery can take another message, so the steps before it may go.
  for (const option of ['duplicate', 'skip', 'sentBy', 'once', 'unsynced'] as const) {
    for (const [i, { [option]: value, ...simpler }] of stepsOf(trials).entries())
      if (value !== undefined) yield* attempt(trials, stepsOf(trials).with(i, simpler));
  }
  // Some steps matter only because they let the node's timers run.
  for (const [i, { at, to }] of stepsOf(trials).entries())
    if (at !== undefined && to !== undefined)
      yield* attempt(trials, stepsOf(trials).with(i, { at, wake: to }));
  for (const size of GROUP_SIZES) yield* withoutGroups(trials, size, 1);
}

/** Works backward, because a step can go only after those that depend on it. */
function* withoutGroups(trials: Trials, size: number, stride: number): Task<void> {
  for (let i = stepsOf(trials).length - size; i >= 0; i -= stride)
    if (yield* attempt(trials, stepsOf(trials).toSpliced(i, size))) yield* withoutIdleSteps(trials);
}

function* withoutIdleSteps(trials: Trials): Task<void> {
  const { idle } = trials.result;
  const kept = stepsOf(trials).filter((_, index) => !idle?.has(stepId(index)));
  if (idle?.size) yield* attempt(trials, kept);
}

function stepsOf({ smallest }: Trials): readonly ScheduleStep[] {
  return smallest.schedule!.steps;
}

function attempt(trials: Trials, steps: readonly ScheduleStep[]): Task<boolean> {
  const { smallest } = trials;
  return trials.attempt(() => ({ ...smallest, schedule: { ...smallest.schedule!, steps } }));
}
