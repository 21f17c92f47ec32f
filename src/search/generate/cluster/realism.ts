/** Varies the settings that `realistic` stands for, unless the scenario sets them. */

import { workloadClientsOf } from '../../../scenario/model/machines';
import { isPreloaded, REALISTIC_NETWORK } from '../../../scenario/model/realistic';
import type { Scenario } from '../../../scenario/model/scenario';
import { hasBuiltInInvariants } from '../../../scenario/model/under-test';
import type { RandomRoot } from '../../../simulation/random';

/**
 * Half of the runs have realistic connections and failover. In the others, failures are silent, as
 * when a machine loses its power, and a node's messages to itself race with those of its peers.
 * Independently, half of the runs that would be preloaded start with an empty store.
 */
export function withVariedRealism(scenario: Scenario, random: RandomRoot): Scenario {
  const { realistic, ...plain } = scenario;
  if (!realistic && !hasBuiltInInvariants(scenario.cluster)) return scenario;
  const isConnected = random.stream('search: connections').below(2) === 0;
  if (!realistic) return isConnected ? withConnections(plain, REALISTIC_NETWORK, 'spread') : plain;
  const isKept = isPreloaded(scenario) && random.stream('search: preload').below(2) === 1;
  if (isConnected) return isKept ? scenario : withEmptyStore(scenario);
  // Only `realistic` preloads without holding the clients back for a cluster that has not formed.
  return isKept ? withConnections(scenario, SILENT_NETWORK, 'next') : plain;
}

function withEmptyStore(scenario: Scenario): Scenario {
  const clients = workloadClientsOf(scenario);
  if (clients === undefined || !isPreloaded(scenario)) return scenario;
  const keys = { preload: false, ...clients.keys };
  return { ...scenario, workload: { ...scenario.workload, clients: { ...clients, keys } } };
}

const SILENT_NETWORK = { selfMessages: 'network', refuseConnections: false } as const;

function withConnections(
  scenario: Scenario,
  network: Partial<Scenario['network']>,
  failover: 'next' | 'spread',
): Scenario {
  const clients = workloadClientsOf(scenario);
  return {
    ...scenario,
    network: { ...network, ...scenario.network },
    workload: { ...scenario.workload, ...(clients && { clients: { failover, ...clients } }) },
  };
}
