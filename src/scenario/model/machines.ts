/** The machines of a scenario's clients and apps. The viewer's page uses this without the protocols. */

import { pluralize } from '../../common/pluralize';
import { type Address, nodeName } from '../../host/base/address';
import { type AppMachine, isServer, placeApps } from '../sections/apps';
import { clientsOf, type ClientsOptions, valueSizeOf } from '../sections/clients';
import type { Scenario } from './scenario';

/** The options of the clients that generate load, if there are any. */
export function workloadClientsOf({
  workload,
}: Pick<Scenario, 'workload'>): ClientsOptions | undefined {
  return 'course' in workload ? undefined : workload.clients;
}

/** Returns the machines that run `apps`, in order of their addresses. */
export function appMachines(scenario: Pick<Scenario, 'workload' | 'apps'>): AppMachine[] {
  return placeApps(scenario.apps ?? [], workloadClientsOf(scenario)?.count ?? 0);
}

/** Returns a function that names a machine as reports do: `orders` for a server, or else `n1`. */
export function hostNamesOf(scenario: Pick<Scenario, 'workload' | 'apps'>) {
  const names = new Map(appMachines(scenario).map(({ address, name }) => [address, name]));
  return (address: Address): string => names.get(address) ?? nodeName(address);
}

/** Returns the addresses of all client machines, including those that run `apps`. */
export function clientMachines(scenario: Scenario): Address[] {
  return [
    ...clientsOf(scenario.cluster.coordinator ?? 'node', workloadClientsOf(scenario)),
    ...appMachines(scenario).map(({ address }) => address),
  ];
}

/** Returns a phrase such as `3 servers, 1 client`. */
export function describePrograms(scenario: Scenario): string {
  const apps = appMachines(scenario).map(({ app }) => app);
  const clients = apps.filter(({ client }) => client === true).length;
  return `${pluralize(apps.filter(isServer).length, 'server')}, ${pluralize(clients, 'client')}`;
}

/** Whether the workload pads its values to `valueSize`. */
export function padsValues(scenario: Scenario): boolean {
  return valueSizeOf(workloadClientsOf(scenario)) !== undefined;
}
