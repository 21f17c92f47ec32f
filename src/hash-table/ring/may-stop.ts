/** Decides whether every key keeps its quorum if a node stops now. */

import type { Address } from '../../host/base/address';
import {
  isForceRemoved,
  isMoving,
  isOwner,
  participantsOf,
  ringOfOwners,
  stateAfterMovement,
} from './consensus/ring-state';
import { quorumSizeOf, type RingFacts, unavailableNodes } from './diagnosis';
import { splitRanges } from './placement/token-ring';
import { votesAt } from './range-votes';
import { RingVersion } from './ring-version';

/** Besides those that make a node unavailable, the conditions in which it may miss a write. */
const UNREADY = ['stopping', 'recovering', 'memoryFull'];

/**
 * Returns undefined if the node may stop. Otherwise, returns the nodes that it waits for. There are
 * none if some keys need this node even when every other one is available.
 */
export function stopWaitsFor(facts: RingFacts, self: Address): Address[] | undefined {
  const { state, initial, ring, replicas, pending } = facts;
  const unready = unreadyNodes(facts).filter((node) => node !== self);
  const next = isMoving(state) ? ringOfOwners(initial, stateAfterMovement(state)) : ring;
  const version = new RingVersion(0, ring, next);
  const hasQuorumAt = (position: number, lost: readonly Address[]) =>
    votesAt(
      version,
      position,
      replicas,
      ({ address }) => lost.includes(address) || isForceRemoved(state, address),
      pending,
    ) >= quorumSizeOf(facts);
  const failing = splitRanges([{ first: 0, last: ring.space.size - 1 }], [ring, next])
    .map(({ last }) => last)
    .filter((position) => !hasQuorumAt(position, [self, ...unready]));
  if (failing.length === 0) return undefined;
  const holders = failing
    .flatMap((position) =>
      [ring, next].flatMap((each) => each.preferenceListAt(position, replicas)),
    )
    .map(({ address }) => address);
  const awaited = unready.filter((node) => holders.includes(node));
  // A join can add the replica that is missing.
  return awaited.length > 0
    ? awaited
    : state.moving.filter((node) => !isOwner(state, node) && node !== self);
}

/** The failure detector takes many seconds, so this also counts a node that may be about to fail. */
function unreadyNodes(facts: RingFacts): Address[] {
  const { state, isSteady, conditionsOf } = facts;
  const unavailable = unavailableNodes(facts);
  return participantsOf(state).filter(
    (node) =>
      unavailable.includes(node) ||
      isSteady?.(node) === false ||
      conditionsOf(node).some((each) => UNREADY.includes(each)),
  );
}
