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
import { cacheOf } from '../../scenario/parts/client-cache';
import {
  type ClientsOptions,
  COORDINATOR,
  type CoordinatorRole,
  isGrpcClient,
  stampsWrites,
} from '../../scenario/parts/clients';
import type { Deployment } from '../production/deployment';
import { LibraryClient } from '../production/library-client';

export interface ClientSetting {
  readonly coordinator: CoordinatorRole;
  readonly standalone: StandaloneCoordinatorOptions;
  /** The nodes that clients may contact. */
  readonly nodes: readonly Address[];
  /** The options of the generated client workload; undefined if all operations are scripted. */
  readonly clients: ClientsOptions | undefined;
}

export function clientReactor(
  host: Host,
  setting: ClientSetting,
  deployment?: Deployment,
): Reactor {
  const { coordinator, standalone, clients } = setting;
  if (clients === undefined || host.self === COORDINATOR)
    return new StandaloneCoordinator(host, standalone);
  if (clientNumber(host.self) <= (clients.libraryCount ?? 0)) {
    const client = new LibraryClient(
      host,
      () => deployment!.seeds(),
      standalone.store.atomic === true,
      cacheOf(clients, clientNumber(host.self)),
    );
    deployment!.clients.set(host.self, client);
    return client;
  }
  const contacts = {
    node: setting.nodes,
    client: [host.self],
    server: [COORDINATOR],
  };
  const { timeoutTicks, retries, backoffTicks } = clients;
  const isGrpc = isGrpcClient(clients, clientNumber(host.self));
  return new StoreClient(host, {
    contacts: contacts[coordinator],
    // Spread the clients over the nodes round-robin: client 1 starts with the first node, and so
    // on.
    first: (clientNumber(host.self) - 1) % contacts[coordinator].length,
    timeoutTicks,
    retries,
    retryBudget: clients.retryBudget,
    backoffTicks,
    stamps: !isGrpc && stampsWrites(clients, standalone.store),
    sendsSeenTime: hasHybridTime(standalone.store),
    retriesOnlyReads: !isGrpc && standalone.store.atomic === true,
    sendsRequestIds: isGrpc,
    sendsOnlyPuts: isGrpc && standalone.store.atomic !== true,
    marksRetries: standalone.store.clock === 'vector',
    coordinator: coordinator === 'client' ? standalone : undefined,
  });
}
