/**
 * Tracks the replicas that recently rejected a write for lack of memory. If a write needs such
 * replicas for its quorum, the coordinator sends it to them first. It contacts the remaining
 * replicas only if one of the full replicas turns out to have room. This way a rejected write fails
 * cleanly instead of being stored on a minority of replicas.
 */

import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import type { Quorum, QuorumTarget } from './quorum';

/**
 * How long a replica is assumed to be out of memory after it rejects a write, as a multiple of the
 * operation timeout. If it frees memory sooner, the only cost is one extra round trip per write.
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
