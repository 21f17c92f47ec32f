/** Places the steps with `during: faults` in a run, and ends their faults. */

import type { Address } from '../../host/base/address';
import type { Action, FaultStep, Target } from '../../scenario/model/fault-plan';
import { hasEffect, takesDown, targetOf } from '../../scenario/model/fault-traits';
import type { Kernel } from '../../simulation/kernel';
import { endOf } from './pauses';

/** Returns the step with its times counted from the start of the run. */
export function countedFrom(origin: number, step: FaultStep): FaultStep {
  if ('at' in step) return { ...step, at: origin + step.at };
  return { ...step, first: origin + (step.first ?? 0), last: origin + (step.last ?? Infinity) };
}

/**
 * Returns the step that ends a fault now, or undefined if nothing is left of the fault.
 * @param action the fault as it was executed, with a list of nodes as its target
 * @param paused the machines that the fault keeps paused
 */
export function endingOf(
  id: string,
  action: Action,
  paused: Address[],
  kernel: Kernel,
): (FaultStep & { readonly at: number }) | undefined {
  const at = kernel.now;
  if (paused.length > 0) return { id: endOf(id), at, resume: { nodes: paused } };
  if (hasEffect(action, 'links')) return { id: `${id} heal`, at, heal: id };
  if ('clock' in action && action.driftPpm)
    return { id: `${id} end`, at, clock: action.clock, driftPpm: 0 };
  if ('disk' in action) {
    const { slowTicks, slowSyncTicks, stallTicks, full } = action;
    const change = {
      ...(slowTicks && { slowTicks: 0 }),
      ...(slowSyncTicks && { slowSyncTicks: 0 }),
      ...(stallTicks && { stallTicks: 0 }),
      ...(full && { full: false }),
      ...(takesDown(action) && { fails: [] }),
    };
    if (Object.keys(change).length > 0)
      return { id: `${id} end`, at, disk: action.disk, ...change };
  }
  if (!hasEffect(action, 'down')) return undefined;
  const { nodes } = targetOf(action) as Extract<Target, { nodes: unknown }>;
  const down = nodes.filter((node) => !kernel.isUp(node));
  if (down.length === 0) return undefined;
  const wipe = 'crash' in action && action.wipe === true;
  return { id: `${id} restart`, at, start: { nodes: down }, ...(wipe && { wipe }) };
}
