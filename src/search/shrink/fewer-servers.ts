/** Removes the servers that a fault step of programs does not need. */

import { minimize } from '../../common/delta-debugging';
import { InputError } from '../../common/input-error';
import type { Address } from '../../host/base/address';
import { type FaultStep, type Target, targetsOf } from '../../scenario/model/fault-plan';
import { hasPrograms } from '../../scenario/model/machines';
import type { ShrinkStep, Trials } from './trials';

export function* fewerServers(trials: Trials): ShrinkStep<void> {
  if (!hasPrograms(trials.smallest)) return;
  yield* namedServers(trials);
  for (const [index, step] of trials.smallest.faults.entries()) {
    const reduce = (all: readonly Address[], change: (kept: typeof all) => FaultStep) =>
      trials.search(minimize(all), (kept) => {
        if (kept.length === 0) throw new InputError('nodes', 'a step needs at least one');
        return { ...trials.smallest, faults: trials.smallest.faults.with(index, change(kept)) };
      });
    if ('interrupt' in step) yield* reduce(step.apps ?? [], (apps) => ({ ...step, apps }));
    // A server that is never started or resumed would fail a run for another reason.
    else if (!('start' in step || 'resume' in step))
      for (const target of targetsOf(step)) {
        const current = trials.smallest.faults[index]!;
        if ('nodes' in target)
          yield* reduce(target.nodes, (nodes) => withTarget(current, target, { nodes }));
      }
  }
}

/** Replaces selectors such as `busiest` with the servers that they chose, in steps that run once. */
function* namedServers(trials: Trials): ShrinkStep<void> {
  const { smallest, result } = trials;
  const faults = smallest.faults.map((step) => {
    const executed = result.run?.plan.faults.find(({ id }) => id === step.id);
    if (executed === undefined || targetsOf(step).every((target) => 'nodes' in target)) return step;
    const chosen = Object.entries(executed).filter(
      ([key, value]) => key in step && targetsOf([value]).length > 0,
    );
    return { ...step, ...Object.fromEntries(chosen) };
  });
  yield* trials.attempt(() => ({ ...smallest, faults }));
}

function withTarget(step: FaultStep, old: Target, target: Target): FaultStep {
  const replace = (value: unknown): unknown =>
    Array.isArray(value) ? value.map(replace) : value === old ? target : value;
  const fields = Object.entries(step).map(([key, value]) => [key, replace(value)] as const);
  return { ...step, ...Object.fromEntries(fields) };
}
