/** Tracks which version of the operator-managed ring each node used over time. */

import { toSimulationEvent, type RingChangedEvent } from '../../history/event';
import { nodeName } from '../../host/base/address';
import type { Replacement } from '../../hash-table/ring/ring-version';
import type { EventView } from '../../host/base/events';
import type { ExplainContext } from '../types';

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
    const changed = toSimulationEvent(event);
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
  pendingAt(node: string, event: number, key: string, context: ExplainContext): PendingReplica[] {
    const change = this.before(node, event);
    if (change === undefined || change.moving.length === 0) return [];
    const version = context.trace.ring.versionAt(change.epoch);
    const { replicas } = context.scenario.cluster.store!;
    return version.replacedBy(key, replicas).flatMap(toPendingReplicas);
  }
}

function toPendingReplicas({ pending, replaced }: Replacement): PendingReplica[] {
  if (replaced === undefined) return [];
  return [{ pending: nodeName(pending.address), replaced: nodeName(replaced.address) }];
}
