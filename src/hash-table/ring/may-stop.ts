/** Decides whether a node may stop now: no key may lose its quorum, nor the ring its majority. */

import type { Address } from '../../host/base/address';
import {
  countOwners,
  finalState,
  isForceRemoved,
  isMoving,
  isOwner,
  participantsOf,
  ringOfOwners,
  stateAfterMovement,
  votersOf,
} from './consensus/ring-state';
import { quorumSizeOf, type RingFacts, unavailableNodes } from './diagnosis';
import { splitRanges } from './placement/token-ring';
import { votesAt } from './range-votes';
import { RingVersion } from './ring-version';

/** Besides those that make a node unavailable, the conditions in which it may miss a write. */
const UNREADY = ['stopping', 'recovering', 'memoryFull', 'diskSlow'];

export interface StopFacts extends RingFacts {
  readonly self: Address;
  /** Whether this node answers requests at a ring position, which it does not during a rebuild. */
  readonly isIntactAt: (position: number) => boolean;
  /** Whether a peer answers in time, and has run for long enough to have reported its conditions. */
  readonly isSteady: (peer: Address) => boolean;
  /** The nodes that do not answer a peer in time, by its own report. */
  readonly unreachedBy: (peer: Address) => readonly Address[];
}

/** Two nodes that are running, but cannot work together. */
type Link = readonly [Address, Address];

export interface StopObstacle {
  /** What the stop would cost. */
  readonly loss: 'quorum' | 'majority';
  /** Whether the stop would cost as much at any later time. */
  readonly isFinal: boolean;
  /** The nodes whose return ends the wait. Empty if it is final, or only a ring change must finish. */
  readonly awaited: readonly Address[];
  /** One of the broken links that cause the wait, if any does. */
  readonly link?: Link | undefined;
}

/** Returns undefined if the node may stop. */
export function findStopObstacle(facts: StopFacts): StopObstacle | undefined {
  const { self, state, isSteady, conditionsOf } = facts;
  const others = participantsOf(state).filter((node) => node !== self);
  const unavailable = unavailableNodes(facts);
  const isImpaired = (node: Address) =>
    unavailable.includes(node) || conditionsOf(node).some((each) => UNREADY.includes(each));
  // The failure detector takes many seconds, so a peer that may be about to fail does not count.
  const unready = others.filter((node) => !isSteady(node) || isImpaired(node));
  const unreadable = others.filter((node) => !isSteady(node) || isRebuilding(facts, node));
  const writes = new Quorums(facts, unready);
  const reads = new Quorums(facts, unreadable);
  const failing = writes.positions.filter((each) => writes.isAtRisk(each) || reads.isAtRisk(each));

  // Without a majority of the owners, every node fails its health check and gets no more clients.
  const isMajority = (nodes: readonly Address[]) =>
    2 * nodes.filter((node) => isOwner(state, node)).length > countOwners(state);
  const losesMajority =
    votersOf(state).includes(self) &&
    !isMajority(others.filter((node) => !unready.includes(node))) &&
    mayServeKeys(facts, reads);
  if (failing.length === 0 && !losesMajority) return undefined;

  const loss = failing.length > 0 ? 'quorum' : 'majority';
  const curable = failing.filter((position) => writes.holds(position, [self]));
  const needsOwners = losesMajority && isMajority(others);
  const isNeededAnyway = curable.length < failing.length || (losesMajority && !needsOwners);
  const needsChange = isNeededAnyway && changeFreesSelf(facts);
  if (curable.length === 0 && !needsOwners && !needsChange)
    return { loss, isFinal: true, awaited: [] };

  const holders = new Set(curable.flatMap((position) => writes.replicasAt(position)));
  const missing = unready.filter((node) => holders.has(node));
  // A rebuild or a ring change may itself be waiting for any node, even this one.
  const needsStream = needsChange || missing.some((node) => isRebuilding(facts, node));
  // The ring that a change leads to may need other nodes than the present one.
  const needsAll = needsOwners || needsStream || isMoving(state);
  const links = writes.brokenLinks.filter(([, node]) => needsAll || holders.has(node));
  const awaited = [
    ...(needsAll ? unready : missing),
    ...links.flat(),
    ...state.moving.filter((node) => needsChange && !isOwner(state, node) && node !== self),
    ...(needsStream && isImpaired(self) ? [self] : []),
  ];
  return { loss, isFinal: false, awaited: [...new Set(awaited)], link: links[0] };
}

/** The quorums that each of the other nodes can gather. Any of them may have to coordinate a request. */
class Quorums {
  /** One ring position for each range of keys with the same replicas. */
  readonly positions: readonly number[];
  /** The links from a running peer to a ready one that either end reports. */
  readonly brokenLinks: readonly Link[];
  /** For each running peer, the nodes that it cannot count on after the stop. Equal views appear once. */
  private readonly views: readonly {
    readonly isReady: boolean;
    readonly lost: readonly Address[];
  }[];
  private readonly version: RingVersion;
  private readonly rings;

  constructor(
    private readonly facts: StopFacts,
    private readonly unready: readonly Address[],
  ) {
    const { self, state, initial, ring, isSteady, unreachedBy } = facts;
    const next = isMoving(state) ? ringOfOwners(initial, stateAfterMovement(state)) : ring;
    this.rings = [ring, next];
    this.version = new RingVersion(0, ring, next);
    this.positions = splitRanges([{ first: 0, last: ring.space.size - 1 }], this.rings).map(
      ({ last }) => last,
    );
    const ready = participantsOf(state).filter((node) => node !== self && !unready.includes(node));
    const running = participantsOf(state).filter((node) => node !== self && isSteady(node));
    // Each direction has its own connection, so one report decides.
    const isBroken = (a: Address, b: Address) =>
      unreachedBy(a).includes(b) || unreachedBy(b).includes(a);
    const unreached = running.map((peer) => ready.filter((node) => isBroken(peer, node)));
    this.brokenLinks = running.flatMap((peer, i) =>
      unreached[i]!.map((node): Link => [peer, node]),
    );
    const views = running.map((peer, i) => ({
      isReady: ready.includes(peer),
      lost: [self, ...unready, ...unreached[i]!],
    }));
    this.views = [...new Map(views.map((view) => [JSON.stringify(view), view])).values()];
  }

  replicasAt(position: number): Address[] {
    return this.rings
      .flatMap((ring) => ring.preferenceListAt(position, this.facts.replicas))
      .map(({ address }) => address);
  }

  holds(position: number, lost: readonly Address[]): boolean {
    return this.votes(position, lost) >= quorumSizeOf(this.facts);
  }

  countsOnSelf(position: number): boolean {
    const { self, isIntactAt } = this.facts;
    return isIntactAt(position) && this.votes(position, [self]) < this.votes(position, []);
  }

  isAtRisk(position: number): boolean {
    const { self } = this.facts;
    const able = this.views.filter(({ lost }) => this.holds(position, lost));
    const isAnyShort = able.length < this.views.length;
    const isUnserved = !able.some(({ isReady }) => isReady);
    // Keys that have no quorum even now would need one more node to regain it.
    if (this.countsOnSelf(position)) return isAnyShort || isUnserved;
    // Without a vote, this node can still coordinate: for its own clients, and as a replica for any.
    const isNeeded = isUnserved || (isAnyShort && this.replicasAt(position).includes(self));
    return isNeeded && this.holds(position, [self, ...this.unready]);
  }

  private votes(position: number, lost: readonly Address[]): number {
    const { state, replicas, pending } = this.facts;
    return votesAt(
      this.version,
      position,
      replicas,
      ({ address }) => lost.includes(address) || isForceRemoved(state, address),
      pending,
    );
  }
}

/** Whether the queued ring changes remove this node, or give each key a replica to spare. */
function changeFreesSelf({ self, state, replicas, readQuorum, writeQuorum }: StopFacts): boolean {
  const final = finalState(state);
  const hasSpare = Math.min(replicas, countOwners(final)) > Math.max(readQuorum, writeQuorum);
  return isMoving(state) && (hasSpare || !isOwner(final, self));
}

/** Whether any key may have a read quorum. A node that only other nodes reach may be part of one. */
function mayServeKeys(facts: StopFacts, reads: Quorums): boolean {
  const { self, state, isSteady, unreachedBy } = facts;
  const others = participantsOf(state).filter((node) => node !== self);
  const isReached = (node: Address) =>
    others.some((peer) => isSteady(peer) && !unreachedBy(peer).includes(node));
  const lost = [self, ...others.filter((node) => !isReached(node) || isRebuilding(facts, node))];
  return reads.positions.some((each) => reads.countsOnSelf(each) || reads.holds(each, lost));
}

function isRebuilding({ conditionsOf }: StopFacts, node: Address): boolean {
  return conditionsOf(node).includes('rebuilding');
}
