/**
 * Remembers the peers that have failed a request or were slow, so that later requests try them last.
 * Cassandra's dynamic snitch has the same purpose.
 */

import type { Host } from '../../host/host';

/** A response is slow if it takes this many times as long as usual, and at least `SLOW_TICKS_MIN`. */
const SLOW_FACTOR = 4;
const SLOW_TICKS_MIN = 100;
/** The number of responses over which the usual time is smoothed. */
const SMOOTHING = 8;
/** How long a peer is avoided at first. Each relapse multiplies that by four. */
const AVOID_TICKS = 5_000;
const RELAPSES_MAX = 4;
/** A peer's relapses are forgotten once it has not been avoided for this long. */
const MEMORY_TICKS = 60_000;

export class SlowPeers<Peer> {
  private readonly records = new Map<Peer, { until: number; relapses: number }>();
  private usualTicks = 0;

  constructor(private readonly host: Pick<Host, 'monotonicNow'>) {}

  /** Moves the avoided peers to the end, and otherwise keeps the order, on which all nodes agree. */
  order(peers: Peer[]): Peer[] {
    if (this.records.size === 0) return peers;
    return peers.toSorted((a, b) => Number(this.isAvoided(a)) - Number(this.isAvoided(b)));
  }

  isAvoided(peer: Peer): boolean {
    const record = this.records.get(peer);
    return record !== undefined && this.host.monotonicNow() < record.until;
  }

  /** @param expectedTicks what a request should take, as far as the caller knows from other sources */
  limitTicks(expectedTicks: number): number {
    return Math.max(SLOW_TICKS_MIN, SLOW_FACTOR * Math.max(this.usualTicks, expectedTicks));
  }

  /** Records the time of a response, and returns whether it was slow. */
  observe(ticks: number, expectedTicks: number): boolean {
    const limit = this.limitTicks(expectedTicks);
    // Without the cap, one very slow peer would make another slow one look normal.
    this.usualTicks += (Math.min(ticks, limit) - this.usualTicks) / SMOOTHING;
    return ticks > limit;
  }

  /**
   * Avoids a peer for a time that grows with its relapses, or else until `forgive` is called. Returns
   * the number of relapses: how often it has been avoided before, with little time in between.
   */
  avoid(peer: Peer, end: 'after a time' | 'when forgiven'): number {
    const now = this.host.monotonicNow();
    for (const [other, { until }] of this.records)
      if (now - until > MEMORY_TICKS) this.records.delete(other);
    const last = this.records.get(peer);
    if (last !== undefined && now < last.until) return last.relapses;
    const relapses = last === undefined ? 0 : Math.min(last.relapses + 1, RELAPSES_MAX);
    const until = end === 'after a time' ? now + (AVOID_TICKS << (2 * relapses)) : Infinity;
    this.records.set(peer, { until, relapses });
    return relapses;
  }

  forgive(peer: Peer): void {
    if (this.isAvoided(peer)) this.records.get(peer)!.until = this.host.monotonicNow();
  }
}
