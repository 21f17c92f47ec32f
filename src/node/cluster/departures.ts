/**
 * Detects nodes that have left the cluster permanently: they are no longer in the view or on the
 * ring.
 */

import { type Address, type NodeName, parseAddress } from '../address';
import type { RecordedEvent } from '../message';
import type { NodeStatus } from '../node';
import type { RingStatus } from '../ring/ring-status';

/** Events that can change the view or the set of owners. */
const KINDS: readonly string[] = ['joined', 'removed', 'left', 'ringChanged'];

export class Departures {
  private involved: ReadonlySet<NodeName> = new Set();

  /** Whether an event may have caused a departure. */
  mayCauseDeparture(event: RecordedEvent): boolean {
    return KINDS.includes(event.kind);
  }

  /** Makes the next call of `since` consider these nodes too. */
  watch(nodes: readonly NodeName[]): void {
    this.involved = new Set([...this.involved, ...nodes]);
  }

  /** Returns the nodes that have left since the previous call. */
  collectDeparted({ members, ring }: NodeStatus): Address[] {
    const involved = new Set([...members, ...ownersOf(ring!)]);
    const gone = [...this.involved].filter((name) => !involved.has(name));
    this.involved = involved;
    return gone.map((name) => parseAddress(name)!);
  }
}

/** The ring's owners, and the nodes in its active or queued changes. */
export function ownersOf({ owners, movement, next }: RingStatus): NodeName[] {
  const changes = movement === undefined ? next : [movement, ...next];
  return [...owners, ...changes.map(({ member }) => member)];
}
