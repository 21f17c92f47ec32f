/**
 * The Application layer: builds one run of a scenario, advances its virtual clock, and publishes its
 * events to listeners. It imports only the code that course scenarios need, so that they start
 * quickly. `createApplication` adds the `Extensions`.
 */

import type { SentCount } from '../analysis/measures/message-load';
import type { IdleStep } from './faults/idle-steps';
import { FaultInjector, type FaultLane } from './faults/injector';
import type { Scalable } from './faults/load-factors';
import type { FaultStep } from '../scenario/model/fault-plan';
import type { Host } from '../host/host';
import type { ViewStore } from '../membership/core/membership-protocol';
import { protocolOf } from '../membership/protocols';
import { Catalog } from '../host/base/message';
import { clusterNodeEvents } from '../node/cluster/catalogs';
import { Node, nodeMessages, type NodeOptions } from '../node/node';
import { ringOf } from '../hash-table/ring/placement/initial-ring';
import { hasHybridTime } from '../hash-table/clock/hybrid-clock';
import { ringPlan, type Scenario, startingNodes, startTick } from '../scenario/model/scenario';
import type { EventSink, EventView } from '../host/base/events';
import { Kernel, type KernelOptions } from '../simulation/kernel';
import { type CourseTimeline, courseTimeline } from '../course/timeline';
import { COORDINATOR } from '../scenario/parts/clients';
import { ScriptRunner } from './workload/script-runner';
import type { OperationStep } from '../scenario/parts/workload';
import { appEvents } from '../scenario/model/app-events';
import type { Apps } from './apps/apps';
import type { Deployment } from './production/deployment';
import { advanceUserCode } from './run-limits';
import type { ScheduleRunner } from './schedule/schedule-target';
import { LastHandled } from './last-handled';
import { type RunRecord, RUN_VERSION } from '../history/run';
import { describePlugins, withFreshModules } from '../scenario/builder/plugins';
import type { PluginMonitors } from './plugin-monitors';
import { pluginsIn } from '../scenario/model/cluster-plugins';
import type { ProposedFault } from '../plugins/running/plugin-api';
import type { PluginSink } from '../plugins/running/property-monitor';
import type { Interrupts } from './faults/interrupts';
import type { Lan } from '../runtime/machine/lan';
import { zonesWithClients } from '../scenario/parts/zones';
import { workloadClientsOf } from '../scenario/model/machines';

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

/** What a run needs beyond a course scenario. The constructor calls each method once, in this order. */
export interface RunExtensions {
  extendKernel(plain: KernelOptions, options: NodeOptions, views?: ViewStore): KernelOptions;
  deploy(): Deployment | undefined;
  monitorPlugins(): PluginMonitors | undefined;
  startApps(): Apps | undefined;
  interrupts(): Interrupts;
  startClients(clients: CourseTimeline['clients']): Scalable | undefined;
  runSchedule(): ScheduleRunner | undefined;
  connectPlugins(): void;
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

  /** @param Extension may be omitted only for a course scenario */
  constructor(
    readonly scenario: Scenario,
    private readonly seed: string,
    sinks: readonly EventSink[] = [],
    private readonly options: ApplicationOptions = {},
    Extension?: new (application: Application, cluster: Scenario['cluster']) => RunExtensions,
  ) {
    const { cluster } = withFreshModules(scenario);
    const extensions = Extension && new Extension(this, cluster);
    const ring = ringPlan(cluster);
    const initial = ringOf(ring.space, (cluster.store && ring.owners) ?? []);
    const nodeOptions = { ...cluster, ring: { settings: cluster.ring, initial } };
    const views = this.viewStore();
    const plain = this.kernelOptions(nodeOptions, views);
    const kernelOptions = extensions?.extendKernel(plain, nodeOptions, views) ?? plain;
    this.messages = kernelOptions.reactor.messages;
    this.warnings = pluginsIn(cluster).map(({ messages }) => messages.warnings);

    // The order of the rest decides the order of events within a tick.
    this.kernel = new Kernel(kernelOptions);
    this.separateZones();
    this.deployment = extensions?.deploy();
    const origin = describePlugins(scenario);
    if (origin !== undefined) this.userCode = { origin, handled: this.trackHandlers() };
    this.monitors = extensions?.monitorPlugins();
    if (views !== undefined) this.discardViewsOfDownNodes(views);
    for (const sink of sinks) this.subscribe(sink);
    this.queueStarts();
    this.apps = extensions?.startApps();
    this.timeline = this.resolveTimeline();
    const {
      nodes,
      membership: { introducers },
      coordinator = 'node',
      store = {},
    } = cluster;
    const { deployment, apps, monitors: assumptions } = this;
    const actions = this.monitors?.of('protocol')?.actions;
    const interrupts = extensions?.interrupts();
    const known = { nodes, introducers, ring, deployment, apps, assumptions, actions, interrupts };
    this.faults = new FaultInjector(this.kernel, known, this.timeline.faults);
    if (apps) apps.injected.schedule = this.addFault.bind(this);
    this.script = new ScriptRunner(this.kernel, this.timeline, {
      coordinator: coordinator === 'node' ? undefined : COORDINATOR,
      sendsSeenTime: hasHybridTime(store),
      startsTogether: scenario.network.selfMessages === 'local',
    });
    this.faults.clients = extensions?.startClients(this.timeline.clients);
    this.schedule = extensions?.runSchedule();
    extensions?.connectPlugins();
    for (const { tracer } of sinks as readonly PluginSink[])
      if (tracer) for (const lan of this.lans) lan.tracer = tracer;
  }

  get now(): number {
    return this.kernel.now;
  }

  /** The networks on which users' code makes system calls. */
  get lans(): Lan[] {
    return [this.apps, ...(this.monitors?.all ?? [])].flatMap((each) => each?.lan ?? []);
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

  subscribe(sink: PluginSink): void {
    this.kernel.subscribe(sink);
    for (const monitor of this.monitors?.all ?? []) sink.watch?.(monitor);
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
  sentByKind(): SentCount[] {
    const { net } = this.kernel;
    return this.messages.kinds().map(({ name, number }) => ({
      kind: name,
      ...net.sentOf(number),
      byClients: net.sentByClients(number),
    }));
  }

  /** Returns the number of messages that each node has sent, starting with n1. */
  sentByNode(): number[] {
    return [...this.kernel.net.sentByNode];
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
        ...(this.kernel.isOver && { ticks: this.now + 1 }),
        commandsDropped,
        ...(skipped.length > 0 && { faultsSkipped: Object.fromEntries(skipped) }),
        network: { ...net.counts, dropped: { ...net.counts.dropped } },
      },
      fingerprint: log.fingerprint.toString(),
      checkPoints: [...log.fingerprint.checkPoints()],
    };
  }

  /** Returns the options for a cluster of plain nodes, without clients. */
  private kernelOptions(nodeOptions: NodeOptions, views: ViewStore | undefined): KernelOptions {
    const { cluster, network, disk, expect, expectFailure } = this.scenario;
    const { nodes, nodeOrder, store } = cluster;
    const reactor = {
      messages: nodeMessages,
      events: EVENTS,
      bytesOf: protocolOf(nodeOptions.membership).bytesOf?.(nodeOptions.membership),
      create: (host: Host) => new Node(host, nodeOptions, views),
    };
    const hasFingerprint =
      this.options.hasFingerprint !== false ||
      [...expect, ...expectFailure].some(({ check }) => check === 'assertion');
    const clients = store && { clients: 0 };
    return {
      seed: this.seed,
      network,
      disk,
      reactor,
      nodes,
      nodeOrder,
      hasFingerprint,
      ...clients,
    };
  }

  private discardViewsOfDownNodes(views: ViewStore): void {
    const on = ({ node }: EventView) => {
      views.discardView(node);
    };
    this.kernel.subscribe({ kinds: ['crashed', 'stopped'], on });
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

  /** Gives the links between zones their latency. Later rules, such as those of faults, override it. */
  private separateZones(): void {
    const { cluster, network } = this.scenario;
    if (network.zoneDelay === undefined) return;
    const clients = workloadClientsOf(this.scenario);
    const zones = Object.values(zonesWithClients(cluster.zones, cluster.coordinator, clients));
    for (const [i, from] of zones.entries()) {
      const to = zones.filter((other) => other !== from).flat();
      this.kernel.net.addRule(`zone ${i}`, { from, to, delay: network.zoneDelay });
    }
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
      if (nodes > 0 && kernel.isUp(1)) kernel.note(1, `@@time=${TIME_NOTE_TICK}`);
    });
  }
}
