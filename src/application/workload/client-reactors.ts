/**
 * Creates the store client that runs on a simulated client machine. The scenario's `coordinator`
 * setting determines where the client sends its requests.
 */

import { type Address, clientNumber } from '../../host/base/address';
import {
  StandaloneCoordinator,
  type StandaloneCoordinatorOptions,
} from '../../node/client/standalone-coordinator';
import { StoreClient } from '../../node/client/store-client';
import type { Host, Reactor } from '../../host/host';
import { hasHybridTime } from '../../hash-table/clock/hybrid-clock';
import { cacheOf } from '../../scenario/sections/client-cache';
import {
  type ClientsOptions,
  COORDINATOR,
  type CoordinatorRole,
  isGrpcClient,
  stampsWrites,
} from '../../scenario/sections/clients';
import type { ConnectionResets } from '../connection-resets';
import { shuffle } from './shuffle';
import type { Deployment } from '../simulated-server/deployment';
import { LibraryClient } from '../simulated-server/library-client';
import { zoneOfClient, type Zones } from '../../scenario/sections/zones';

export interface ClientSetting {
  readonly coordinator: CoordinatorRole;
  readonly standalone: StandaloneCoordinatorOptions;
  /** The nodes that clients may contact. */
  readonly nodes: readonly Address[];
  readonly zones?: Zones | undefined;
  /** The options of the generated client workload; undefined if all operations are scripted. */
  readonly clients: ClientsOptions | undefined;
  readonly failover?: ClientsOptions['failover'];
}

export function clientReactor(
  host: Host,
  setting: ClientSetting,
  deployment?: Deployment,
  resets?: ConnectionResets,
): Reactor {
  const { coordinator, standalone, clients } = setting;
  if (clients === undefined || host.self === COORDINATOR)
    return new StandaloneCoordinator(host, standalone);
  if (clientNumber(host.self) <= (clients.libraryCount ?? 0)) {
    const client = new LibraryClient(
      host,
      () => deployment!.seeds(),
      standalone.store.atomic === true,
      setting.failover ?? 'next',
      cacheOf(clients, clientNumber(host.self)),
    );
    deployment!.clients.set(host.self, client);
    return client;
  }
  const outside = coordinator === 'client' ? host.self : COORDINATOR;
  const { timeoutTicks, retries, backoffTicks } = clients;
  const isGrpc = isGrpcClient(clients, clientNumber(host.self));
  return new StoreClient(host, {
    contacts: coordinator === 'node' ? contactsOf(host, setting) : [outside],
    timeoutTicks,
    retries,
    retryBudget: clients.retryBudget,
    backoffTicks,
    stamps: !isGrpc && stampsWrites(clients, standalone.store),
    sendsSeenTime: hasHybridTime(standalone.store),
    retriesOnlyReads: !isGrpc && standalone.store.atomic === true,
    refusalTicks:
      resets && coordinator === 'node' ? (node) => resets.refusalTicks(node, host.self) : undefined,
    sendsRequestIds: isGrpc,
    sendsOnlyPuts: isGrpc && standalone.store.atomic !== true,
    marksRetries: standalone.store.clock === 'vector',
    coordinator: coordinator === 'client' ? standalone : undefined,
  });
}

/** Returns the nodes in the order in which a client tries them. */
function contactsOf(host: Host, setting: ClientSetting): Address[] {
  const { nodes, failover } = setting;
  const first = firstContact(host.self, setting);
  const others = [...nodes.slice(first + 1), ...nodes.slice(0, first)];
  if (failover === 'spread') shuffle(others, host.random);
  return [nodes[first]!, ...others];
}

/** Spreads the clients round-robin over the nodes of their zone, or else over all nodes. */
function firstContact(client: Address, { nodes, zones, clients }: ClientSetting): number {
  const turn = clientNumber(client) - 1;
  const zone = zoneOfClient(client, clients!.zones);
  const near = zone === undefined ? [] : nodes.filter((node) => zones![zone]!.includes(node));
  if (near.length === 0) return turn % nodes.length;
  return nodes.indexOf(near[Math.floor(turn / clients!.zones!.length) % near.length]!);
}
