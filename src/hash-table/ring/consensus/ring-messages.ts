/** Operator commands and peer messages of the `operator` ring policy. */

import type { Address } from '../../../host/base/address';
import {
  address,
  counter,
  type Field,
  listOf,
  oneOf,
  optional,
  struct,
  text,
} from '../../../host/base/fields';
import { Catalog } from '../../../host/base/message';
import { type TokenRange, countPositions } from '../placement/token-range';
import { type Ballot, NO_VOTE, type Proposal } from './paxos';
import type { ForcedChange, TokenAssignment, RingState } from './ring-state';
import { OWNERS_MAX } from '../placement/token-ring';
import { type NodeZone, ZONE_LENGTH_MAX } from '../placement/zones';

/** An operator's command to add, remove or replace a ring owner. */
export type RingCommand =
  | { readonly kind: 'addOwner' | 'removeOwner'; readonly member: Address }
  /** Adds `member` with the tokens of the owner that it replaces. */
  | { readonly kind: 'replaceOwner'; readonly member: Address; readonly replaced: Address };

/**
 * An operator's command to remove dead owners from the ring without the agreement of a majority.
 * With an empty member list, it removes nobody and only lets owners that lost their storage vote
 * again.
 */
export interface ForceCommand {
  readonly kind: 'forceRemove';
  readonly members: readonly Address[];
}

const CONDITIONS = ['noVote', 'rebuilding', 'diskFull', 'memoryFull'] as const;
export type RingCondition = (typeof CONDITIONS)[number];

/**
 * Lists the sender's local problems that block ring changes. An empty list means that the sender
 * has recovered.
 */
export interface RingHealth {
  readonly kind: 'ringHealth';
  readonly conditions: readonly RingCondition[];
}

/** The Paxos prepare request (phase 1a) of a forced ring change. */
export interface ForcePrepare {
  readonly kind: 'ringForcePrepare';
  readonly epoch: number;
  readonly ballot: Ballot;
  /** The nodes to remove. */
  readonly members: readonly Address[];
}

/** Carries the newest ring state that the sender knows to be decided. */
export interface RingStateMessage extends RingState {
  readonly kind: 'ringState';
}

/** Messages of the Paxos instance that decides the state of one epoch. */
export type PaxosMessage =
  | ForcePrepare
  | { readonly kind: 'ringPrepare'; readonly epoch: number; readonly ballot: Ballot }
  | {
      readonly kind: 'ringPromise';
      readonly epoch: number;
      readonly ballot: Ballot;
      readonly accepted?: Proposal<RingState> | undefined;
    }
  | { readonly kind: 'ringAccept'; readonly ballot: Ballot; readonly value: RingState }
  | { readonly kind: 'ringAccepted'; readonly epoch: number; readonly ballot: Ballot }
  /** The sender rejects `ballot` because it has promised a higher one. */
  | {
      readonly kind: 'ringRejected';
      readonly epoch: number;
      readonly ballot: Ballot;
      readonly promised: Ballot;
    }
  /** The sender cannot vote, because it lost its acceptor state along with its storage. */
  | { readonly kind: 'ringForgotten' };

/** A prepare request for epoch 0. It has no effect, but a node answers it with its ring state. */
export const RING_PROBE: PaxosMessage = { kind: 'ringPrepare', epoch: 0, ballot: NO_VOTE.promised };

/** The sender has finished streaming for the ring change that began in `epoch`. */
export interface RingStreamed {
  readonly kind: 'ringStreamed';
  readonly epoch: number;
}

export type RingMessage =
  | RingStateMessage
  | PaxosMessage
  | RingStreamed
  | RingHealth
  | ForceCommand
  /** The sender rejects a forced removal because it considers this member to be up. */
  | { readonly kind: 'ringForceVeto'; readonly member: Address }
  | { readonly kind: 'addOwner'; readonly member: Address }
  | { readonly kind: 'removeOwner'; readonly member: Address }
  | { readonly kind: 'replaceOwner'; readonly member: Address; readonly replaced: Address };

/**
 * The maximum length of a list in a ring message. In practice, the message size limit is reached
 * first.
 */
export const COUNT_MAX = 0xffff;

export const places: Field<readonly TokenAssignment[]> = listOf(
  struct<TokenAssignment>({ node: address, of: address }),
  COUNT_MAX,
);

const ranges = listOf(struct<TokenRange>({ first: address, last: address }), COUNT_MAX);
/**
 * Encodes the ring's owners as ranges of node addresses. Receivers expand the ranges into lists, so
 * decoding rejects malformed or oversized ones.
 */
const owners: Field<readonly TokenRange[]> = {
  ...ranges,
  read: (reader) => {
    const read = ranges.read(reader);
    const areDisjoint = read.every(({ first }, i) => i === 0 || first > read[i - 1]!.last + 1);
    const areRanges = read.every(({ first, last }) => first <= last);
    if (!areDisjoint || !areRanges || countPositions(read) >= OWNERS_MAX) reader.refuse();
    return read;
  },
};

const members = listOf(address, COUNT_MAX);

export const zones: Field<readonly NodeZone[]> = listOf(
  struct<NodeZone>({ node: address, zone: text(ZONE_LENGTH_MAX) }),
  COUNT_MAX,
);

/** No epoch is this large, so it tells a state with zones from one without. */
const ZONES_MARK = [0xffff_ffff, 0xffff_ffff];
/**
 * The zones of a ring state, which take no bytes if there are none. The end of the state belongs to
 * `forced`, so they precede its epoch, after a mark.
 */
const leadingZones: Field<readonly NodeZone[] | undefined> = {
  ...optional(zones),
  size: (value) => (value === undefined ? 0 : 4 * ZONES_MARK.length + zones.size(value)),
  write: (value, writer) => {
    if (value === undefined) return;
    for (const word of ZONES_MARK) writer.u32(word);
    zones.write(value, writer);
  },
  read: (reader) => (reader.skipIfNext(ZONES_MARK) ? zones.read(reader) : undefined),
};

export const forced = struct<ForcedChange>({ epoch: counter, removed: members });
export const unforcedStateFields = {
  zones: leadingZones,
  epoch: counter,
  coordinator: address,
  boot: counter,
  since: counter,
  owners,
  places,
  moving: members,
  replacing: places,
};
/**
 * The wire fields of a ring state. They must come last in a message, because the optional `forced`
 * field is omitted when undefined.
 */
const stateFields = { ...unforcedStateFields, forced: optional(forced) };
export const ballot = struct<Ballot>({ round: counter, proposer: address, boot: counter });
export const proposal = struct<Proposal<RingState>>({
  ballot,
  value: struct<RingState>(stateFields),
});
const ofBallot = { epoch: counter, ballot };

export const ringMessages = Catalog.of<RingMessage>({
  ringState: { number: 48, fields: stateFields },
  ringStreamed: { number: 50, fields: { epoch: counter } },
  addOwner: { number: 51, fields: { member: address } },
  removeOwner: { number: 52, fields: { member: address } },
  replaceOwner: { number: 53, fields: { member: address, replaced: address } },
  ringPrepare: { number: 54, fields: ofBallot },
  ringPromise: { number: 55, fields: { ...ofBallot, accepted: optional(proposal) } },
  ringAccept: { number: 56, fields: { ballot, value: struct<RingState>(stateFields) } },
  ringAccepted: { number: 57, fields: ofBallot },
  ringRejected: { number: 58, fields: { ...ofBallot, promised: ballot } },
  ringForgotten: { number: 59, fields: {} },
  forceRemove: { number: 220, fields: { members } },
  ringForcePrepare: { number: 221, fields: { ...ofBallot, members } },
  ringForceVeto: { number: 222, fields: { member: address } },
  ringHealth: {
    number: 223,
    fields: { conditions: listOf(oneOf(...CONDITIONS), CONDITIONS.length) },
  },
});
