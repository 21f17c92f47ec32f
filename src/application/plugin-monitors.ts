/** Connects the properties and assumptions of a run's plug-ins to its kernel. */

import { Deadlines } from '../analysis/state/deadlines';
import type { Address } from '../host/base/address';
import { customStoreEvents, type RecordedPropertyChange } from '../node/custom-store-events';
import type { ProposedFault } from '../plugins/running/plugin-api';
import { type PluginSink, PropertyMonitor } from '../plugins/running/property-monitor';
import type { PluginKind } from '../scenario/builder/plugins';
import { optionsOf, pluginsIn, propertiesOf } from '../scenario/model/cluster-plugins';
import type { Scenario } from '../scenario/model/scenario';
import { ReactorError, UnsupportedError } from '../simulation/execution-context';
import type { SimulatedDisk } from '../simulation/disk';
import type { Kernel } from '../simulation/kernel';
import { ChangeDetector, changedNode } from './change-detector';
import type { LastHandled } from './last-handled';
import type { ScheduleRunner } from './schedule/schedule-target';

/** Bounds the cost of following the clock if ticks are short. */
const CLOCK_POLLS_PER_SETTLE_TIME = 5000;
/** The interval between rechecks grows with the run's age, which bounds their cost in a long run. */
const RECHECK = { minTicks: 10, shareOfAge: 0.001 };
/** With more nodes, it is cheaper to look for a change in one than to evaluate a property of all. */
const FEW_NODES = 16;

export class PluginMonitors {
  readonly faults: (ProposedFault & { readonly at: number })[] = [];
  /** Number of faults that each assumption has ruled out. */
  readonly skipped = new Map<string, number>();
  schedule: ScheduleRunner | undefined;
  readonly all: readonly PropertyMonitor[];
  /** Undefined without eventual properties. */
  private readonly deadlines: Deadlines | undefined;
  /** The monitors whose next poll of the clock is scheduled. */
  private readonly polled = new Set<PropertyMonitor>();
  /** The monitors whose next recheck of the invariants is scheduled. */
  private readonly rechecked = new Set<PropertyMonitor>();
  /** A detector is valid only while it sees every update. */
  private readonly detectors = new Map<PropertyMonitor, ChangeDetector>();

  constructor(
    private readonly kernel: Kernel,
    private readonly cluster: Scenario['cluster'],
    private readonly handled: LastHandled,
    readonly tickMicros: number | undefined,
  ) {
    this.all = pluginsIn(cluster).map(
      (each) => new PropertyMonitor(each, optionsOf(each, cluster), this),
    );
    for (const monitor of this.all) monitor.watchReads();
    kernel.subscribe({
      kinds: ['crashed', 'stopped'],
      on: ({ node }) => {
        for (const monitor of this.all) {
          monitor.discardView(node);
          this.scheduleRecheck(monitor);
        }
      },
    });
    if (propertiesOf(cluster, 'eventually').length === 0) return;
    this.deadlines = new Deadlines({ cluster, tickMicros });
    kernel.subscribe(this.deadlines);
    this.sampleEvery(this.deadlines.times.sampleTicks);
  }

  diskOf(node: Address): SimulatedDisk {
    return this.kernel.machineOf(node).disk;
  }

  get now(): number {
    return this.kernel.now;
  }

  of(kind: PluginKind): PropertyMonitor | undefined {
    return this.all.find(({ plugin }) => plugin.kind === kind);
  }

  showTo(sink: PluginSink): void {
    for (const monitor of this.all) sink.watch?.(monitor);
  }

  /** Records no event, because a replay omits the faults that were skipped. */
  allows(fault: ProposedFault): boolean {
    return this.judge(fault)();
  }

  /** Evaluates the assumptions now, for a fault that may follow. The result is like `allows`. */
  judge(fault: ProposedFault): () => boolean {
    const [broken] = this.evaluate('an assumption', () =>
      this.all.flatMap((monitor) => monitor.brokenBy(fault) ?? []),
    );
    return () => {
      if (broken === undefined) this.faults.push({ ...fault, at: this.now });
      else this.skipped.set(broken, (this.skipped.get(broken) ?? 0) + 1);
      return broken === undefined;
    };
  }

  afterUpdate(monitor: PropertyMonitor, node: Address, state: unknown): void {
    const { detectors } = this;
    this.scheduleRecheck(monitor);
    if (!this.isDue(monitor)) {
      detectors.delete(monitor);
      return;
    }
    if (this.cluster.nodes > FEW_NODES && !detectors.has(monitor))
      detectors.set(monitor, new ChangeDetector());
    if (detectors.get(monitor)?.hasChanged(node, state) !== false)
      this.record(monitor, monitor.sample(true));
  }

  /** Past its deadline, a property must always hold, and samples could miss a violation. */
  private isDue({ plugin }: PropertyMonitor): boolean {
    return this.deadlines !== undefined && this.now > this.deadlines.of(plugin.kind);
  }

  /** No handler is running, so the kernel cannot attribute an exception or a hang to the plug-in. */
  evaluate<T>(what: string, call: () => T): T {
    const where = `${what}, tick ${this.now}`;
    this.handled.outside = where;
    try {
      const results = call();
      this.handled.outside = undefined;
      return results;
    } catch (error) {
      throw error instanceof UnsupportedError ? error : ReactorError.wrap(error, where);
    }
  }

  /** A crash or time alone can violate an invariant, as when a step of the clock revives a lease. */
  private scheduleRecheck(monitor: PropertyMonitor): void {
    if (!monitor.needsRecheck || this.rechecked.has(monitor)) return;
    const ticks = Math.max(RECHECK.minTicks, Math.ceil(this.now * RECHECK.shareOfAge));
    this.rechecked.add(monitor);
    this.kernel.at(this.now + ticks, 'application', () => {
      this.rechecked.delete(monitor);
      if (!monitor.needsRecheck) return;
      const before = monitor.timedStates();
      const { lostNode } = monitor;
      for (const event of this.evaluate('a property', () => monitor.recheck())) {
        const node = lostNode ?? changedNode(before, monitor.timedStates());
        this.kernel.log.emit(customStoreEvents.numberOf(event.kind), node, 0, 0, 0, event, 0, 0);
      }
      this.scheduleRecheck(monitor);
    });
  }

  private sampleEvery(ticks: number): void {
    this.kernel.at(this.now + ticks, 'application', () => {
      for (const monitor of this.all) this.sample(monitor, false);
      this.sampleEvery(ticks);
    });
  }

  private sample(monitor: PropertyMonitor, ignoresDetail: boolean): void {
    const changes = this.evaluate('an eventual property', () => monitor.sample(ignoresDetail));
    this.record(monitor, changes);
  }

  private record(monitor: PropertyMonitor, changes: readonly RecordedPropertyChange[]): void {
    for (const event of changes) {
      const kind = customStoreEvents.numberOf(event.kind);
      this.kernel.log.emit(kind, 0, 0, 0, 0, event, Number(event.holds), 0);
    }
    if (monitor.dependsOnTime) this.pollClock(monitor, this.deadlines!);
  }

  /** No handler announces a change that time makes, such as the end of a lease. */
  private pollClock(monitor: PropertyMonitor, deadlines: Deadlines): void {
    if (this.polled.has(monitor) || this.now < deadlines.of(monitor.plugin.kind)) return;
    this.polled.add(monitor);
    const ticks = Math.ceil(deadlines.times.settleTicks / CLOCK_POLLS_PER_SETTLE_TIME) || 1;
    this.kernel.at(this.now + ticks, 'application', () => {
      this.polled.delete(monitor);
      if (this.isDue(monitor)) this.sample(monitor, true);
    });
  }
}
