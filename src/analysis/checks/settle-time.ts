/** Time allowances for a cluster to detect a change and recover from it. */

import { parameterOf } from '../../node/membership/parameters';
import { protocolOf } from '../../node/membership/protocols';
import type { Scenario } from '../../scenario/model/scenario';
import { typicalTicks } from '../../simulation/network/delay';

/** Extra ticks, beyond the settle time, for diverged views to merge, as after a partition. */
export function mergeTicksOf({ cluster }: Scenario): number {
  const { membership, nodes } = cluster;
  return protocolOf(membership).mergeTicks?.(membership, nodes) ?? 0;
}

/** Ticks that the cluster may take to stabilize after a start, a failure or a false removal. */
export function settleTicksOf({ cluster, network, disk }: Scenario): number {
  const { membership, nodes } = cluster;
  const noticeTicks = protocolOf(membership).noticeTicks(membership, nodes);
  // A custom protocol may not define this parameter.
  const joinRetryTicks = Number(parameterOf(membership, 'joinRetryTicks') ?? 0);
  const exchange = typicalTicks(network.delay) + disk.latencyTicks;
  const repair = (cluster.store?.offerRetryTicks ?? 0) + 10 * exchange;
  // Detection, one join retry and repair, doubled as a safety margin.
  return 2 * (noticeTicks + joinRetryTicks + repair);
}

/**
 * Extra time for replicas to converge under the production preset. Anti-entropy compares with one
 * partner per period, and a full cycle takes longer than membership needs to settle.
 */
export function antiEntropyCycleTicks({ cluster }: Scenario): number {
  if (cluster.preset === undefined) return 0;
  return (cluster.nodes - 1) * (cluster.store?.antiEntropy?.everyTicks ?? 0);
}
