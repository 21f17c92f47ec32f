/** Finds the fault step that caused a node lifecycle event. */

import type { RunRecord } from '../../history/run';
import type { ResolvedFault, Target } from '../../scenario/model/fault-plan';
import type { EventKind, SimulationEvent } from '../../history/event';
import { parseAddress } from '../../node/base/address';

const ACTION_OF: Readonly<Partial<Record<EventKind, string>>> = {
  crashed: 'crash',
  stopped: 'leave',
  started: 'start',
  paused: 'pause',
  resumed: 'resume',
};

/**
 * Returns the fault step that caused a node lifecycle event, such as a crash. Returns undefined if
 * no step caused it, for example when a node first starts.
 */
export function stepOf(
  { kind, time, node }: SimulationEvent,
  { faults }: Pick<RunRecord['plan'], 'faults'>,
): ResolvedFault | undefined {
  const action = ACTION_OF[kind];
  if (action === undefined) return undefined;
  const address = parseAddress(node ?? '')!;
  return faults.find((fault) => {
    const target = (fault as unknown as Readonly<Record<string, Target | undefined>>)[action];
    return fault.at === time && target !== undefined && nodesIn(target).includes(address);
  });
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
  const targets = step as unknown as Readonly<Record<string, Target | undefined>>;
  const actions = ['clock', 'disk', 'stop', 'backup', 'restore', 'clone', 'changeAddress'];
  return actions.flatMap((action) => targets[action] ?? []).flatMap(nodesIn);
}

/** Formats a reference to a step: `step "crash at 12s"`. */
export function formatStepName({ id }: { readonly id: string }): string {
  return `step ${JSON.stringify(id)}`;
}
