/** The first passes for code with sockets or files, whose runs are too slow to try many. */

import type { Task } from '../../run/task';
import type { FaultStep } from '../../scenario/model/fault-plan';
import { isScheduled } from '../../scenario/sections/schedule';
import { kindsIn } from '../plan/step-kinds';
import type { Trials } from './trials';

/** Single faults get only this part of the effort, because the failure may need several. */
const SINGLE_FAULTS_SHARE = 0.4;

/** Tries no faults, and then each fault alone. Other steps, such as a plug-in's actions, stay. */
export function* simplestFaults(trials: Trials): Task<void> {
  yield* withoutSchedule(trials);
  const whole = trials.smallest;
  const faults = whole.faults.filter((step) => kindsIn(whole, [step]).length > 0);
  const keeping = (kept: readonly FaultStep[]) =>
    trials.attempt(() => ({
      ...whole,
      faults: whole.faults.filter((step) => kept.includes(step) || !faults.includes(step)),
    }));
  if (yield* keeping([])) return;
  const effective = faults.filter(({ id }) => trials.result.idle?.has(id) !== true);
  for (const fault of effective) {
    if (trials.effort.share > SINGLE_FAULTS_SHARE) break;
    if (!(yield* keeping([fault]))) continue;
    // This needs no run, and records that the fault is needed.
    yield* keeping([]);
    return;
  }
  yield* keeping(effective);
}

/** Tries a crash in place of each power failure, and a disk that keeps the order of calls. */
export function* milderFaults(trials: Trials): Task<void> {
  for (const [index, step] of trials.smallest.faults.entries()) {
    if (!('unsynced' in step)) continue;
    const { halfOpen, ...closing } = { halfOpen: undefined, ...step };
    const { unsynced: _unsynced, ...crash } = closing;
    const { smallest } = trials;
    for (const milder of halfOpen ? [crash, closing] : [crash]) {
      const faults = smallest.faults.with(index, milder);
      if (yield* trials.attempt(() => ({ ...smallest, faults }))) break;
    }
  }
  const { reorder, ...disk } = trials.smallest.disk;
  if (reorder === true) yield* trials.attempt(() => ({ ...trials.smallest, disk }));
}

/** A schedule delays every message, so only its actions remain. */
function* withoutSchedule(trials: Trials): Task<void> {
  const { schedule, ...timed } = trials.smallest;
  if (schedule === undefined) return;
  // Only a run knows the times of untimed steps.
  const actions = (trials.result.run?.plan.faults ?? [])
    .filter((step) => isScheduled(step) && 'act' in step)
    .map(({ rule: _rule, ...step }, index) => ({ ...step, id: `scheduled action ${index + 1}` }));
  yield* trials.attempt(() => ({ ...timed, faults: [...timed.faults, ...actions] }));
}
