/** Tells who has left a cluster for good: it was in it, and is neither there nor an owner any more. */

import { type Address, type NodeName, parseAddress } from '../address';
import type { RecordedEvent } from '../message';
import type { NodeStatus } from '../node';
import type { RingStatus } from '../ring/ring-status';

/** Events by which nodes come and go, or become owners and cease to be. */
const KINDS: readonly string[] = ['joined', 'removed', 'left', 'ringChanged'];

export class Departures {
  private involved: ReadonlySet<NodeName> = new Set();

  /** Whether somebody may have left by it. */
  canFollow(event: RecordedEvent): boolean {
    return KINDS.includes(event.kind);
  }

  /** Makes the next call of `since` consider these nodes too. */
  watch(nodes: readonly NodeName[]): void {
    this.involved = new Set([...this.involved, ...nodes]);
  }

  /** Who has left since it was called last. */
  since({ members, ring }: NodeStatus): Address[] {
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
