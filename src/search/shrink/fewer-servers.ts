/**
 * Removes the servers that a fault step of programs does not need.
 *
 * A server is never removed from the scenario itself, because the other programs still have its
 * address.
 */

import { minimize } from '../../common/delta-debugging';
import { InputError } from '../../common/input-error';
import type { Address } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Task } from '../../run/task';
import { type FaultStep, type Target, targetsOf } from '../../scenario/model/fault-plan';
import { hasPrograms } from '../../scenario/model/under-test';
import type { Trials } from './trials';

export function* fewerServers(trials: Trials): Task<void> {
  if (!hasPrograms(trials.smallest)) return;
  yield* namedServers(trials);
  for (const [index, step] of trials.smallest.faults.entries()) {
    yield* struckServers(trials, index);
    // A server that is never started or resumed would fail a run for another reason.
    if ('start' in step || 'resume' in step) continue;
    for (const target of targetsOf(step)) {
      const { smallest } = trials;
      yield* trials.search(
        () => minimize('nodes' in target ? target.nodes : []),
        (nodes) => {
          if (nodes.length === 0) throw new InputError('nodes', 'a step needs at least one');
          const smaller = withTarget(smallest.faults[index]!, target, { nodes });
          return { ...smallest, faults: smallest.faults.with(index, smaller) };
        },
      );
    }
  }
}

/** Limits an `interrupt` step to one of the servers that it hit. */
function* struckServers(trials: Trials, index: number): Task<void> {
  const { smallest, result, isExhausted } = trials;
  const step = smallest.faults[index]!;
  if (!('interrupt' in step && 'at' in step) || (step.apps ?? []).length < 2 || isExhausted) return;
  const armedAt = result.run?.plan.faults.find(({ id }) => id === step.id)?.at ?? step.at;
  const hits = new Map<Address, number>();
  const on = ({ node, time, data }: EventView<'appInterrupted'>) => {
    if (data.step === step.id && !hits.has(node)) hits.set(node, time);
  };
  yield* trials.observe({ kinds: ['appInterrupted'], on });
  for (const [server, time] of hits) {
    // `skip` also counted the calls of the other servers, so a time may have to replace it.
    for (const aim of [{}, { at: step.at + Math.max(0, time - 1 - armedAt), skip: 0 }]) {
      const faults = smallest.faults.with(index, { ...step, ...aim, apps: [server] });
      if (yield* trials.attempt(() => ({ ...smallest, faults }))) return;
    }
  }
}

/** Replaces selectors such as `busiest` with the servers that they chose, in steps that run once. */
function* namedServers(trials: Trials): Task<void> {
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
