import { type Address, isClient, nodeName } from '../../host/base/address';
import { clientMachines } from '../model/machines';
import type { Scenario } from '../model/scenario';
import { describeUnknownHost } from './assertions';

/** Returns an error message if a simulated or recorded run has no node or client with the address. */
export function describeMissingHost(address: Address, scenario: Scenario): string | undefined {
  const { nodes, recorded } = scenario.cluster;
  if (recorded !== undefined) {
    if (isClient(address) || recorded.all.includes(address)) return undefined;
    return `there is no ${nodeName(address)}: nodes are ${recorded.all.map(nodeName).join(', ')}`;
  }
  return describeUnknownHost(address, { nodes, clients: clientMachines(scenario) });
}
