/**
 * The Application layer: builds one run of a scenario, advances its virtual clock, and publishes its
 * events to listeners. It imports only the code that course scenarios need, so that they start
 * quickly. `createApplication` supplies the rest.
 */

import type { IdleStep } from './faults/idle-steps';
import { FaultInjector, type FaultLane } from './faults/injector';
import type { FaultStep } from '../scenario/model/fault-plan';
import { allNodes, isClient } from '../host/base/address';
import type { Host } from '../host/host';
import type { ViewStore } from '../membership/core/membership-protocol';
import { protocolOf } from '../membership/protocols';
import { Catalog } from '../host/base/message';
import { clusterNodeEvents, clusterNodeMessages } from '../node/cluster/catalogs';
import { Node, nodeMessages } from '../node/node';
import { ringOf } from '../hash-table/ring/placement/initial-ring';
import { hasHybridTime } from '../hash-table/clock/hybrid-clock';
import type { RingOptions } from '../hash-table/ring/ring-policy';
import {
  appMachines,
  ringPlan,
  type Scenario,
  startingNodes,
  startTick,
  pluginMessagesOf,
} from '../scenario/model/scenario';
import type { EventSink, EventView } from '../host/base/events';
import { Kernel } from '../simulation/kernel';
import { type CourseTimeline, courseTimeline } from '../course/timeline';
import type { clientReactor, ClientSetting } from './workload/client-reactors';
import type { ClientRunner } from './workload/client-runner';
import { clientsOf, COORDINATOR } from '../scenario/parts/clients';
import { ScriptRunner } from './workload/script-runner';
import type { OperationStep } from '../scenario/parts/workload';
import { appEvents } from '../scenario/model/app-events';
import type { Apps } from './apps/apps';
import type { Deployment } from './production/deployment';
import { advanceUserCode } from './run-limits';
import type { Schedule } from '../scenario/parts/schedule';
import type { PluginTcp } from './plugin-tcp';
import type { ScheduleRunner } from './schedule/schedule-target';
import { LastHandled } from './last-handled';
import { type RunRecord, RUN_VERSION } from '../history/run';
import { describePlugins, withFreshModules } from '../scenario/builder/plugins';
import type { CustomStoreNode } from '../plugins/running/custom-store-node';
import type { PluginMonitors } from './plugin-monitors';
import { LinkGuarantees } from '../simulation/network/link-guarantees';
import { linksOf, pluginsIn, serves, usesTcp } from '../scenario/model/cluster-plugins';
import type { ProposedFault } from '../plugins/running/plugin-api';

/** The tick at which node 1 writes the `@@time` line that the course's dbg.log contains. */
const TIME_NOTE_TICK = 500;

const EVENTS = Catalog.union(clusterNodeEvents, appEvents);

/** Performance options. They do not affect the events of a run. */
export interface ApplicationOptions {
  /** Whether nodes share one in-memory copy of their common membership state; true by default. */
  readonly sharedViews?: boolean;
  /**
   * Whether to compute the run's fingerprint (a hash of all events); true by default. Skipping it
   * is faster.
   */
  readonly hasFingerprint?: boolean;
}

/** The code for the production preset, apps, plug-ins and clients. */
export interface Extensions {
  readonly Deployment: typeof Deployment;
  readonly Apps: typeof Apps;
  readonly tcpMessages: Catalog;
  readonly CustomStoreNode: typeof CustomStoreNode;
  readonly PluginMonitors: typeof PluginMonitors;
  readonly ClientRunner: typeof ClientRunner;
  readonly PluginTcp: typeof PluginTcp;
  readonly runSchedule: (target: Application, schedule: Schedule) => ScheduleRunner;
  readonly clientReactor: typeof clientReactor;
}

export class Application {
  readonly kernel: Kernel;
  /**
   * The modules that define the scenario's plug-ins, and a tracker of the latest handler call. Error
   * messages use both. Undefined if the scenario runs only built-in code.
   */
  readonly userCode: { readonly origin: string; readonly handled: LastHandled } | undefined;
  /**
   * The flags, ports and data directories of the simulated servers; undefined unless the scenario
   * uses the production preset.
   */
  readonly deployment: Deployment | undefined;
  readonly apps: Apps | undefined;
  readonly schedule: ScheduleRunner | undefined;
  private readonly messages: Catalog;
  private readonly warnings: readonly Error[][];
  readonly monitors: PluginMonitors | undefined;
  private readonly timeline: CourseTimeline;
  private readonly script: ScriptRunner;
  private readonly faults: FaultInjector;
  private handled: LastHandled | undefined;

  /** @param extensions may be omitted only for a course scenario */
  constructor(
    readonly scenario: Scenario,
    private readonly seed: string,
    sinks: readonly EventSink[] = [],
    private readonly options: ApplicationOptions = {},
    extensions?: Extensions,
  ) {
    const { cluster, network, disk } = withFreshModules(scenario);
    const plan = ringPlan(cluster);
    const initial = ringOf(plan.space, plan.owners ?? []);
    const nodeOptions = { ...cluster, ring: { settings: cluster.ring, initial } };
    const views = this.viewStore();
    const clientSetting = clientSettingOf(scenario, nodeOptions.ring);
    const plugins = pluginsIn(cluster);
    const builtIn = cluster.preset === undefined ? nodeMessages : clusterNodeMessages;
    this.warnings = plugins.map(({ messages }) => messages.warnings);
    this.messages = [
      scenario.apps && extensions!.tcpMessages,
      ...plugins.map(({ messages }) => messages.catalog),
    ].reduce<Catalog>(
      (all, plugin) => (plugin === undefined ? all : all.withPlugin(plugin)),
      builtIn,
    );
    const createNode = (host: Host) => {
      const store = this.monitors?.of('store');
      const shared = this.monitors?.of('protocol') ?? views;
      return store === undefined
        ? new Node(host, nodeOptions, shared)
        : new extensions!.CustomStoreNode(host, store, nodeOptions, shared);
    };
    const reactor = {
      messages: this.messages,
      events: EVENTS,
      bytesOf: protocolOf(cluster.membership).bytesOf?.(cluster.membership),
      create: (host: Host) =>
        isClient(host.self)
          ? (this.apps?.createReactor(host) ??
            extensions!.clientReactor(host, clientSetting!, this.deployment))
          : (this.deployment?.createReactor(host) ?? createNode(host)),
    };
    const { nodes, nodeOrder } = cluster;
    const origin = describePlugins(scenario);
    // Verify that nodes do not mutate messages, but only if they run user code. The built-in code
    // never mutates them.
    const checkMessages = origin !== undefined;
    const links = linksOf(cluster);
    this.kernel = new Kernel({
      seed,
      network,
      guarantees:
        links.fifo || links.reliable || usesTcp(cluster)
          ? new LinkGuarantees(new Set(pluginMessagesOf(cluster)), links, (node) =>
              startTick(scenario, node),
            )
          : undefined,
      disk,
      reactor,
      nodes,
      nodeOrder,
      checkMessages,
      hasFingerprint:
        options.hasFingerprint !== false ||
        [...scenario.expect, ...scenario.expectFailure].some(({ check }) => check === 'assertion'),
      ...(clientSetting === undefined
        ? {}
        : { clients: (clientSetting.clients?.count ?? 0) + appMachines(scenario).length }),
    });
    this.deployment = cluster.preset && new extensions!.Deployment(this.kernel, scenario);
    if (origin !== undefined) this.userCode = { origin, handled: this.trackHandlers() };
    if (plugins.length > 0)
      this.monitors = new extensions!.PluginMonitors(
        this.kernel,
        cluster,
        this.trackHandlers(),
        scenario.tickMicros,
      );
    if (views !== undefined) {
      const on = ({ node }: EventView) => {
        views.discardView(node);
      };
      this.kernel.subscribe({ kinds: ['crashed', 'stopped'], on });
    }
    for (const sink of sinks) this.kernel.subscribe(sink);
    this.queueStarts();
    this.apps = scenario.apps && new extensions!.Apps(this.kernel, this.deployment!, scenario);
    this.timeline = this.resolveTimeline();
    const { introducers } = cluster.membership;
    const known = {
      nodes,
      introducers,
      ring: plan,
      deployment: this.deployment,
      apps: this.apps,
      assumptions: this.monitors,
    };
    this.faults = new FaultInjector(this.kernel, known, this.timeline.faults);
    const { coordinator = 'node' } = cluster;
    this.script = new ScriptRunner(this.kernel, this.timeline, {
      coordinator: coordinator === 'node' ? undefined : COORDINATOR,
      sendsSeenTime: hasHybridTime(cluster.store ?? {}),
    });
    const { clients } = this.timeline;
    if (clients !== undefined)
      new extensions!.ClientRunner(this.kernel, clients, serves(cluster, 'create'));
    for (const client of clientsOf(coordinator, clients)) {
      this.kernel.at(0, 'application', () => {
        // Skip a client that a fault step has already started.
        if (!this.kernel.isUp(client)) this.kernel.start(client);
      });
    }
    this.schedule = scenario.schedule && extensions!.runSchedule(this, scenario.schedule);
    if (this.monitors) this.monitors.schedule = this.schedule;
    if (usesTcp(cluster))
      new extensions!.PluginTcp(
        this.kernel,
        this.schedule?.send ?? this.kernel.send.bind(this.kernel),
      );
  }

  get now(): number {
    return this.kernel.now;
  }

  /** Processes about `maxEvents` events. Returns true when all events before `endTick` are done. */
  advance(maxEvents = Infinity, endTick = this.scenario.durationTicks): boolean {
    if (this.userCode === undefined && this.apps === undefined)
      return this.kernel.advance(endTick - 1, maxEvents);
    const lastEvent = this.kernel.log.count + maxEvents;
    for (let tick: number | undefined = endTick - 1; tick !== undefined;) {
      if (!advanceUserCode(this, tick, lastEvent - this.kernel.log.count)) return false;
      tick = endTick < this.scenario.durationTicks ? undefined : this.schedule?.nextTick;
    }
    return true;
  }

  /** Starts tracking the latest handler call, unless it is already tracked. */
  trackHandlers(): LastHandled {
    if (this.handled === undefined) {
      this.handled = new LastHandled(this.messages);
      this.kernel.subscribe(this.handled);
    }
    return this.handled;
  }

  /** Processes all events before `tick`. */
  advanceTo(tick: number): void {
    this.advance(Infinity, tick);
  }

  /** Tells the plug-ins' properties of a fault that no fault step injects. */
  reportFault(fault: ProposedFault): void {
    this.monitors?.faults.push({ ...fault, at: this.now });
  }

  /**
   * Schedules a fault step. Its tick must not have been processed yet.
   * @param lane `plan` runs the step exactly as if it were the scenario's last, as a replay will
   */
  addFault(step: FaultStep, lane: FaultLane = 'faults'): void {
    this.faults.add(step, lane);
  }

  /** Schedules an operation. Its tick must not have been processed yet. */
  addOperation(step: OperationStep): void {
    this.script.add(step);
  }

  /** Returns the warnings about the plug-ins' code that no earlier call has returned. */
  takeWarnings(): Error[] {
    return this.warnings.flatMap((ofPlugin) => ofPlugin.splice(0));
  }

  /** Returns the fault steps that have had no effect so far. */
  idleSteps(): IdleStep[] {
    return [...(this.schedule?.idle ?? []), ...this.faults.idleSteps()];
  }

  /** Returns the number and encoded size of the messages sent so far, by message kind. */
  sentByKind(): { readonly kind: string; readonly sent: number; readonly bytes: number }[] {
    const { net } = this.kernel;
    return this.messages.kinds().map(({ name, number }) => ({ kind: name, ...net.sentOf(number) }));
  }

  /** Returns the run so far as plain data, without its events. */
  run(): RunRecord {
    const { commandsDropped, log, net } = this.kernel;
    const skipped = [...(this.monitors?.skipped ?? [])];
    return {
      version: RUN_VERSION,
      scenario: this.scenario,
      seed: this.seed,
      plan: {
        announcements: this.timeline.announcements,
        operations: [...this.script.resolved],
        faults: [...this.faults.resolved],
      },
      counts: {
        events: log.count,
        commandsDropped,
        ...(skipped.length > 0 && { faultsSkipped: Object.fromEntries(skipped) }),
        network: { ...net.counts, dropped: { ...net.counts.dropped } },
      },
      fingerprint: log.fingerprint.toString(),
      checkPoints: [...log.fingerprint.checkPoints()],
    };
  }

  private resolveTimeline(): CourseTimeline {
    const { workload, faults } = this.scenario;
    if (!('course' in workload)) return { ...workload, faults };
    const course = courseTimeline(workload.course, this.kernel.random.stream('pairs'));
    return { ...course, faults: [...faults, ...course.faults] };
  }

  private viewStore(): ViewStore | undefined {
    const { cluster } = this.scenario;
    const converged = cluster.start === 'converged' ? startingNodes(cluster) : [];
    return protocolOf(cluster.membership).views?.(converged, this.options.sharedViews ?? true);
  }

  /**
   * Schedules the node starts. Within a tick, the highest-numbered node starts first, as in the
   * course.
   */
  private queueStarts(): void {
    const { kernel, scenario } = this;
    const { nodes, store } = scenario.cluster;
    kernel.at(0, 'application', () => {
      for (let node = 1; node <= nodes; node++) {
        kernel.note(node, 'APP');
        if (store !== undefined) kernel.note(node, 'APP MP2');
      }
    });
    for (const node of startingNodes(scenario.cluster).reverse()) {
      kernel.at(startTick(scenario, node), 'application', () => {
        // Skip a node that a fault step has already started.
        if (!kernel.isUp(node)) kernel.start(node);
      });
    }
    kernel.at(TIME_NOTE_TICK, 'application', () => {
      if (kernel.isUp(1)) kernel.note(1, `@@time=${TIME_NOTE_TICK}`);
    });
  }
}

/** Returns the settings for simulated clients, or undefined if the scenario has no store. */
function clientSettingOf(
  { cluster, workload }: Scenario,
  ring: RingOptions,
): ClientSetting | undefined {
  const { store, coordinator = 'node', nodes } = cluster;
  if (store === undefined) return undefined;
  const starting = startingNodes(cluster);
  return {
    coordinator,
    standalone: { store, ring },
    nodes: starting.length === 0 ? allNodes(nodes) : starting,
    clients: 'course' in workload ? undefined : workload.clients,
  };
}
