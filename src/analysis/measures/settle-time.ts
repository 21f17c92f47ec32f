/** Time allowances for a cluster to detect a change and recover from it. */

import { parameterOf } from '../../membership/core/parameters';
import { protocolOf } from '../../membership/protocols';
import { BACKOFF_EXPONENT_MAX } from '../../hash-table/ring/consensus/ring-consensus';
import type { Scenario } from '../../scenario/model/scenario';
import { valueSizeOf } from '../../scenario/sections/clients';
import { typicalLinkTicks } from '../../simulation/network/delay';
import { eventualTimesOf, noticeTicksOf } from '../../scenario/model/cluster-plugins';

/**
 * Returns the extra ticks allowed for diverged membership views to merge, for example after a
 * partition heals.
 */
export function mergeTicksOf({ cluster }: Scenario): number {
  const { membership, nodes } = cluster;
  return protocolOf(membership).mergeTicks?.(membership, nodes) ?? 0;
}

/** A generous size of a record with a short key and no padded value. */
const RECORD_BYTES = 100;

/** Ticks in which `streamThroughput` lets one node send all keys to all of their replicas. */
function throttledTicks({ cluster: { store }, workload, faults }: Scenario): number {
  if (store?.streamThroughput === undefined) return 0;
  const { clients, operations = [] } = 'course' in workload ? {} : workload;
  const bytesOf = (keys = 0, valueBytes = 0) => keys * (RECORD_BYTES + valueBytes);
  let bytes =
    bytesOf(clients?.keys.count, valueSizeOf(clients)?.maxBytes) + bytesOf(operations.length);
  for (const step of faults)
    if ('burst' in step) bytes += bytesOf(step.keys?.length, step.valueBytes);
  return Math.ceil((1_000 * store.replicas * bytes) / store.streamThroughput);
}

/** Ticks that the cluster may take to stabilize after a start, a failure or a false removal. */
export function settleTicksOf(scenario: Scenario): number {
  const { cluster, network, disk } = scenario;
  const { membership } = cluster;
  const noticeTicks = Math.max(noticeTicksOf(scenario), eventualTimesOf(scenario).settleTicks);
  // Default to 0, because a custom membership protocol may not define `joinRetryTicks`.
  const joinRetryTicks = Number(parameterOf(membership, 'joinRetryTicks') ?? 0);
  const exchange = typicalLinkTicks(network) + disk.latencyTicks;
  const repair = (cluster.store?.offerRetryTicks ?? 0) + 10 * exchange + throttledTicks(scenario);
  // Allow time for failure detection, one join retry and re-replication, then double the total as a
  // safety margin.
  return 2 * (noticeTicks + joinRetryTicks + repair);
}

/**
 * Returns the ticks that a node needs to run anti-entropy with every peer, at one peer per period.
 * Replicas get this much extra time to converge. Returns 0 unless the cluster uses the production
 * preset.
 */
export function antiEntropyCycleTicks({ cluster }: Scenario): number {
  if (cluster.preset === undefined) return 0;
  return (cluster.nodes - 1) * (cluster.store?.antiEntropy?.everyTicks ?? 0);
}

/**
 * Returns the extra ticks allowed for a ring change to make progress: the longest backoff of a Paxos
 * proposer, which also exceeds the time after which the join of a dead node is canceled.
 */
export function ringBackoffTicks({ cluster }: Scenario): number {
  return (1 << BACKOFF_EXPONENT_MAX) * (cluster.store?.offerRetryTicks ?? 0);
}
