/**
 * Detects nodes that have left the cluster permanently, meaning that they are neither in the
 * membership view nor on the ring.
 */

import { type Address, type NodeName, parseAddress } from '../../host/base/address';
import type { RecordedEvent } from '../../host/base/message';
import type { NodeStatus } from '../node';
import type { RingStatus } from '../../hash-table/ring/ring-status';

/** The kinds of events that can change the membership view or the ring owners. */
const KINDS: readonly string[] = ['joined', 'removed', 'left', 'ringChanged'];

export class Departures {
  private involved: ReadonlySet<NodeName> = new Set();

  /** Whether an event may mean that a node has left the cluster. */
  mayCauseDeparture(event: RecordedEvent): boolean {
    return KINDS.includes(event.kind);
  }

  /** Adds nodes to the set that the next call of `collect` checks. */
  watch(nodes: readonly NodeName[]): void {
    this.involved = new Set([...this.involved, ...nodes]);
  }

  /** Returns the nodes that have left since the previous call, and those in the view or on the ring. */
  collect({ members, ring }: NodeStatus): { departed: Address[]; involved: Address[] } {
    const involved = new Set([...members, ...ownersOf(ring!)]);
    const gone = [...this.involved].filter((name) => !involved.has(name));
    this.involved = involved;
    const addressOf = (name: NodeName) => parseAddress(name)!;
    return { departed: gone.map(addressOf), involved: [...involved].map(addressOf) };
  }
}

/**
 * Returns the ring's owners, plus the nodes that are being added or removed by a running or queued
 * ring change.
 */
export function ownersOf({ owners, movement, next }: RingStatus): NodeName[] {
  const changes = movement === undefined ? next : [movement, ...next];
  return [...owners, ...changes.map(({ member }) => member)];
}
