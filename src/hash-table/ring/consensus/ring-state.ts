/**
 * The state that nodes agree on under the `operator` policy: the ring's owners and the queue of
 * changes. Each epoch has exactly one state, and states are immutable.
 */

import type { Address } from '../../../host/base/address';
import {
  type TokenRange,
  rangesContain,
  subtractRange,
  mergeRanges,
  countPositions,
} from '../placement/token-range';
import { newOwner, type Owner, type TokenRing } from '../placement/token-ring';
import type { NodeZone } from '../placement/zones';

/** Uniquely identifies a ring state. A node proposes at most one state per epoch and boot. */
export interface RingStateId {
  readonly epoch: number;
  /** The node that proposed the state. */
  readonly coordinator: Address;
  /** The proposer's boot number. */
  readonly boot: number;
}

/**
 * Records that `node` uses the tokens computed from another address, `of`, instead of its own. A
 * replacement node takes over tokens in this way.
 */
export interface TokenAssignment {
  readonly node: Address;
  readonly of: Address;
}

export interface Owners {
  /** The owners' addresses, as sorted, disjoint ranges. */
  readonly owners: readonly TokenRange[];
  /** The owners that have taken over another node's tokens, with the address of that node. */
  readonly places: readonly TokenAssignment[];
  /**
   * The owners and joining nodes whose zone differs from `TokenSpace.zoneOf`. An empty name means no
   * zone. Undefined instead of empty, so that a ring without zones keeps its released encoding.
   */
  readonly zones?: readonly NodeZone[] | undefined;
}

export interface RingState extends RingStateId, Owners {
  /**
   * The epoch in which a ring change last started or completed; never greater than `epoch`. Merely
   * queuing a change advances `epoch` but not `since`.
   */
  readonly since: number;
  /**
   * The nodes that are waiting to join or leave the ring, in order and without duplicates. A node
   * in this list is leaving if it is an owner, and joining otherwise. Only the first node's change
   * is in progress.
   */
  readonly moving: readonly Address[];
  /** For each joining node in `moving` that is a replacement, the owner that it replaces. */
  readonly replacing: readonly TokenAssignment[];
  /** The latest forced ring change; undefined if an operator has never forced one. */
  readonly forced?: ForcedChange | undefined;
}

export interface ForcedChange {
  /** The epoch of the ring state that the latest forced change created. */
  readonly epoch: number;
  /**
   * Nodes that were removed by force and have not been added back. They stay in `owners` until
   * their token ranges have been re-replicated.
   */
  readonly removed: readonly Address[];
}

/** The difference between a ring and the initial ring, which every node knows. */
export interface RingDifference {
  /** Owners that are not in the initial ring, sorted by address. */
  readonly added: readonly Address[];
  /** Initial owners that have since left the ring, sorted by address. */
  readonly taken: readonly Address[];
  readonly places: readonly TokenAssignment[];
  /** The nodes that joined with a zone that the initial ring does not give them, if any. */
  readonly zones?: readonly NodeZone[] | undefined;
}

/**
 * Returns the initial ring state (epoch 1), which comes from configuration instead of consensus.
 */
export function firstState(initial: TokenRing): RingState {
  const name = { epoch: 1, coordinator: 1, boot: 0 };
  return { ...name, since: 1, owners: initial.addresses, places: [], moving: [], replacing: [] };
}

export function isOwner({ owners }: Owners, node: Address): boolean {
  return rangesContain(owners, node);
}

export function countOwners({ owners }: Owners): number {
  return countPositions(owners);
}

export function isForceRemoved({ forced }: RingState, node: Address): boolean {
  return forced?.removed.includes(node) === true;
}

/** Returns the force-removed owners whose token ranges are still being re-replicated. */
export function forcedLeavers(state: RingState): Address[] {
  return state.forced?.removed.filter((node) => isOwner(state, node)) ?? [];
}

export function isMoving(state: RingState): boolean {
  return state.moving.length > 0 || forcedLeavers(state).length > 0;
}

/** Drops the zones of nodes that are neither owners nor waiting to join. */
export function withoutUnusedZones(state: RingState): RingState {
  if (state.zones === undefined) return state;
  const zones = state.zones.filter(
    ({ node }) => isOwner(state, node) || state.moving.includes(node),
  );
  return { ...state, zones: zones.length === 0 ? undefined : zones };
}

/** Returns the zone of an owner or a joining node. */
export function zoneIn(initial: TokenRing, { zones }: Owners, node: Address): string | undefined {
  const zone = zones?.find((each) => each.node === node)?.zone ?? initial.space.zoneOf(node);
  return zone === '' ? undefined : zone;
}

/** Returns the owners that vote on the next ring state. */
export function votersOf(state: RingState): Address[] {
  return [...addressesIn(state.owners)].filter((owner) => !isForceRemoved(state, owner));
}

/** Returns the node that is currently joining the ring, if any. */
export function joiningNode(state: RingState): Address | undefined {
  const [member] = state.moving;
  return member === undefined || isOwner(state, member) ? undefined : member;
}

/** Returns the nodes that hold replicas: the voting owners and the joining node, if any. */
export function participantsOf(state: RingState): Address[] {
  const joining = joiningNode(state);
  return joining === undefined ? votersOf(state) : [...votersOf(state), joining];
}

/**
 * Whether two ring states have the same owners and queued changes. Their epochs may differ, because
 * a no-op proposal also advances the epoch.
 */
export function isSameRing(a: RingState, b: RingState): boolean {
  return (
    a.since === b.since &&
    a.forced?.epoch === b.forced?.epoch &&
    a.moving.join() === b.moving.join()
  );
}

/** Yields each address in the ranges, in ascending order. */
export function* addressesIn(ranges: readonly TokenRange[]): Generator<Address> {
  for (const { first, last } of ranges) {
    for (let address = first; address <= last; address++) yield address;
  }
}

/** Returns the ring state after the active change completes and the next queued one begins. */
export function stateAfterMovement(state: RingState): RingState {
  const moved = afterFirstMove(state);
  return forcedLeavers(moved).reduce(
    (rest, node) => ({ ...rest, ...withoutOwner(rest, node) }),
    moved,
  );
}

/** Returns the ring state that results once all queued changes have completed. */
export function finalState(state: RingState): RingState {
  return isMoving(state) ? finalState(stateAfterMovement(state)) : state;
}

function afterFirstMove(state: RingState): RingState {
  const [member, ...moving] = state.moving;
  if (member === undefined) return state;
  const replacing = state.replacing.filter(({ node }) => node !== member);
  return { ...state, ...ownersAfter(state, member), moving, replacing };
}

function ownersAfter(state: RingState, member: Address): Owners {
  if (isOwner(state, member)) return withoutOwner(state, member);
  const replaced = state.replacing.find(({ node }) => node === member)?.of;
  if (replaced === undefined) return withOwner(state, member, findFreeTokens(state, member));
  const place = state.places.find(({ node }) => node === replaced)?.of ?? replaced;
  return withOwner(withoutOwner(state, replaced), member, place);
}

function withoutOwner({ owners, places }: Owners, member: Address): Owners {
  return {
    owners: subtractRange(owners, { first: member, last: member }),
    places: places.filter(({ node }) => node !== member),
  };
}

function withOwner({ owners, places }: Owners, node: Address, of: Address): Owners {
  return {
    owners: mergeRanges([...owners, { first: node, last: node }]),
    places: of === node ? places : [...places, { node, of }],
  };
}

/**
 * Returns the address from which a joining node's tokens are computed, normally its own. If the
 * node was replaced earlier and its replacement still uses those tokens, the node gets the tokens
 * of the replacement's address instead.
 */
function findFreeTokens(state: Owners, of: Address): Address {
  const holder = state.places.find((place) => place.of === of);
  return holder === undefined ? of : findFreeTokens(state, holder.node);
}

export function differenceFrom(
  initial: TokenRing,
  { owners, places, zones }: Owners,
): RingDifference {
  const added = initial.addresses.reduce<readonly TokenRange[]>(subtractRange, owners);
  const taken = owners.reduce<readonly TokenRange[]>(subtractRange, initial.addresses);
  return { added: [...addressesIn(added)], taken: [...addressesIn(taken)], places, zones };
}

/** Computes the ring's owners by applying a `RingDifference` to the initial ring. */
export function ownersOf(
  initial: TokenRing,
  { added, taken, places, zones }: RingDifference,
): Owners {
  const rangeOf = (address: Address) => ({ first: address, last: address });
  const left = taken.map(rangeOf).reduce<readonly TokenRange[]>(subtractRange, initial.addresses);
  return { owners: mergeRanges([...left, ...added.map(rangeOf)]), places, zones };
}

/** Builds a token ring from a list of owners, giving each of them incarnation 0. */
export function ringOfOwners(initial: TokenRing, owners: Owners): TokenRing {
  const { added, taken, places, zones = [] } = differenceFrom(initial, owners);
  const ownerAt = (node: Address) => newOwner(node, 0, zoneIn(initial, owners, node));
  const placed = places.map(({ node, of }): Owner => ({ ...ownerAt(node), place: of }));
  const moved = new Set(placed.map(({ address }) => address));
  const rezoned = zones.map(({ node }) => node).filter((node) => isOwner(owners, node));
  const own = [...new Set([...added, ...rezoned])].filter((address) => !moved.has(address));
  const joined = [...own.map(ownerAt), ...placed];
  const first = [...moved, ...own].filter((address) => initial.ownerOf(address) !== undefined);
  return initial.withChanges({ joined, left: [...taken, ...first] });
}
