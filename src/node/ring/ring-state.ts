/**
 * What the operator's nodes agree on: who owns the ring, and who is to come or to go. Of each epoch there is one
 * state (`ring-consensus.ts`). Immutable; a newer one replaces an older one.
 */

import type { Address } from '../address';
import { type Arc, arcsHold, arcsWithout, mergeArcs, positionsIn } from './arcs';
import type { Owner, TokenRing } from './token-ring';

/** Names a state: nobody makes two of one epoch in one boot. */
export interface RingName {
  readonly epoch: number;
  /** Who proposed it, ... */
  readonly coordinator: Address;
  /** ... and in which of its boots. */
  readonly boot: number;
}

/** A node that stands where another did: it has the tokens of that one in the place of its own. */
export interface Place {
  readonly node: Address;
  readonly of: Address;
}

/** Who owns the ring. */
export interface Owners {
  /** Ranges of addresses, in rising order and apart. */
  readonly owners: readonly Arc[];
  /** Of owners that do not have their own tokens. */
  readonly places: readonly Place[];
}

export interface RingState extends RingName, Owners {
  /**
   * The epoch from which on the present ring and the next have been these: while a movement is under way others
   * may come to wait for their turn.
   */
  readonly since: number;
  /**
   * Who is to come, where it is no owner, or to go, where it is one. The first does now, the others wait for
   * their turn.
   */
  readonly moving: readonly Address[];
  /** Of those who are to come: the owner whose place each takes, where it takes one's. */
  readonly replacing: readonly Place[];
  /** Undefined until an operator first forces a change (`forced-change.ts`). */
  readonly forced?: Forced | undefined;
}

export interface Forced {
  /** The epoch of the latest forced state. */
  readonly epoch: number;
  /** Force-removed nodes that were not added again. Those still in `owners` leave when the active movement ends. */
  readonly removed: readonly Address[];
}

/** How a ring differs from that of the start, which all know. */
export interface Difference {
  /** Owners that were none at the start, by address. */
  readonly added: readonly Address[];
  /** Owners at the start that are none any more, by address. */
  readonly taken: readonly Address[];
  readonly places: readonly Place[];
}

/** The ring as it was set up. */
export function firstState(initial: TokenRing): RingState {
  const name = { epoch: 1, coordinator: 1, boot: 0 };
  return { ...name, since: 1, owners: initial.addresses, places: [], moving: [], replacing: [] };
}

export function isOwner({ owners }: Owners, node: Address): boolean {
  return arcsHold(owners, node);
}

export function ownersIn({ owners }: Owners): number {
  return positionsIn(owners);
}

export function isForceRemoved({ forced }: RingState, node: Address): boolean {
  return forced?.removed.includes(node) === true;
}

/** Force-removed owners whose token ranges are still being restored. */
export function forcedLeavers(state: RingState): Address[] {
  return state.forced?.removed.filter((node) => isOwner(state, node)) ?? [];
}

export function isMoving(state: RingState): boolean {
  return state.moving.length > 0 || forcedLeavers(state).length > 0;
}

/** The owners that decide the next state. */
export function votersOf(state: RingState): Address[] {
  return [...addressesIn(state.owners)].filter((owner) => !isForceRemoved(state, owner));
}

/** The node that the active movement adds, if any. */
export function joiningNode(state: RingState): Address | undefined {
  const [member] = state.moving;
  return member === undefined || isOwner(state, member) ? undefined : member;
}

/** The nodes that hold replicas: the voters and the joining node. */
export function participantsOf(state: RingState): Address[] {
  const joining = joiningNode(state);
  return joining === undefined ? votersOf(state) : [...votersOf(state), joining];
}

/** Whether two states say the same of who owns the ring, and who is to: some are agreed on only for the votes. */
export function isSameRing(a: RingState, b: RingState): boolean {
  return (
    a.since === b.since &&
    a.forced?.epoch === b.forced?.epoch &&
    a.moving.join() === b.moving.join()
  );
}

/** Each address in ranges, in rising order. */
export function* addressesIn(ranges: readonly Arc[]): Generator<Address> {
  for (const { first, last } of ranges) {
    for (let address = first; address <= last; address++) yield address;
  }
}

/** The state when its movement has ended: whoever was to come or to go has, and the next one's turn is there. */
export function stateAfter(state: RingState): RingState {
  const moved = afterFirstMove(state);
  return forcedLeavers(moved).reduce((rest, node) => ({ ...rest, ...without(rest, node) }), moved);
}

function afterFirstMove(state: RingState): RingState {
  const [member, ...moving] = state.moving;
  if (member === undefined) return state;
  const replacing = state.replacing.filter(({ node }) => node !== member);
  return { ...state, ...ownersAfter(state, member), moving, replacing };
}

function ownersAfter(state: RingState, member: Address): Owners {
  if (isOwner(state, member)) return without(state, member);
  const replaced = state.replacing.find(({ node }) => node === member)?.of;
  if (replaced === undefined) return withOwner(state, member, freePlace(state, member));
  const place = state.places.find(({ node }) => node === replaced)?.of ?? replaced;
  return withOwner(without(state, replaced), member, place);
}

function without({ owners, places }: Owners, member: Address): Owners {
  return {
    owners: arcsWithout(owners, { first: member, last: member }),
    places: places.filter(({ node }) => node !== member),
  };
}

function withOwner({ owners, places }: Owners, node: Address, of: Address): Owners {
  return {
    owners: mergeArcs([...owners, { first: node, last: node }]),
    places: of === node ? places : [...places, { node, of }],
  };
}

/** A newcomer's own tokens; where another has those, that one's own, and so on. */
function freePlace(state: Owners, of: Address): Address {
  const holder = state.places.find((place) => place.of === of);
  return holder === undefined ? of : freePlace(state, holder.node);
}

export function differenceFrom(initial: TokenRing, { owners, places }: Owners): Difference {
  const added = initial.addresses.reduce<readonly Arc[]>(arcsWithout, owners);
  const taken = owners.reduce<readonly Arc[]>(arcsWithout, initial.addresses);
  return { added: [...addressesIn(added)], taken: [...addressesIn(taken)], places };
}

/** The owners of a ring that differs so from that of the start. */
export function ownersOf(initial: TokenRing, { added, taken, places }: Difference): Owners {
  const rangeOf = (address: Address) => ({ first: address, last: address });
  const left = taken.map(rangeOf).reduce<readonly Arc[]>(arcsWithout, initial.addresses);
  return { owners: mergeArcs([...left, ...added.map(rangeOf)]), places };
}

/** The ring of these owners, each in its first life. */
export function ringOfOwners(initial: TokenRing, owners: Owners): TokenRing {
  const { added, taken, places } = differenceFrom(initial, owners);
  const placed = places.map(({ node: address, of }): Owner => ({
    address,
    incarnation: 0,
    place: of,
  }));
  const moved = new Set(placed.map(({ address }) => address));
  const own = added.filter((address) => !moved.has(address));
  const joined = [...own.map((address): Owner => ({ address, incarnation: 0 })), ...placed];
  const first = [...moved].filter((address) => initial.ownerOf(address) !== undefined);
  return initial.changed({ joined, left: [...taken, ...first] });
}
