/** Reads a node's time without its store's clock, because reading that can change its state. */

import type { ReplicatedStore } from '../../../hash-table/replicated-store';
import type { Version } from '../../../host/stored-record';

/** The later of the node's wall clock and its estimate of the cluster's time. It may use either. */
export function latestTimeOf({ context, clockGuard }: ReplicatedStore): number {
  return context.host.wallNow() + Math.max(0, -(clockGuard?.status().offsetTicks ?? 0));
}

export function mayBePastGrace(
  node: ReplicatedStore,
  { timestamp }: Version,
  now = latestTimeOf(node),
): boolean {
  return timestamp + (node.context.options.graceTicks ?? Infinity) <= now;
}
