/**
 * The other nodes of the cluster: a durable record of each, and the state of the connection to it.
 */

import type { Address } from '../../host/base/address';
import type { Endpoint } from './cluster-host';
import { parseUnreached, SILENCE_TICKS } from './greeting';
import type { Peer } from './identity';
import { type Contact, contactOf, isSameAddress } from '../../host/base/contact';
import { NODE_CONDITIONS, type NodeCondition } from '../../hash-table/ring/diagnosis';

interface Link extends Endpoint {
  readonly admittedAt: number;
  /** When the peer last replied; -Infinity while there is no connection to it. */
  repliedAt: number;
  /** When the peer last replied or, if it never has, when it was admitted. */
  unansweredSince: number;
  /** How long the peer's last reply took. */
  roundTripTicks: number;
  conditions: readonly NodeCondition[];
  unreached: readonly Address[];
  /** When the peer last reported its conditions. */
  reportedAt: number;
}

export class PeerTable {
  private readonly records = new Map<Address, Peer>();
  private readonly links = new Map<Address, Link>();

  /** @param changed called when a peer's record has changed enough that the table must be saved */
  constructor(
    peers: readonly Peer[],
    private readonly now: () => number,
    private readonly changed: () => void,
  ) {
    for (const peer of peers) this.records.set(peer.number, peer);
  }

  get all(): Peer[] {
    return [...this.records.values()];
  }

  /** All peers except those that have left. */
  get present(): Peer[] {
    return this.all.filter(({ hasLeft }) => hasLeft !== true);
  }

  get(number: Address): Peer | undefined {
    return this.records.get(number);
  }

  named(id: string): Peer | undefined {
    for (const peer of this.records.values()) if (peer.id === id) return peer;
    return undefined;
  }

  /**
   * Returns the address and session id to use for messages to a peer, or undefined if the peer has
   * not completed a valid handshake.
   */
  admitted(number: Address): Endpoint | undefined {
    return this.links.get(number);
  }

  isConnected(number: Address): boolean {
    return this.now() - (this.links.get(number)?.repliedAt ?? -Infinity) < SILENCE_TICKS;
  }

  /** Whether a peer is connected, and has run for long enough to have reported its conditions. */
  isSteady(number: Address): boolean {
    return (
      this.isConnected(number) && this.now() - this.links.get(number)!.admittedAt >= SILENCE_TICKS
    );
  }

  /** The conditions that a peer last reported in its current session. */
  conditionsOf(number: Address): readonly NodeCondition[] {
    return this.links.get(number)?.conditions ?? [];
  }

  /** See `StopFacts.unreachedBy`. */
  unreachedBy(number: Address): readonly Address[] {
    return this.links.get(number)?.unreached ?? [];
  }

  roundTripTicksTo(number: Address): number {
    return this.links.get(number)?.roundTripTicks ?? 0;
  }

  /** Whether a peer's answer to a greeting that was sent since then shows that it has yet to join. */
  wasWaitingSince(number: Address, time: number): boolean {
    const link = this.links.get(number);
    if (link === undefined || link.repliedAt - link.roundTripTicks < time) return false;
    return this.records.get(number)!.isWaiting === true;
  }

  answersWithin(number: Address, ticks: number): boolean {
    return this.isConnected(number) && this.roundTripTicksTo(number) <= ticks;
  }

  /** A saturated peer may be too slow to count as connected, but it keeps sending its own reports. */
  isSaturated(number: Address): boolean {
    const link = this.links.get(number);
    return (
      link?.conditions.includes('saturated') === true &&
      this.now() - link.reportedAt < SILENCE_TICKS
    );
  }

  /**
   * Whether a peer is running, but cannot be reached at its advertised address. Either it says so, or
   * it keeps greeting this node without answering any greeting.
   */
  isUnreachable(number: Address): boolean {
    const link = this.links.get(number);
    if (link === undefined || this.now() - link.reportedAt >= SILENCE_TICKS) return false;
    const isDeaf = link.reportedAt - link.unansweredSince >= SILENCE_TICKS;
    return link.conditions.includes('unreachable') || (isDeaf && !this.isSaturated(number));
  }

  setConditions(number: Address, session: number, reported: readonly string[] = []): void {
    const link = this.links.get(number);
    // A node never resumes after it began to stop, so a report without `stopping` was reordered.
    if (link?.session !== session || link.conditions.includes('stopping')) return;
    link.conditions = NODE_CONDITIONS.filter((condition) => reported.includes(condition));
    link.unreached = parseUnreached(reported);
    link.reportedAt = this.now();
  }

  admit(peer: Peer, session: number): void {
    if (this.links.get(peer.number)?.session !== session) {
      this.links.set(peer.number, {
        ...contactOf(peer),
        session,
        admittedAt: this.now(),
        repliedAt: -Infinity,
        unansweredSince: this.now(),
        roundTripTicks: 0,
        conditions: [],
        unreached: [],
        reportedAt: -Infinity,
      });
    }
    this.put(peer);
  }

  /**
   * Stores a peer record received from another node, unless the local record of that peer is at
   * least as recent.
   */
  learn(peer: Peer): void {
    const known = this.records.get(peer.number);
    if (known !== undefined) {
      const order = (peer.restores ?? 0) - (known.restores ?? 0) || peer.boot - known.boot;
      if (known.id !== peer.id || order <= 0) return;
      if (peer.boot !== known.boot) this.links.delete(peer.number);
    }
    this.put(peer);
  }

  /**
   * Records that the node at an address has replied or, if `session` is undefined, disconnected.
   * Returns the peers whose connection has opened or closed as a result.
   * @param sentAt when the greeting that it answered was sent
   */
  observe(contact: Contact, session: number | undefined, sentAt?: number): Address[] {
    const changed: Address[] = [];
    for (const [number, link] of this.links) {
      if (!isSameAddress(link, contact)) continue;
      const isOpen = link.session === session;
      if (isOpen === (link.repliedAt === -Infinity)) changed.push(number);
      link.repliedAt = isOpen ? this.now() : -Infinity;
      if (sentAt !== undefined) link.roundTripTicks = this.now() - sentAt;
      link.unansweredSince = Math.max(link.unansweredSince, link.repliedAt);
    }
    return changed;
  }

  /** This node does not dial a peer that has left the cluster. A handshake also clears the mark. */
  setLeft(number: Address, hasLeft: boolean): void {
    const peer = this.records.get(number);
    if (peer !== undefined && (peer.hasLeft === true) !== hasLeft)
      this.put({ ...peer, hasLeft: hasLeft || undefined });
  }

  /** Sets `Peer.hasBegunJoin` of a known peer. */
  setJoinBegun(number: Address, hasBegun: boolean): void {
    const peer = this.records.get(number)!;
    if ((peer.hasBegunJoin === true) === hasBegun) return;
    this.records.set(number, { ...peer, hasBegunJoin: hasBegun || undefined });
    this.changed();
  }

  /** Stops exchanging messages with the peers that do not support atomic operations. */
  expelUnsupported(): void {
    for (const { number, supportsAtomic } of this.records.values())
      if (supportsAtomic !== true) this.links.delete(number);
  }

  private put(peer: Peer): void {
    const known = this.records.get(peer.number);
    this.records.set(peer.number, known?.hasBegunJoin ? { ...peer, hasBegunJoin: true } : peer);
    const isSame =
      known?.boot === peer.boot &&
      known.restores === peer.restores &&
      known.hasLeft === peer.hasLeft;
    if (!isSame) this.changed();
  }
}
