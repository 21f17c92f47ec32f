/** The defaults that `realistic: true` stands for. A `Scenario` has only the resulting fields. */

import type { NetworkOptions } from '../../simulation/network/emulnet';
import type { Scenario } from '../model/scenario';
import type { Zones } from '../parts/zones';

export const REALISTIC_NETWORK: Partial<NetworkOptions> = {
  selfMessages: 'local',
  refuseConnections: true,
};

/** Omits the defaults that the cluster would reject. */
export function withRealisticClients(
  workload: Scenario['workload'],
  zones: Zones | undefined,
  hasCustomStore: boolean,
): Scenario['workload'] {
  if ('course' in workload || workload.clients === undefined) return workload;
  const { clients } = workload;
  const keys = hasCustomStore ? clients.keys : { preload: true, ...clients.keys };
  const placed = zones && { zones: Object.keys(zones) };
  return { ...workload, clients: { failover: 'spread', ...placed, ...clients, keys } };
}
