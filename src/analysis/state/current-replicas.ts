/** Finds the replicas of a key after the events of a run so far. */

import { InputError } from '../../common/input-error';
import type { EventList } from '../../history/event-list';
import { nodeName, type NodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { ringPlan, type Scenario, startingNodes } from '../../scenario/model/scenario';
import { defaultReplicas } from '../../scenario/sections/ring-options';
import { ReplicaPlacement } from './replica-placement';

/** Returns the key's replicas, primary first. See `Simulation.replicasOf`. */
export function currentReplicas(key: string, { cluster }: Scenario, events: EventList): NodeName[] {
  if (typeof key !== 'string') throw new InputError('replicasOf', 'the key must be a string');
  if (events.leftOut > 0)
    throw new InputError('replicasOf', 'the event log is incomplete; shorten the run');
  const replicas = cluster.store?.replicas ?? defaultReplicas(cluster.ring.preset);
  const placement = new ReplicaPlacement(replicas, ringPlan(cluster));
  // The first nodes count before they start, so that a test can plan its faults at tick 0.
  const up = new Set(startingNodes(cluster));
  events.replayInto({
    kinds: ['started', 'crashed', 'stopped', 'ringChanged', 'looked'],
    on(event: EventView) {
      if (event.kind === 'ringChanged') placement.onRingChanged(event.data);
      else if (event.kind === 'looked') placement.onLook(event.data);
      else if (event.kind === 'started') up.add(event.node);
      else up.delete(event.node);
    },
  });
  if (!placement.knows(key)) {
    const problem = 'the store places its keys itself, and no node has stored this one';
    throw new InputError('replicasOf', `${problem}; ask the simulation before it finishes`);
  }
  placement.onLiveNodesChanged(up);
  return placement.replicasOf(key).map(nodeName);
}
