/**
 * The deployment of a simulated production cluster: each machine's flags, port, data directory and
 * backup. The initial nodes share `--bootstrap-expect` and a `--join` list. If there is only one,
 * it runs `serve` without those flags.
 */

import { type Address, isClient, nodeName } from '../../host/base/address';
import type { ClusterNodeOptions } from '../../node/cluster/cluster-host';
import type { Contact } from '../../host/base/contact';
import { CONNECTION_CLOSED } from '../../node/client/retry-loop';
import { WORK_SAMPLE_TICKS } from '../../node/cluster/cluster-events';
import { pendingWorkOf } from '../../node/cluster/pending-work';
import { isRolledBack } from '../../node/cluster/rollback';
import { withZone } from '../../node/cluster/node-zone';
import { zoneLookup } from '../../hash-table/ring/placement/zones';
import { nodeZonesOf } from '../../scenario/sections/zones';
import type { Host } from '../../host/host';
import { type Scenario, startingNodes } from '../../scenario/model/scenario';
import { sparesOf } from '../../scenario/model/fault-plan';
import { isAudited } from '../../scenario/model/under-test';
import { samplesWork } from '../../scenario/model/expectation';
import type { Kernel } from '../../simulation/kernel';
import { typicalLinkTicks } from '../../simulation/network/delay';
import { runOn } from './action-timer';
import { Auditor } from './audit/auditor';
import { Clone } from './clone';
import { type Backup, DataDirectory } from './data-directory';
import type { LibraryClient } from './library-client';
import type { AppNetwork } from './redis-port';
import { type Resets, ServerReactor } from './server-reactor';
import { type ProcessEnvironment, SimulatedProcess } from './simulated-process';

const FIRST_PORT = 7000;
const CLONE_PORT = 6999;

interface Server {
  readonly directory: DataDirectory;
  port: number;
  backup?: Backup | undefined;
  /** The simulated server process that was most recently started on this machine. */
  reactor?: ServerReactor;
  /** Whether that process has been sent SIGTERM. */
  isStopping?: boolean;
}

/** Replaces the flags of every node, to simulate DNS names, port ranges and rolling upgrades. */
export interface Discovery {
  readonly flags: (
    node: Address,
  ) => Partial<
    Pick<ClusterNodeOptions, 'join' | 'bootstrapExpect' | 'settings' | 'zone' | 'address'>
  >;
  /** Returns the machines that a name currently resolves to on a node. */
  readonly lookup: (node: Address, name: string) => readonly string[];
}

export class Deployment {
  discovery: Discovery | undefined;
  /** Set with `network.refuseConnections`. */
  resets: Resets | undefined;
  /** Set if the scenario has apps. */
  appNetwork: AppNetwork | undefined;
  /** The library client that was most recently started on each client machine. */
  readonly clients = new Map<Address, LibraryClient>();
  /** The nodes that start as spares. */
  readonly spares: Set<Address>;
  private readonly servers = new Map<Address, Server>();
  private readonly founders: readonly Address[];
  private readonly auditor: Auditor | undefined;

  constructor(
    private readonly kernel: Kernel,
    private readonly scenario: Scenario,
  ) {
    this.founders = startingNodes(scenario.cluster);
    this.spares = new Set(sparesOf(scenario.faults));
    kernel.subscribe({
      kinds: ['clientCrashed'],
      on: ({ node: client }) => {
        kernel.at(kernel.now + 1, 'faults', this.resetConnections.bind(this, client));
      },
    });
    if (samplesWork(scenario)) this.sampleWork();
    if (isAudited(scenario)) this.auditor = new Auditor(kernel, scenario.cluster);
  }

  server(node: Address): Server {
    return this.servers.getOrInsertComputed(node, () => ({
      directory: new DataDirectory(this.kernel.machineOf(node).disk),
      port: FIRST_PORT,
    }));
  }

  createReactor(host: Host): ServerReactor {
    const { kernel } = this;
    const server = this.server(host.self);
    const { directory } = server;
    const environment: ProcessEnvironment = {
      directory,
      disk: host.disk,
      setTimer: host.setTimer.bind(host),
      record: host.record.bind(host),
      abort: host.abort.bind(host),
      lagTicks: () => kernel.cpuOf(host.self)?.backlogTicks ?? 0,
      lookup: (name) => this.discovery?.lookup(host.self, name) ?? [],
      restart: (reset) => {
        if (reset !== undefined) {
          directory.disk.wipe();
          directory.save(reset);
        }
        kernel.at(kernel.now, 'faults', () => {
          if (server.reactor === reactor) kernel.start(host.self);
        });
        return host.abort();
      },
    };
    const flags = this.flagsOf(host.self);
    const main = new SimulatedProcess(host, environment, flags);
    const { cpu, redis } = this.scenario.cluster;
    const reactor = new ServerReactor(
      host,
      main,
      {
        timeoutTicks: flags.settings.store!.operationTimeoutTicks,
        replicas: flags.settings.store!.replicas,
        knobs: host.knobs,
        isCongested: () => main.node.queries?.isCongested() === true,
        perMessageTicks: cpu && cpu.perMessageTicks + (cpu.perKilobyteTicks ?? 0),
      },
      redis,
      this.resets,
      this.appNetwork,
    );
    server.reactor = reactor;
    server.isStopping = false;
    this.auditor?.watch(reactor);
    return reactor;
  }

  /**
   * Sends SIGTERM to a running node. Calls `onExit` once its process has exited, unless it crashes
   * first.
   */
  stop(node: Address, onExit: () => void): void {
    const { kernel } = this;
    const reactor = this.server(node).reactor!;
    this.server(node).isStopping = true;
    const exit = () => {
      if (this.server(node).reactor !== reactor || !kernel.isUp(node)) return;
      if (kernel.isPaused(node)) kernel.at(kernel.now + 1, 'faults', exit);
      else {
        kernel.leave(node);
        if (this.resets === undefined) this.closeConnections(node);
        onExit();
      }
    };
    runOn(reactor.host, 0, 'sigterm', () => {
      reactor.stop(() => {
        kernel.at(kernel.now, 'faults', exit);
      });
    });
  }

  /**
   * Starts a second process from the node's backup, replacing any earlier clone. The node must be
   * up and have a backup.
   */
  startClone(node: Address): void {
    const { reactor, backup } = this.server(node);
    const address = { host: nodeName(node), port: CLONE_PORT };
    reactor!.clone?.stop();
    reactor!.clone = new Clone(reactor!.host, backup!, { ...this.flagsOf(node), address });
  }

  /**
   * Whether every peer has persisted a newer state of the node than the backup contains. If so,
   * every peer would detect a restore of the backup as a rollback.
   */
  isBackupOutdated(node: Address, { identity }: Backup): boolean {
    return [...this.servers].every(([other, { directory }]) => {
      const record = directory.identity?.peers.find(({ number }) => number === node);
      return (
        other === node ||
        (record !== undefined && isRolledBack(identity, record, identity.restores))
      );
    });
  }

  /**
   * Returns the nodes that will be dialed after some nodes have moved: the initial nodes, and those
   * whose address a running node that dials or is dialed has persisted.
   */
  foundAfterMove(moved: readonly Address[]): Set<Address> {
    const found = new Set([...this.founders, ...moved]);
    for (const node of found) {
      const peers = this.kernel.isUp(node) ? this.server(node).directory.identity?.peers : [];
      for (const { number } of peers ?? []) found.add(number);
    }
    return found;
  }

  /** The current addresses of the initial nodes, which later nodes and clients contact first. */
  seeds(): Contact[] {
    return this.founders.map((founder) => this.addressOf(founder));
  }

  private sampleWork(): void {
    const { kernel } = this;
    kernel.at(kernel.now + WORK_SAMPLE_TICKS, 'application', () => {
      for (const node of kernel.upNodes())
        for (const work of pendingWorkOf(this.server(node).reactor!.active))
          kernel.record(node, { kind: 'workPending', ...work });
      this.sampleWork();
    });
  }

  /** Tells the nodes that a client's process has ended. */
  private resetConnections(client: Address): void {
    for (const node of this.kernel.upNodes()) {
      const reactor = this.server(node).reactor!;
      runOn(reactor.host, 0, 'clientClosed', reactor.onClientClosed.bind(reactor, client));
    }
  }

  /** Tells the peers and library clients that a node's connections have closed, despite any partition. */
  private closeConnections(node: Address): void {
    const { kernel } = this;
    // The node's last messages normally arrive first.
    const delay = Math.ceil(typicalLinkTicks(this.scenario.network));
    for (const other of [...kernel.upNodes(), ...this.clients.keys()])
      if (kernel.isUp(other)) this.onClosed(node, other, delay);
  }

  /** Tells a running peer or library client, after a delay, that its connection to a node has closed. */
  onClosed(node: Address, other: Address, delay: number): void {
    const contact = this.addressOf(node);
    if (isClient(other)) {
      this.clients.get(other)?.onClosed(contact, delay);
      return;
    }
    const { host, main } = this.server(other).reactor!;
    runOn(host, delay, CONNECTION_CLOSED, () => {
      main.node.handle({ kind: 'disconnected', contact, rejection: undefined });
    });
  }

  flagsOf(node: Address): ClusterNodeOptions {
    const { founders, scenario } = this;
    const store = { ...scenario.cluster.store!, guardsFiles: true };
    const isFounder = founders.includes(node);
    const isPlain = isFounder && founders.length === 1;
    return {
      id: nodeName(node),
      address: this.addressOf(node),
      join: isPlain ? [] : this.seeds(),
      bootstrapExpect: isFounder && !isPlain ? founders.length : undefined,
      isSpare: this.spares.has(node),
      ...withZone(zoneLookup(nodeZonesOf(scenario.cluster.zones))(node)),
      settings: { ...scenario.cluster, store },
      ...this.discovery?.flags(node),
    };
  }

  private addressOf(node: Address): Contact {
    return { host: nodeName(node), port: this.server(node).port };
  }
}
