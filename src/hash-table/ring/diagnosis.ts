/**
 * Diagnoses problems that block ring changes or reduce redundancy, and estimates the data that a
 * forced change could lose.
 */

import type { Address } from '../../host/base/address';
import type { Contact } from '../../host/base/contact';
import { votesAt } from './range-votes';
import { rebuildSourceCount } from './rebuild-sources';
import { RingVersion } from './ring-version';
import type { PendingRule } from './placement/ring-settings';
import { countPositions } from './placement/token-range';
import type { RingCondition } from './consensus/ring-messages';
import {
  isForceRemoved,
  isMoving,
  isOwner,
  countOwners,
  participantsOf,
  ringOfOwners,
  type RingState,
  stateAfterMovement,
  votersOf,
} from './consensus/ring-state';
import { type Owner, splitRanges, type TokenRing } from './placement/token-ring';

/** The conditions that a node reports in its handshake messages. */
export const NODE_CONDITIONS = [
  'diskStalled',
  'noSpace',
  'keysBlocked',
  'stopping',
  'saturated',
  'streamStalled',
  'needsSalvage',
  'unreachable',
  'recovering',
  'diskSlow',
] as const;
export type NodeCondition = (typeof NODE_CONDITIONS)[number];

/** The conditions in which a node is up, but does not count toward a read or a write quorum. */
const UNAVAILABLE = ['rebuilding', 'needsSalvage', 'diskStalled', 'noSpace'];

/** One node's knowledge of the ring and its owners. */
export interface RingFacts {
  readonly state: RingState;
  /** The token ring of the owners in `state`, without any change that is still in progress. */
  readonly ring: TokenRing;
  readonly initial: TokenRing;
  readonly replicas: number;
  readonly pending: PendingRule;
  readonly readQuorum: number;
  readonly writeQuorum: number;
  /** Nodes that have not finished streaming for the active ring change. */
  readonly awaited: readonly Address[];
  /** The cluster's members, which include the owners even if every node has lost the ring. */
  readonly members?: readonly Address[];
  /** The zone with which a member was started. */
  readonly zoneOf?: ((node: Address) => string | undefined) | undefined;
  /** The address that a member advertises. */
  readonly contactOf?: (node: Address) => Contact | undefined;
  /** Whether a member answers this node at that address. */
  readonly isConnected?: (node: Address) => boolean;
  /** Whether a member is running, but some of its peers cannot reach it at that address. */
  readonly isUnreachable?: (node: Address) => boolean;
  readonly isUp: (node: Address) => boolean;
  readonly conditionsOf: (node: Address) => readonly (RingCondition | NodeCondition)[];
}

/** The problems that block ring changes until a node returns or an operator intervenes. */
const BLOCKING = [
  'noMajority',
  'noQuorum',
  'movementStuck',
  'rebuildStuck',
  'joinerDown',
  'votesLost',
  'diskFull',
  'memoryFull',
  'streamStalled',
  'needsSalvage',
] as const;

export type RingProblemCause =
  | (typeof BLOCKING)[number]
  | 'diskStalled'
  | 'noSpace'
  | 'keysBlocked'
  | 'unreachable'
  | 'pendingUnavailable'
  | 'ownerDown'
  | 'leaverDown'
  | 'rebuilding'
  | 'noVote'
  | 'tooFewOwners'
  | 'removedNodeUp';

export interface DiagnosedProblem {
  readonly cause: RingProblemCause;
  /** The nodes that the problem concerns; at least one. */
  readonly nodes: readonly Address[];
}

export function isBlocking({ cause }: DiagnosedProblem): boolean {
  return (BLOCKING as readonly RingProblemCause[]).includes(cause);
}

/** Returns all problems with the ring, in the order in which they should be fixed. */
export function diagnose(facts: RingFacts): DiagnosedProblem[] {
  const { state, isUp, replicas } = facts;
  const down = participantsOf(state).filter((node) => !isUp(node));
  const areVotesLost = down.length === 0 && !canDecide(facts);
  const hasShrunk = state.forced !== undefined && !isMoving(state) && countOwners(state) < replicas;
  const known = new Set([...participantsOf(state), ...(facts.members ?? [])]);
  const damaged = nodesWith(facts, 'needsSalvage', [...known]);
  const rebuilding = nodesWith(facts, 'rebuilding').filter((node) => !damaged.includes(node));
  const problems: DiagnosedProblem[] = [
    { cause: 'needsSalvage', nodes: damaged },
    { cause: 'unreachable', nodes: [...known].filter((node) => facts.isUnreachable?.(node)) },
    ...(down.length === 0 ? [] : [{ cause: effectOfOutage(facts, down), nodes: down }]),
    { cause: 'pendingUnavailable', nodes: changeCostOf(facts).nodes },
    { cause: 'diskStalled', nodes: nodesWith(facts, 'diskStalled') },
    { cause: 'noSpace', nodes: nodesWith(facts, 'noSpace') },
    { cause: 'diskFull', nodes: nodesWith(facts, 'diskFull') },
    { cause: 'memoryFull', nodes: nodesWith(facts, 'memoryFull') },
    { cause: 'streamStalled', nodes: nodesWith(facts, 'streamStalled') },
    { cause: areVotesLost ? 'votesLost' : 'noVote', nodes: nodesWith(facts, 'noVote') },
    { cause: 'rebuilding', nodes: rebuilding },
    { cause: 'keysBlocked', nodes: nodesWith(facts, 'keysBlocked') },
    { cause: 'tooFewOwners', nodes: hasShrunk ? votersOf(state) : [] },
    { cause: 'removedNodeUp', nodes: state.forced?.removed.filter(isUp) ?? [] },
  ];
  return problems.filter(({ nodes }) => nodes.length > 0);
}

/** How much data may be lost, as fractions of the key space from 0 to 1. */
export interface Exposure {
  /**
   * The fraction of keys that have lost at least W replicas, so acknowledged writes may be gone. It
   * includes the keys counted in `lost`.
   */
  readonly atRisk: number;
  /** The fraction of keys that have lost all of their replicas. */
  readonly lost: number;
}

/**
 * Estimates how much data may be lost because owners are down, force-removed or still rebuilding.
 */
export function exposureOf(facts: RingFacts): Exposure {
  const isIntact = (node: Address) =>
    isServing(facts, node) && !facts.conditionsOf(node).includes('rebuilding');
  const copies = Math.min(facts.replicas, countOwners(facts.state));
  return {
    atRisk: fractionBelow(facts, Math.max(1, copies - facts.writeQuorum + 1), isIntact),
    lost: fractionBelow(facts, 1, isIntact),
  };
}

/** The fraction of the key space with too few live replicas for reads or writes; see also `changeCostOf`. */
export function unavailableFraction(facts: RingFacts): number {
  return fractionBelow(facts, quorumSizeOf(facts), (node) => isServing(facts, node));
}

/**
 * An upper bound for the fraction of the key space in which reads or writes fail. It also counts the
 * ring change, and nodes that are up but unavailable, which may still serve some requests.
 */
export function failingFraction(facts: RingFacts): number {
  const unavailable = unavailableNodes(facts);
  const counts = (node: Address) => isServing(facts, node) && !unavailable.includes(node);
  return fractionBelow(facts, quorumSizeOf(facts), counts) + changeCostOf(facts).lost;
}

/** Returns the replicas and pending replicas that do not count toward a quorum. */
export function unavailableNodes({
  state,
  isUp,
  isUnreachable,
  conditionsOf,
}: RingFacts): Address[] {
  return participantsOf(state).filter(
    (node) =>
      !isUp(node) ||
      isUnreachable?.(node) === true ||
      conditionsOf(node).some((each) => UNAVAILABLE.includes(each)),
  );
}

/** What a ring change costs because of its unavailable pending replicas. Canceling it undoes that. */
export interface ChangeCost {
  /** The pending replicas that cause the cost; empty if there is none. */
  readonly nodes: readonly Address[];
  /** The fraction of the key space that has no quorum, but would have one without the change. */
  readonly lost: number;
  /** The fraction that tolerates no further failure, but would without the change. */
  readonly atRisk: number;
}

export function changeCostOf(facts: RingFacts): ChangeCost {
  const { state, initial, ring, replicas } = facts;
  const unavailable = isMoving(state) ? unavailableNodes(facts) : [];
  if (unavailable.length === 0) return { nodes: [], lost: 0, atRisk: 0 };
  const isLost = ({ address }: Owner) =>
    unavailable.includes(address) || isForceRemoved(state, address);
  const next = ringOfOwners(initial, stateAfterMovement(state));
  const version = new RingVersion(0, ring, next);
  const quorum = quorumSizeOf(facts);
  const { size } = ring.space;
  const nodes = new Set<Address>();
  let lost = 0;
  let atRisk = 0;
  for (const { first, last } of splitRanges([{ first: 0, last: size - 1 }], [ring, next])) {
    const usual = ring.preferenceListAt(last, replicas).filter((each) => !isLost(each)).length;
    const votes = votesAt(version, last, replicas, isLost, facts.pending);
    if (votes === usual || votes > quorum || usual < quorum) continue;
    if (votes < quorum) lost += last - first + 1;
    else atRisk += last - first + 1;
    for (const { pending } of version.replacedAt(last, replicas))
      if (isLost(pending)) nodes.add(pending.address);
  }
  return { nodes: [...nodes], lost: lost / size, atRisk: atRisk / size };
}

export function quorumSizeOf({ state, readQuorum, writeQuorum }: RingFacts): number {
  return Math.min(Math.max(readQuorum, writeQuorum), countOwners(state));
}

function effectOfOutage(facts: RingFacts, down: readonly Address[]): RingProblemCause {
  if (!canDecide(facts)) return 'noMajority';
  if (down.every((node) => !isOwner(facts.state, node))) return 'joinerDown';
  if (unavailableFraction(facts) > 0) return 'noQuorum';
  if (facts.awaited.some((node) => down.includes(node))) return 'movementStuck';
  if (isRebuildStuck(facts)) return 'rebuildStuck';
  const next = stateAfterMovement(facts.state);
  return down.some((node) => isOwner(next, node)) ? 'ownerDown' : 'leaverDown';
}

/**
 * Whether enough owners are up for Paxos to decide a ring change. An owner that has lost its Paxos
 * state needs a majority of the other owners to regain its vote.
 */
function canDecide(facts: RingFacts): boolean {
  const voters = votersOf(facts.state);
  const voteless = nodesWith(facts, 'noVote');
  if (voteless.length === voters.length) return true;
  const able = voters.filter((node) => facts.isUp(node) && !voteless.includes(node));
  return 2 * able.length > voters.length - Math.min(voteless.length, 1);
}

/**
 * Whether some node cannot finish rebuilding its lost data. For each token range, a rebuild
 * requires that enough replicas are up and intact, or that all replicas are up.
 */
function isRebuildStuck(facts: RingFacts): boolean {
  const { isUp } = facts;
  const rebuilding = nodesWith(facts, 'rebuilding');
  const isStuck = (nodes: readonly Address[]) => {
    const intact = nodes.filter((node) => isUp(node) && !rebuilding.includes(node));
    const isRebuilt = nodes.some((node) => rebuilding.includes(node));
    return isRebuilt && !nodes.every(isUp) && intact.length < rebuildSourceCount(facts);
  };
  return fractionWhere(facts, isStuck) > 0;
}

function nodesWith(
  { state, isUp, conditionsOf }: RingFacts,
  condition: RingCondition | NodeCondition,
  among = participantsOf(state),
): Address[] {
  return among.filter((node) => isUp(node) && conditionsOf(node).includes(condition));
}

function isServing({ state, isUp }: RingFacts, node: Address): boolean {
  return isUp(node) && !isForceRemoved(state, node);
}

/** The fraction of the key space in which fewer than `count` replicas pass a test. */
function fractionBelow(facts: RingFacts, count: number, test: (node: Address) => boolean): number {
  return fractionWhere(facts, (nodes) => nodes.filter(test).length < count);
}

function fractionWhere(
  { ring, replicas }: RingFacts,
  test: (replicas: readonly Address[]) => boolean,
): number {
  const { size } = ring.space;
  const ranges = splitRanges([{ first: 0, last: size - 1 }], [ring]).filter(({ last }) =>
    test(ring.preferenceListAt(last, replicas).map(({ address }) => address)),
  );
  return countPositions(ranges) / size;
}
