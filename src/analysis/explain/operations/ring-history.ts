/** Tracks which version of the operator-managed ring each node used over time. */

import { toSimulationEvent, type RingChangedEvent } from '../../../history/event';
import { nodeName, parseAddress } from '../../../node/address';
import { ringOf } from '../../../node/ring/placement/initial-ring';
import {
  ownersOf,
  ringOfOwners,
  type RingState,
  stateAfterMovement,
} from '../../../node/ring/consensus/ring-state';
import { type Replacement, RingVersion } from '../../../node/ring/ring-version';
import type { TokenRing } from '../../../node/ring/placement/token-ring';
import { ringPlan, type Scenario } from '../../../scenario/model/scenario';
import type { EventView } from '../../../node/events';

/** A pending replica and the current replica that it replaces. */
export interface PendingReplica {
  readonly pending: string;
  readonly replaced: string;
}

export class RingHistory {
  /** Each node's ring changes, oldest first. */
  private readonly changes = new Map<string, RingChangedEvent[]>();

  on(event: EventView): void {
    if (event.kind !== 'ringChanged') return;
    const changed = toSimulationEvent(event) as RingChangedEvent;
    const changes = this.changes.get(changed.node);
    if (changes === undefined) this.changes.set(changed.node, [changed]);
    else changes.push(changed);
  }

  /**
   * Returns the last ring change that a node adopted before an event. Returns undefined if the node
   * still used the initial ring, or derives its ring from its membership view.
   */
  before(node: string, event: number): RingChangedEvent | undefined {
    return this.changes.get(node)?.findLast((change) => change.id < event);
  }

  /**
   * Returns a key's pending replicas, according to the ring that `node` was using at the time of
   * `event`.
   */
  pendingAt(node: string, event: number, key: string, { cluster }: Scenario): PendingReplica[] {
    const change = this.before(node, event);
    const { space, owners = [] } = ringPlan(cluster);
    if (change === undefined || change.moving.length === 0) return [];
    const initial = ringOf(space, owners);
    const state = stateOfEvent(change, initial);
    const [now, next] = [state, stateAfterMovement(state)].map((each) =>
      ringOfOwners(initial, each),
    );
    const version = new RingVersion(change.epoch, now!, next);
    return version.replacedBy(key, cluster.store?.replicas ?? 0).flatMap(toPendingReplicas);
  }
}

function stateOfEvent(event: RingChangedEvent, initial: TokenRing): RingState {
  const { epoch, boot } = event;
  const addresses = (names: readonly string[]) => names.map((name) => parseAddress(name)!);
  const places = (named: RingChangedEvent['places']) => {
    return named.map(({ node, of }) => ({ node: parseAddress(node)!, of: parseAddress(of)! }));
  };
  const difference = {
    added: addresses(event.added),
    taken: addresses(event.taken),
    places: places(event.places),
  };
  return {
    epoch,
    coordinator: parseAddress(event.coordinator)!,
    boot,
    since: epoch,
    ...ownersOf(initial, difference),
    moving: addresses(event.moving),
    replacing: places(event.replacing),
  };
}

function toPendingReplicas({ pending, replaced }: Replacement): PendingReplica[] {
  if (replaced === undefined) return [];
  return [{ pending: nodeName(pending.address), replaced: nodeName(replaced.address) }];
}
