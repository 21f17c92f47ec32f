/** Estimates how long a round trip takes without faults, from the probes of the clock guard. */

import type { Address } from '../../host/base/address';

/** The number of probes over which a peer's time is smoothed. */
const SMOOTHING = 4;

export class RoundTrips {
  private readonly peers = new Map<Address, { smoothed: number; lowest: number }>();
  private estimate: number | undefined = 0;

  /** @param measured the peers that are being probed, and their zones */
  constructor(private readonly measured: () => ReadonlyMap<Address, string | undefined>) {}

  /**
   * The time to the median peer, which a minority of slow peers cannot raise, or the distance to the
   * farthest zone if that is longer. A zone's distance is the lowest time ever seen to any of its nodes.
   */
  get ticks(): number {
    return (this.estimate ??= this.compute());
  }

  observe(peer: Address, ticks: number): void {
    const { smoothed, lowest } = this.peers.get(peer) ?? { smoothed: ticks, lowest: ticks };
    this.peers.set(peer, {
      smoothed: smoothed + (ticks - smoothed) / SMOOTHING,
      lowest: Math.min(lowest, ticks),
    });
    this.estimate = undefined;
  }

  private compute(): number {
    const times: number[] = [];
    const distances = new Map<string | undefined, number>();
    for (const [peer, zone] of this.measured()) {
      const known = this.peers.get(peer);
      if (known === undefined) continue;
      times.push(known.smoothed);
      distances.set(zone, Math.min(known.lowest, distances.get(zone) ?? Infinity));
    }
    times.sort((a, b) => a - b);
    return Math.max(times[(times.length - 1) >> 1] ?? 0, ...distances.values());
  }
}
