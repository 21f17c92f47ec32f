/** The copies of a server can change roles, both between seeds and during a run. */

import type { Address } from '../../../host/base/address';
import type { Target } from '../../../scenario/model/fault-plan';
import { appMachines } from '../../../scenario/model/machines';
import type { Scenario } from '../../../scenario/model/scenario';
import { isServer } from '../../../scenario/sections/apps';

/** Returns all copies of a server, including itself. Any other machine has only itself. */
export function copiesOf(scenario: Scenario, host: Address): Address[] {
  const machines = appMachines(scenario);
  const own = machines.find(({ address }) => address === host)?.app;
  if (own === undefined || !isServer(own)) return [host];
  return machines.flatMap(({ address, app }) => (app === own ? address : []));
}

export function busiestOf(servers: readonly Address[]): Target {
  return servers.length > 1 ? { busiest: servers } : { nodes: servers };
}
