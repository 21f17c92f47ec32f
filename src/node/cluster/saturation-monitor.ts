/**
 * Detects that requests are waiting for CPU time. Latency alone cannot show that: requests are also
 * slow with distant zones, slow disks or dead peers, and admitting fewer would then gain nothing.
 */

import type { PeerTable } from './peer-table';

/** A host need not report a shorter lag. */
export const LAG_TICKS_MIN = 50;
/** One lag of this length suffices, because the node is about to read all that arrived meanwhile. */
const STALL_TICKS = 500;
/** Otherwise it takes two lags within this many rounds. */
const MEMORY_ROUNDS = 6;
/** Admission shortens the lags, so a node stays saturated until it has had none for this many rounds. */
const RECOVERY_ROUNDS = 12;

export class SaturationMonitor {
  /** Whether this node's inputs keep waiting for the CPU. A single short lag does not count. */
  isSaturated = false;
  /** Whether some quorum of this node's requests may have to wait for a saturated node. */
  isCongested = false;
  private roundsSinceLag = Infinity;

  constructor(private readonly peers: Pick<PeerTable, 'present' | 'isSaturated' | 'isConnected'>) {}

  onRound(lagTicks: number): void {
    const { peers } = this;
    const isLagging = lagTicks >= LAG_TICKS_MIN;
    const rounds = ++this.roundsSinceLag;
    if (lagTicks >= STALL_TICKS || (isLagging && rounds <= MEMORY_ROUNDS)) this.isSaturated = true;
    else if (rounds > RECOVERY_ROUNDS) this.isSaturated = false;
    if (isLagging) this.roundsSinceLag = 0;
    const slow = peers.present.filter(
      ({ number }) => peers.isSaturated(number) || !peers.isConnected(number),
    );
    // Quorums and failover bypass a single slow peer.
    this.isCongested =
      this.isSaturated || (slow.length > 1 && slow.some(({ number }) => peers.isSaturated(number)));
  }
}
