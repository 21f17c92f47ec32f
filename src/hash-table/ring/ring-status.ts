/** The ring status shown to operators: the owners, pending changes and streaming progress. */

import { type NodeName, nodeName } from '../../host/base/address';
import { forcedLeavers, isOwner, type RingState } from './consensus/ring-state';

/** A node that is joining (`comes`) or leaving (`goes`) the ring. */
export interface RingChange {
  readonly member: NodeName;
  readonly change: 'comes' | 'goes';
  /** The owner that the joining node replaces, if any. */
  readonly replaces?: NodeName | undefined;
}

/** The active ring change and its streaming progress. */
export interface RingMovement extends RingChange {
  /** Nodes that have finished streaming their new token ranges. */
  readonly ready: readonly NodeName[];
  /** Nodes that are still streaming. The change completes when this list is empty. */
  readonly awaited: readonly NodeName[];
}

/**
 * The status of the ring as seen by one node. Only the leader for ring changes, which is the first
 * live owner, collects streaming progress.
 */
export interface RingStatus {
  readonly epoch: number;
  readonly owners: readonly NodeName[];
  readonly movement?: RingMovement | undefined;
  /** Changes queued behind the active one, in order. */
  readonly next: readonly RingChange[];
}

/** Lists the active and queued changes, in order. */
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
