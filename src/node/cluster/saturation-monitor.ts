/**
 * Detects that requests are waiting for CPU time. Latency alone cannot show that: requests are also
 * slow with distant zones, slow disks or dead peers, and admitting fewer would then gain nothing.
 */

import type { PeerTable } from './peer-table';

/** A host need not report a shorter lag. */
export const LAG_TICKS_MIN = 50;
/** A lag counts for this many rounds. */
const MEMORY_ROUNDS = 6;

export class SaturationMonitor {
  /** Whether this node's inputs keep waiting for the CPU. A single pause does not count. */
  isSaturated = false;
  /** Whether some quorum of this node's requests may have to wait for a saturated node. */
  isCongested = false;
  private roundsSinceLag = Infinity;

  constructor(private readonly peers: Pick<PeerTable, 'present' | 'isSaturated' | 'isConnected'>) {}

  onRound(lagTicks: number): void {
    const { peers } = this;
    const isLagging = lagTicks >= LAG_TICKS_MIN;
    this.isSaturated = ++this.roundsSinceLag <= MEMORY_ROUNDS && (isLagging || this.isSaturated);
    if (isLagging) this.roundsSinceLag = 0;
    const slow = peers.present.filter(
      ({ number }) => peers.isSaturated(number) || !peers.isConnected(number),
    );
    // Quorums and failover bypass a single slow peer.
    this.isCongested =
      this.isSaturated || (slow.length > 1 && slow.some(({ number }) => peers.isSaturated(number)));
  }
}
