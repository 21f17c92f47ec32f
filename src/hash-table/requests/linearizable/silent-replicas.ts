/**
 * Decides whether a round waits for a replica in order to preserve evidence that only a later retry
 * could need. After a restart, every key has such evidence, so a sick replica must not cost a wait for
 * each key.
 */

import type { Address } from '../../../host/base/address';
import type { Version } from '../../../host/stored-record';
import type { RequestContext } from '../request-context';
import { RETRY_WINDOW_TIMEOUTS } from './key-histories';

export class SilentReplicas {
  /** When a round last waited for each replica in vain, on the monotonic clock. */
  private readonly silentAt = new Map<Address, number>();

  constructor(private readonly context: RequestContext) {}

  onAwaitedInVain(nodes: readonly Address[]): void {
    for (const node of nodes) this.silentAt.set(node, this.context.host.monotonicNow());
  }

  /** Whether the commands up to a version are still owed this replica's evidence, and can get it. */
  isWorthAwaiting(node: Address, { timestamp }: Version): boolean {
    const { context } = this;
    const { graceTicks = Infinity, operationTimeoutTicks } = context.options;
    const patienceTicks = Math.max(context.sweepTicks, 2 * context.roundTripTicks());
    if (context.peers.roundTripTicksTo(node) > patienceTicks) return false;
    // A retry may end as unknown if it is this old, or if the replica has failed since it began.
    const retryTicks = Math.min(RETRY_WINDOW_TIMEOUTS * operationTimeoutTicks, graceTicks / 2);
    const healthyTicks = context.host.monotonicNow() - (this.silentAt.get(node) ?? -Infinity);
    return context.clock.wall.now() - timestamp < Math.min(retryTicks, healthyTicks);
  }
}
