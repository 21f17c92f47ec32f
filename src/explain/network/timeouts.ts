/** Says how long a wait must be to matter. */

import { parameterOf } from '../../membership/core/parameters';
import type { Scenario } from '../../scenario/model/scenario';
import { typicalLinkTicks } from '../../simulation/network/delay';

/** The timeout that is assumed for a plug-in, in typical latencies. */
const TIMEOUT_LATENCIES = 40;
/** A delay of this share of a timeout is long, because a request meets several in sequence. */
export const LONG_SHARE = 1 / 4;

/** Returns the shortest timeout of the store and its clients, or else that of a probe. */
export function timeoutOf({ cluster, workload, network }: Scenario): number {
  const clients = 'clients' in workload ? workload.clients : undefined;
  const store = cluster.customStore ? undefined : cluster.store;
  const ticks = Math.min(
    store?.operationTimeoutTicks ?? Infinity,
    clients?.timeoutTicks ?? Infinity,
  );
  if (ticks < Infinity) return ticks;
  const probe = parameterOf(cluster.membership, 'probeTimeoutTicks');
  return Number(probe ?? TIMEOUT_LATENCIES * typicalLinkTicks(network));
}
