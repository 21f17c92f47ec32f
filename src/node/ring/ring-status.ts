/** What an operator wants to know of the ring: who owns it, what changes, and what that waits for. */

import { type NodeName, nodeName } from '../address';
import { forcedLeavers, isOwner, type RingState } from './ring-state';

/** Who comes to the ring, or leaves it. */
export interface RingChange {
  readonly member: NodeName;
  readonly change: 'comes' | 'goes';
  /** The owner whose place it takes, where it takes one's. */
  readonly replaces?: NodeName | undefined;
}

/** The change that is under way, and how far it is. */
export interface RingMovement extends RingChange {
  /** Who has all that it gains by it ... */
  readonly ready: readonly NodeName[];
  /** ... and who does not: the change waits for these. */
  readonly awaited: readonly NodeName[];
}

/** What becomes of the ring, as far as a node knows: the first owner that is up is told how far a movement is. */
export interface RingStatus {
  readonly epoch: number;
  readonly owners: readonly NodeName[];
  readonly movement?: RingMovement | undefined;
  /** What comes after it. */
  readonly next: readonly RingChange[];
}

/** Who is to come and to go, in their order. */
export function changesIn(state: RingState): RingChange[] {
  return [...forcedLeavers(state), ...state.moving].map((member) => {
    const replaced = state.replacing.find(({ node }) => node === member);
    return {
      member: nodeName(member),
      change: isOwner(state, member) ? 'goes' : 'comes',
      replaces: replaced && nodeName(replaced.of),
    };
  });
}
