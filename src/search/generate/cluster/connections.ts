/** Varies how clients connect to the built-in production node, and how they fail over. */

import type { Scenario } from '../../../scenario/model/scenario';
import { hasBuiltInInvariants } from '../../../scenario/model/under-test';
import { REALISTIC_NETWORK } from '../../../scenario/schema/realistic';
import type { RandomRoot } from '../../../simulation/random';

/**
 * Gives half of the runs the connections and the failover of `realistic: true`, unless the scenario
 * sets them. The others keep silent failures, as when a machine loses its power.
 */
export function withRealisticConnections(scenario: Scenario, random: RandomRoot): Scenario {
  const { cluster, network, workload } = scenario;
  const isChosen = random.stream('search: connections').below(2) === 0;
  if (!isChosen || !hasBuiltInInvariants(cluster) || !('clients' in workload)) return scenario;
  return {
    ...scenario,
    network: { ...REALISTIC_NETWORK, ...network },
    workload: { ...workload, clients: { failover: 'spread', ...workload.clients } },
  };
}
