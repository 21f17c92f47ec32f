/** The default times of the checks, which follow from the scenario's settings alone. */

import { BACKOFF_EXPONENT_MAX } from '../../../src/hash-table/ring/consensus/ring-consensus';
import { parameterOf } from '../../../src/membership/core/parameters';
import { protocolOf } from '../../../src/membership/protocols';
import { typicalLinkTicks } from '../../../src/simulation/network/delay';
import type { Log } from '../definition';

export function allowances({ scenario: { cluster, network, disk } }: Log) {
  const { membership, nodes, store } = cluster;
  const protocol = protocolOf(membership);
  const retry = store?.offerRetryTicks ?? 0;
  const join = Number(parameterOf(membership, 'joinRetryTicks'));
  const repair = retry + 10 * (typicalLinkTicks(network) + disk.latencyTicks);
  return {
    settle: 2 * (protocol.noticeTicks(membership, nodes) + join + repair),
    merge: protocol.mergeTicks?.(membership, nodes) ?? 0,
    backoff: retry * 2 ** BACKOFF_EXPONENT_MAX,
  };
}
