/**
 * The replicas that recently rejected a write for lack of memory. If a write cannot reach its quorum
 * without them, a coordinator asks them first, and the others only once one of them has room.
 * Otherwise the others would store each failed write, and its outcome would be unknown.
 */

import type { Address } from '../../address';
import type { Host } from '../../host';
import type { Quorum, QuorumTarget } from './quorum';

/**
 * How long a replica is assumed to be out of memory, as a multiple of the operation timeout. A
 * wrong assumption costs only one extra round trip per write.
 */
const FULL_FOR_TIMEOUTS = 60;

export class FullReplicas {
  /** The monotonic time until which each replica is assumed to be out of memory. */
  private readonly fullUntil = new Map<Address, number>();

  constructor(
    private readonly host: Host,
    private readonly timeoutTicks: number,
  ) {}

  add(replica: Address): void {
    this.fullUntil.set(replica, this.host.monotonicNow() + FULL_FOR_TIMEOUTS * this.timeoutTicks);
  }

  initialTargets(quorum: Quorum): readonly QuorumTarget[] {
    const { targets } = quorum;
    if (this.fullUntil.size === 0) return targets;
    const now = this.host.monotonicNow();
    for (const [replica, until] of this.fullUntil) if (until <= now) this.fullUntil.delete(replica);
    const full = targets.filter(({ address }) => this.fullUntil.has(address));
    const others = targets.filter((target) => !full.includes(target)).map(({ address }) => address);
    return full.length === 0 || quorum.isMetBy(others) ? targets : full;
  }
}
