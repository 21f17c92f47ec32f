/**
 * Decides whether a round waits for a replica in order to preserve evidence that only a later retry
 * could need. After a restart, every key has such evidence, so a sick replica must not cost a wait for
 * each key.
 */

import type { Address } from '../../../host/base/address';
import type { Version } from '../../../host/stored-record';
import type { RequestContext } from '../request-context';

export class SilentReplicas {
  /** When a round last waited for each replica in vain, on the monotonic clock. */
  private readonly silentAt = new Map<Address, number>();

  constructor(private readonly context: RequestContext) {}

  onAwaitedInVain(nodes: readonly Address[]): void {
    for (const node of nodes) this.silentAt.set(node, this.context.host.monotonicNow());
  }

  /**
   * Whether the commands up to a version are still owed this replica's evidence. A retry may end as
   * unknown if the replica has failed since the first attempt, or after half of `tombstoneGrace`.
   */
  isWorthAwaiting(node: Address, { timestamp }: Version): boolean {
    const { clock, host, options } = this.context;
    const healthyTicks = host.monotonicNow() - (this.silentAt.get(node) ?? -Infinity);
    const ageTicks = clock.wall.now() - timestamp;
    return ageTicks < Math.min(healthyTicks, (options.graceTicks ?? Infinity) / 2);
  }
}
