/** Finds the fault step that caused a node lifecycle event. */

import type { RunRecord } from '../../history/run';
import type { ResolvedFault, Target } from '../../scenario/model/fault-plan';
import { hasEffect, targetOf, traitsOf } from '../../scenario/model/fault-traits';
import type { SimulationEvent } from '../../history/event';
import { parseAddress } from '../../host/base/address';

/**
 * Returns the fault step that caused a node lifecycle event, such as a crash. Returns undefined if
 * no step caused it, for example when a node first starts.
 */
export function stepOf(
  { kind, time, node }: Pick<SimulationEvent, 'kind' | 'time' | 'node'>,
  { faults }: Pick<RunRecord['plan'], 'faults'>,
): ResolvedFault | undefined {
  if (kind === 'changed') return undefined;
  const address = parseAddress(node ?? '')!;
  const step = faults.find(
    (each) => each.at === time && hostsRecording(kind, each).includes(address),
  );
  if (step !== undefined || kind !== 'stopped') return step;
  // A server that receives SIGTERM finishes its requests before it stops.
  const latest = faults.findLast(
    (each) =>
      each.at <= time && hasEffect(each, 'down', 'up') && nodesIn(targetOf(each)).includes(address),
  );
  return latest && 'stop' in latest ? latest : undefined;
}

/**
 * Returns the addresses of the nodes that a fault step targets. The target must already be resolved
 * to an explicit node list.
 */
export function nodesIn(target: Target): readonly number[] {
  return 'nodes' in target ? target.nodes : [];
}

/** Returns the machines whose clock, disk, data or process a step changed. */
export function machinesOf(step: ResolvedFault): readonly number[] {
  return hostsRecording('changed', step);
}

function hostsRecording(event: string, step: ResolvedFault): readonly number[] {
  return traitsOf(step).event === event ? nodesIn(targetOf(step)) : [];
}

/** Formats a reference to a step: `step "crash at 12s"`. */
export function formatStepName({ id }: { readonly id: string }): string {
  return `step ${JSON.stringify(id)}`;
}
