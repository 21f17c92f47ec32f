import { type Address, isClient, nodeName } from '../../node/base/address';
import type { Scenario } from '../model/scenario';
import { clientsOf } from '../parts/clients';
import { describeUnknownHost } from './assertions';

/** Returns an error message if a simulated or recorded run has no node or client with the address. */
export function describeMissingHost(address: Address, scenario: Scenario): string | undefined {
  const { nodes, coordinator = 'node', recorded } = scenario.cluster;
  if (recorded !== undefined) {
    if (isClient(address) || recorded.all.includes(address)) return undefined;
    return `there is no ${nodeName(address)}: nodes are ${recorded.all.map(nodeName).join(', ')}`;
  }
  const { workload } = scenario;
  const clients = clientsOf(coordinator, 'course' in workload ? undefined : workload.clients);
  return describeUnknownHost(address, { nodes, clients });
}
