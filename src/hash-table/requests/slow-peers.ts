/**
 * Remembers the peers that have failed a request or were slow, so that later requests try them last.
 * Cassandra's dynamic snitch has the same purpose.
 */

import type { Host } from '../../host/host';

/** How long a peer is avoided at first. Each relapse multiplies that by four. */
const AVOID_TICKS = 5_000;
const RELAPSES_MAX = 4;
/** A peer's relapses are forgotten once it has not been avoided for this long. */
const MEMORY_TICKS = 60_000;
const NEVER = Number.MAX_SAFE_INTEGER;

interface SlowRecord {
  readonly since: number;
  until: number;
  readonly relapses: number;
  /** When the peer was last slow although it was being avoided, or 0. */
  demotedAt: number;
}

export class SlowPeers<Peer> {
  private readonly records = new Map<Peer, SlowRecord>();

  constructor(private readonly host: Pick<Host, 'monotonicNow'>) {}

  /** Sorts peers by how long they will still be avoided, then by demotion, and otherwise keeps their order. */
  order(peers: Peer[]): Peer[] {
    if (this.records.size === 0) return peers;
    const now = this.host.monotonicNow();
    const rank = (peer: Peer) => Math.max(now, this.records.get(peer)?.until ?? now);
    const demotion = (peer: Peer) => this.records.get(peer)?.demotedAt ?? 0;
    return peers.toSorted((a, b) => rank(a) - rank(b) || demotion(a) - demotion(b));
  }

  isAvoided(peer: Peer): boolean {
    const record = this.records.get(peer);
    return record !== undefined && this.host.monotonicNow() < record.until;
  }

  /**
   * Whether a request was sent before an avoided peer was blamed. All the requests that were waiting for
   * it then count as one.
   */
  isExplained(peer: Peer, sentAt: number): boolean {
    return this.isAvoided(peer) && sentAt < this.records.get(peer)!.since;
  }

  /**
   * Avoids a peer for a time that grows with its relapses, or else until `forgive` is called. Returns
   * the number of relapses: how often it has been blamed before, with little time in between.
   */
  avoid(peer: Peer, end: 'after a time' | 'when forgiven'): number {
    const now = this.host.monotonicNow();
    for (const [other, { until }] of this.records)
      if (now - until > MEMORY_TICKS) this.records.delete(other);
    const last = this.records.get(peer);
    const relapses = last === undefined ? 0 : Math.min(last.relapses + 1, RELAPSES_MAX);
    const until = end === 'after a time' ? now + (AVOID_TICKS << (2 * relapses)) : NEVER;
    this.records.set(peer, { since: now, until, relapses, demotedAt: 0 });
    return relapses;
  }

  /** Puts an avoided peer behind the others that are avoided until they are forgiven. */
  demote(peer: Peer): void {
    const record = this.records.get(peer)!;
    if (record.until === NEVER) record.demotedAt = this.host.monotonicNow();
  }

  forgive(peer: Peer): void {
    if (!this.isAvoided(peer)) return;
    const record = this.records.get(peer)!;
    record.until = this.host.monotonicNow();
    record.demotedAt = 0;
  }
}
