/** Tracks which ring each node used over time. */

import { toSimulationEvent, type MemberEvent, type RingChangedEvent } from '../../history/event';
import { nodeName } from '../../host/base/address';
import type { Replacement } from '../../hash-table/ring/ring-version';
import { type EventView, hasKind } from '../../host/base/events';
import type { ExplainContext } from '../model/types';

/** A pending replica and the current replica that it replaces. */
export interface PendingReplica {
  readonly pending: string;
  readonly replaced: string;
}

export class RingHistory {
  /** Each node's ring changes, oldest first. */
  private readonly changes = new Map<string, RingChangedEvent[]>();
  /** By node and member, the changes of a view from the first removal on. */
  private readonly views = new Map<string, MemberEvent[]>();

  on(event: EventView): void {
    if (hasKind(event, ['removed', 'left', 'joined', 'returned'])) {
      const pair = `${nodeName(event.node)} ${nodeName(event.data.member)}`;
      if (isRemoval(event) && !this.views.has(pair)) this.views.set(pair, []);
      this.views.get(pair)?.push(toSimulationEvent(event));
    }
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

  epochBefore(node: string, event: number): number {
    return this.before(node, event)?.epoch ?? 1;
  }

  /** Returns the removal because of which a member was not in a node's view at an event. */
  removalBefore(node: string, member: string, event: number): MemberEvent | undefined {
    const last = this.views.get(`${node} ${member}`)?.findLast(({ id }) => id < event);
    return last && isRemoval(last) ? last : undefined;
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

function isRemoval({ kind }: { readonly kind: string }): boolean {
  return kind === 'removed' || kind === 'left';
}

function toPendingReplicas({ pending, replaced }: Replacement): PendingReplica[] {
  if (replaced === undefined) return [];
  return [{ pending: nodeName(pending.address), replaced: nodeName(replaced.address) }];
}
