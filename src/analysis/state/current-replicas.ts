/** Finds the replicas of a key after the events of a run so far. */

import { InputError } from '../../common/input-error';
import type { EventList } from '../../history/event-list';
import { type Address, nodeName, type NodeName } from '../../host/base/address';
import type { EventSink, ViewFor } from '../../host/base/events';
import { ringPlan, type Scenario, startingNodes } from '../../scenario/model/scenario';
import { defaultReplicas } from '../../scenario/sections/ring-options';
import { ReplicaPlacement } from './replica-placement';

export class CurrentReplicas implements EventSink {
  readonly kinds = ['started', 'crashed', 'stopped', 'ringChanged', 'looked'] as const;
  private readonly placement: ReplicaPlacement;
  private readonly up: Set<Address>;

  constructor({ cluster }: Scenario) {
    const replicas = cluster.store?.replicas ?? defaultReplicas(cluster.ring.preset);
    this.placement = new ReplicaPlacement(replicas, ringPlan(cluster));
    // The first nodes count before they start, so that a test can plan its faults at tick 0.
    this.up = new Set(startingNodes(cluster));
  }

  on(event: ViewFor<CurrentReplicas>): void {
    if (event.kind === 'ringChanged') this.placement.onRingChanged(event.data);
    else if (event.kind === 'looked') this.placement.onLook(event.data);
    else if (event.kind === 'started') this.up.add(event.node);
    else this.up.delete(event.node);
  }

  /** Returns the key's replicas, primary first. See `Simulation.replicasOf`. */
  of(key: string): NodeName[] {
    const { placement } = this;
    if (typeof key !== 'string') throw new InputError('replicasOf', 'the key must be a string');
    if (!placement.knows(key)) {
      const problem = 'the store places its keys itself, and no node has stored this one';
      throw new InputError('replicasOf', `${problem}; ask the simulation before it finishes`);
    }
    placement.onLiveNodesChanged(this.up);
    return placement.replicasOf(key).map(nodeName);
  }
}

const ofFinishedRuns = new WeakMap<EventList, CurrentReplicas>();

/** Returns the key's replicas at the end of a finished run. Only the first call reads its events. */
export function finalReplicas(key: string, scenario: Scenario, events: EventList): NodeName[] {
  if (events.leftOut > 0)
    throw new InputError('replicasOf', 'the event log is incomplete; shorten the run');
  return ofFinishedRuns
    .getOrInsertComputed(events, () => events.replayInto(new CurrentReplicas(scenario)))
    .of(key);
}
