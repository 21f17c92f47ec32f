/** Decides which reactor runs on each machine, and how the kernel carries their messages. */

import { allNodes, isClient } from '../host/base/address';
import type { Catalog, Message } from '../host/base/message';
import { isAutomatic, isSegment, SEGMENT_KIND } from '../host/base/segment';
import type { Host, Reactor } from '../host/host';
import { customProtocolOf } from '../membership/protocols';
import { clusterNodeMessages } from '../node/cluster/catalogs';
import { membershipMessages, Node, nodeMessages } from '../node/node';
import { CustomStoreNode } from '../plugins/running/custom-store-node';
import { ProtocolNode } from '../plugins/running/plugin-membership';
import { linksOf, pluginsIn, usesTcp } from '../scenario/model/cluster-plugins';
import { hasPlugins } from '../scenario/model/under-test';
import { appMachines, padsValues, workloadClientsOf } from '../scenario/model/machines';
import { failoverOf } from '../scenario/model/realistic';
import {
  pluginMessagesOf,
  type Scenario,
  startingNodes,
  startTick,
} from '../scenario/model/scenario';
import type { KernelOptions } from '../simulation/kernel';
import { LinkGuarantees } from '../simulation/network/link-guarantees';
import type { RunParts } from './application';
import { withSocketMessages } from './apps/app-network';
import type { PlainCluster } from './plain-cluster';
import { clientReactor } from './workload/client-reactors';
import { PaddingDigest } from './workload/values';

/** Returns the parts that create reactors. They need the kernel, so they exist only once it does. */
type LaterParts = () => Pick<RunParts, 'apps' | 'deployment' | 'monitors' | 'resets'>;

/** Adds plug-ins, clients, servers and apps to the options of a plain cluster. */
export function kernelOptionsOf(
  scenario: Scenario,
  plain: PlainCluster,
  parts: LaterParts,
): KernelOptions {
  const { cluster, apps } = scenario;
  return {
    ...plain.kernelOptions,
    reactor: {
      ...plain.kernelOptions.reactor,
      messages: messagesOf(scenario),
      create: reactorFactory(scenario, plain, parts),
    },
    guarantees: guaranteesOf(scenario),
    cpu: cluster.cpu && { ...cluster.cpu, urgentKinds: urgentKindsOf(cluster) },
    knobs: cluster.knobs,
    socketReader,
    digest: padsValues(scenario) ? PaddingDigest : undefined,
    // The built-in code never mutates a message.
    checkMessages: hasPlugins(cluster),
    ...((cluster.store ?? apps) && {
      clients: (workloadClientsOf(scenario)?.count ?? 0) + appMachines(scenario).length,
    }),
  };
}

function messagesOf({ cluster, apps }: Scenario): Catalog {
  let messages: Catalog = cluster.preset === undefined ? nodeMessages : clusterNodeMessages;
  for (const plugin of pluginsIn(cluster)) messages = messages.withPlugin(plugin.messages.catalog);
  return apps ? withSocketMessages(messages) : messages;
}

function reactorFactory(
  scenario: Scenario,
  { nodeOptions, views }: PlainCluster,
  parts: LaterParts,
) {
  const { cluster } = scenario;
  const { store, coordinator = 'node' } = cluster;
  const starting = startingNodes(cluster);
  const setting = store && {
    coordinator,
    standalone: { store, ring: nodeOptions.ring },
    nodes: starting.length === 0 ? allNodes(cluster.nodes) : starting,
    zones: cluster.zones,
    clients: workloadClientsOf(scenario),
    failover: failoverOf(scenario),
  };
  return (host: Host): Reactor => {
    const { apps, deployment, monitors, resets } = parts();
    if (isClient(host.self))
      return apps?.createReactor(host) ?? clientReactor(host, setting!, deployment, resets);
    if (deployment !== undefined) return deployment.createReactor(host);
    const customStore = monitors?.of('store');
    const protocol = monitors?.of('protocol');
    if (customStore) return new CustomStoreNode(host, customStore, nodeOptions, protocol ?? views);
    if (protocol && !store) return new ProtocolNode(host, protocol);
    return new Node(host, nodeOptions, protocol ?? views);
  };
}

function guaranteesOf(scenario: Scenario): LinkGuarantees | undefined {
  const { cluster, apps } = scenario;
  const links = linksOf(cluster);
  if (!(links.fifo || links.reliable || usesTcp(cluster) || apps)) return undefined;
  const kinds = new Set([...pluginMessagesOf(cluster), SEGMENT_KIND]);
  return new LinkGuarantees(kinds, links, (node) => startTick(scenario, node));
}

function urgentKindsOf({ cpu, membership }: Scenario['cluster']): Set<string> | undefined {
  if (cpu?.membershipFirst !== true) return undefined;
  const messages = customProtocolOf(membership)?.messages ?? membershipMessages;
  return new Set(messages.kinds().map(({ name }) => name));
}

function socketReader(message: Message): 'kernel' | 'process' | undefined {
  if (isSegment(message)) return isAutomatic(message) ? 'kernel' : 'process';
  return 'sourcePort' in message && 'group' in message ? 'process' : undefined;
}
