/** Tells who has left a cluster for good: it was in it, and is neither there nor an owner any more. */

import { type Address, type NodeName, parseAddress } from '../address';
import type { RecordedEvent } from '../message';
import type { NodeStatus } from '../node';

/** Events by which nodes come and go, or become owners and cease to be. */
const KINDS: readonly string[] = ['joined', 'removed', 'left', 'ringChanged'];

export class Departures {
  private involved: ReadonlySet<NodeName> = new Set();

  /** Whether somebody may have left by it. */
  canFollow(event: RecordedEvent): boolean {
    return KINDS.includes(event.kind);
  }

  /** Who has left since it was called last. */
  since({ members, ring }: NodeStatus): Address[] {
    const { owners, movement, next } = ring!;
    const coming = movement === undefined ? next : [movement, ...next];
    const involved = new Set([...members, ...owners, ...coming.map(({ member }) => member)]);
    const gone = [...this.involved].filter((name) => !involved.has(name));
    this.involved = involved;
    return gone.map((name) => parseAddress(name)!);
  }
}
