/**
 * Forced ring changes, which recover a cluster after a majority of the ring's owners have died or
 * lost their Paxos state.
 *
 * A forced change is decided by the ordinary Paxos instance, but with a different quorum: every
 * surviving node must accept it. That quorum intersects every majority that has a live member, so
 * no decision known to a survivor is undone. The dead owners stay on the ring while the survivors
 * stream their data to each other. A token range that lost its quorum therefore stays unavailable
 * until every surviving write is stored on a new quorum.
 */

import type { Address } from '../../../host/base/address';
import type { RejectedChange } from './change-queue';
import {
  forcedLeavers,
  isForceRemoved,
  joiningNode,
  countOwners,
  participantsOf,
  type RingState,
  stateAfterMovement,
  votersOf,
} from './ring-state';

/**
 * A forced ring change skips this many epochs, so that it supersedes anything that the removed
 * owners decided on their own.
 */
export const SKIPPED_EPOCHS = 1_000_000;
/** The maximum number of previously force-removed nodes that a ring state lists. */
const REMEMBERED_MAX = 100;

/**
 * Returns the number of the Paxos instance that decided a ring state. It equals the state's epoch,
 * except after a forced change, which skips epochs.
 */
export function instanceOf({ epoch, forced }: RingState): number {
  return forced?.epoch === epoch ? epoch - SKIPPED_EPOCHS : epoch;
}

/**
 * Returns the ring state that results from removing `members` by force. Queued ring changes are
 * canceled. The change in progress continues if possible, because its pending replicas may hold the
 * last copy of a key. If `members` is empty, the ring stays the same, and the new state only lets
 * owners that lost their Paxos state vote again.
 */
export function forcedState(
  state: RingState,
  members: readonly Address[],
  replicas: number,
): RingState {
  const epoch = state.epoch + 1 + SKIPPED_EPOCHS;
  const earlier = (state.forced?.removed ?? []).slice(-REMEMBERED_MAX);
  const removed = [...new Set([...earlier, ...forcedLeavers(state), ...members])];
  const reset = { ...state, epoch, forced: { epoch, removed } };
  if (members.length === 0) return reset;
  const moving = state.moving.slice(0, 1).filter((node) => !members.includes(node));
  const replacing = state.replacing.filter(({ node }) => moving.includes(node));
  const next = { ...reset, since: epoch, moving, replacing };
  const canContinue =
    joiningNode(next) !== undefined || countOwners(stateAfterMovement(next)) >= replicas;
  return canContinue ? next : { ...next, moving: [] };
}

/** Whether a forced ring change newer than `epoch` has already removed all of `members`. */
export function isForcedSince(
  state: RingState,
  epoch: number,
  members: readonly Address[],
): boolean {
  return (state.forced?.epoch ?? 0) > epoch && members.every((node) => isForceRemoved(state, node));
}

/** Returns the reason why `members` cannot be force-removed now, or undefined if they can. */
export function validateForcedChange(
  state: RingState,
  members: readonly Address[],
  isUp: (node: Address) => boolean,
): RejectedChange | undefined {
  const participants = participantsOf(state);
  for (const member of members) {
    if (isUp(member)) return { member, reason: 'it is up' };
    if (!participants.includes(member) && !isForceRemoved(state, member)) {
      return { member, reason: 'it is not on the ring' };
    }
  }
  if (votersOf(state).every((voter) => members.includes(voter))) {
    return { member: members[0]!, reason: 'too few owners would be left' };
  }
  const member = participants.find((node) => !members.includes(node) && !isUp(node));
  return member === undefined ? undefined : { member, reason: 'it is down and was not named' };
}
