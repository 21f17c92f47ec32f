/** What a run needs beyond a course scenario: plug-ins, clients, servers, apps and schedules. */

import { type Address, allNodes, isClient } from '../host/base/address';
import type { Host } from '../host/host';
import type { ViewStore } from '../membership/core/membership-protocol';
import { clusterNodeMessages } from '../node/cluster/catalogs';
import { customProtocolOf } from '../membership/protocols';
import { membershipMessages, Node, type NodeOptions } from '../node/node';
import { ProtocolNode } from '../plugins/running/plugin-membership';
import { CustomStoreNode } from '../plugins/running/custom-store-node';
import { describePlugins } from '../scenario/builder/plugins';
import { linksOf, pluginsIn, serves, usesTcp } from '../scenario/model/cluster-plugins';
import { appMachines, workloadClientsOf } from '../scenario/model/machines';
import {
  pluginMessagesOf,
  type Scenario,
  startingNodes,
  startTick,
} from '../scenario/model/scenario';
import { type ClientsOptions, clientsOf } from '../scenario/parts/clients';
import { isUntimed } from '../scenario/parts/schedule';
import type { KernelOptions } from '../simulation/kernel';
import { LinkGuarantees } from '../simulation/network/link-guarantees';
import type { Application, RunExtensions } from './application';
import { Apps } from './apps/apps';
import { PluginMonitors } from './plugin-monitors';
import { SimulatedLan } from './simulated-lan';
import { Deployment } from './production/deployment';
import { tcpMessages } from './production/tcp';
import type { ScheduleRunner } from './schedule/schedule-target';
import { TimedRunner } from './schedule/timed-runner';
import { UntimedRunner } from './schedule/untimed-runner';
import { clientReactor } from './workload/client-reactors';
import { ClientRunner } from './workload/client-runner';
import { lanOf } from '../plugins/running/plugin-machines';
import { isAutomatic, isSegment, SEGMENT_KIND } from '../host/base/segment';
import { withSocketMessages } from './apps/app-network';
import { Interrupts } from './faults/interrupts';
import type { Message } from '../host/base/message';
import { Preloader } from './workload/preloader';

export class Extensions implements RunExtensions {
  private readonly plugins;
  private ownInterrupts: Interrupts | undefined;

  /** @param cluster has this run's instances of the plug-ins */
  constructor(
    private readonly application: Application,
    private readonly cluster: Scenario['cluster'],
  ) {
    this.plugins = pluginsIn(cluster);
  }

  extendKernel(
    plain: KernelOptions,
    options: NodeOptions,
    views: ViewStore | undefined,
  ): KernelOptions {
    const { application, cluster, plugins } = this;
    const { scenario } = application;
    let messages = cluster.preset === undefined ? plain.reactor.messages : clusterNodeMessages;
    if (scenario.apps) messages = messages.withPlugin(tcpMessages);
    for (const plugin of plugins) messages = messages.withPlugin(plugin.messages.catalog);
    if (scenario.apps) messages = withSocketMessages(messages);
    const { store, coordinator = 'node' } = cluster;
    const starting = startingNodes(cluster);
    const clients = workloadClientsOf(scenario);
    const setting = store && {
      coordinator,
      standalone: { store, ring: options.ring },
      nodes: starting.length === 0 ? allNodes(cluster.nodes) : starting,
      zones: cluster.zones,
      clients,
    };
    const create = (host: Host) => {
      const { apps, deployment, monitors } = application;
      if (isClient(host.self))
        return apps?.createReactor(host) ?? clientReactor(host, setting!, deployment);
      if (deployment !== undefined) return deployment.createReactor(host);
      const customStore = monitors?.of('store');
      const protocol = monitors?.of('protocol');
      if (customStore) return new CustomStoreNode(host, customStore, options, protocol ?? views);
      if (protocol?.plugin.usesPluginHost && !store) return new ProtocolNode(host, protocol);
      return new Node(host, options, protocol ?? views);
    };
    const links = linksOf(cluster);
    return {
      ...plain,
      reactor: { ...plain.reactor, messages, create },
      guarantees:
        links.fifo || links.reliable || usesTcp(cluster) || scenario.apps
          ? new LinkGuarantees(
              new Set([...pluginMessagesOf(cluster), SEGMENT_KIND]),
              links,
              (node) => startTick(scenario, node),
            )
          : undefined,
      cpu: cluster.cpu && { ...cluster.cpu, urgentKinds: this.urgentKinds() },
      socketReader: this.socketReader.bind(this),
      // The built-in code never mutates a message.
      checkMessages: describePlugins(scenario) !== undefined,
      ...((store ?? scenario.apps) && {
        clients: (clients?.count ?? 0) + appMachines(scenario).length,
      }),
    };
  }

  private urgentKinds(): Set<string> | undefined {
    const { cpu, membership } = this.cluster;
    if (cpu?.membershipFirst !== true) return undefined;
    const messages = customProtocolOf(membership)?.messages ?? membershipMessages;
    return new Set(messages.kinds().map(({ name }) => name));
  }

  private socketReader(to: Address, message: Message): 'kernel' | 'process' | undefined {
    if (isSegment(message)) return isAutomatic(message) ? 'kernel' : 'process';
    const isFromStore =
      message.kind === 'tcpSegment' && isClient(to) && !this.application.apps!.isHeld(to);
    return isFromStore || ('sourcePort' in message && 'group' in message) ? 'process' : undefined;
  }

  interrupts(): Interrupts {
    const { kernel, scenario, monitors } = this.application;
    return (this.ownInterrupts ??= new Interrupts(
      kernel,
      scenario,
      monitors?.judge.bind(monitors),
    ));
  }

  deploy(): Deployment | undefined {
    const { kernel, scenario } = this.application;
    return this.cluster.preset && new Deployment(kernel, scenario);
  }

  monitorPlugins(): PluginMonitors | undefined {
    const { application, cluster, plugins } = this;
    if (plugins.length === 0) return undefined;
    const { kernel, scenario } = application;
    return new PluginMonitors(kernel, cluster, application.trackHandlers(), scenario.tickMicros);
  }

  startApps(): Apps | undefined {
    const { kernel, deployment, scenario } = this.application;
    return scenario.apps && new Apps(kernel, deployment, scenario, this.interrupts());
  }

  startClients(clients: ClientsOptions | undefined): ClientRunner | undefined {
    const {
      application: { kernel },
      cluster,
    } = this;
    const preloader =
      clients?.keys.preload === true
        ? new Preloader(this.application, clients.keys.count)
        : undefined;
    const runner =
      clients && new ClientRunner(kernel, clients, serves(cluster, 'create'), preloader);
    for (const client of clientsOf(cluster.coordinator ?? 'node', clients)) {
      kernel.at(0, 'application', () => {
        // Skip a client that a fault step has already started.
        if (!kernel.isUp(client)) kernel.start(client);
      });
    }
    return runner;
  }

  runSchedule(): ScheduleRunner | undefined {
    const { application } = this;
    const {
      scenario: { schedule },
      monitors,
    } = application;
    const runner =
      schedule && new (isUntimed(schedule) ? UntimedRunner : TimedRunner)(application, schedule);
    if (monitors) monitors.schedule = runner;
    return runner;
  }

  connectPlugins(): void {
    const { kernel, scenario, schedule, monitors } = this.application;
    const send = schedule?.send ?? kernel.send.bind(kernel);
    const context = { kernel, scenario, send, interrupts: this.interrupts() };
    const create = lanOf.bind(undefined, this.cluster.nodes, scenario.network);
    for (const monitor of monitors?.all.filter(({ plugin }) => plugin.isAsync) ?? [])
      monitor.lan = new SimulatedLan(context, monitor.plugin.messages.segmentKind, create).lan;
  }
}
