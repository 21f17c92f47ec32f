/** Connects the properties and assumptions of a run's plug-ins to its kernel. */

import { customStoreEvents } from '../node/plugin/custom-store-events';
import type { ProposedFault } from '../node/plugin/plugin-api';
import { PropertyMonitor } from '../node/plugin/property-monitor';
import type { PluginKind } from '../scenario/builder/plugins';
import {
  eventualTimesOf,
  optionsOf,
  pluginsIn,
  propertiesOf,
} from '../scenario/model/cluster-plugins';
import type { Scenario } from '../scenario/model/scenario';
import { ReactorError } from '../simulation/execution-context';
import type { Kernel } from '../simulation/kernel';
import type { LastHandled } from './last-handled';
import type { ScheduleRunner } from './schedule/schedule-target';

export class PluginMonitors {
  readonly faults: (ProposedFault & { readonly at: number })[] = [];
  /** Number of faults that each assumption has ruled out. */
  readonly skipped = new Map<string, number>();
  schedule: ScheduleRunner | undefined;
  private readonly all: readonly PropertyMonitor[];

  constructor(
    private readonly kernel: Kernel,
    cluster: Scenario['cluster'],
    private readonly handled: LastHandled,
    readonly tickMicros: number | undefined,
  ) {
    this.all = pluginsIn(cluster).map(
      (each) => new PropertyMonitor(each, optionsOf(each, cluster), this),
    );
    kernel.subscribe({
      kinds: ['crashed', 'stopped'],
      on: ({ node }) => {
        for (const monitor of this.all) monitor.discardView(node);
      },
    });
    if (propertiesOf(cluster, 'eventually').length > 0)
      this.sampleEvery(eventualTimesOf(cluster).sampleTicks);
  }

  get now(): number {
    return this.kernel.now;
  }

  of(kind: PluginKind): PropertyMonitor | undefined {
    return this.all.find(({ plugin }) => plugin.kind === kind);
  }

  /** Records no event, because a replay omits the faults that were skipped. */
  allows(fault: ProposedFault): boolean {
    const [broken] = this.evaluate('an assumption', (monitor) => monitor.brokenBy(fault) ?? []);
    if (broken === undefined) this.faults.push({ ...fault, at: this.now });
    else this.skipped.set(broken, (this.skipped.get(broken) ?? 0) + 1);
    return broken === undefined;
  }

  /** No handler is running, so the kernel cannot attribute an exception or a hang to the plug-in. */
  private evaluate<T>(what: string, call: (monitor: PropertyMonitor) => T | T[]): T[] {
    const where = `${what}, tick ${this.now}`;
    this.handled.outside = where;
    try {
      const results = this.all.flatMap(call);
      this.handled.outside = undefined;
      return results;
    } catch (error) {
      throw ReactorError.wrap(error, where);
    }
  }

  private sampleEvery(ticks: number): void {
    this.kernel.at(this.now + ticks, 'application', () => {
      for (const event of this.evaluate('an eventual property', (monitor) => monitor.sample())) {
        const kind = customStoreEvents.numberOf(event.kind);
        this.kernel.log.emit(kind, 0, 0, 0, 0, event, Number(event.holds), 0);
      }
      this.sampleEvery(ticks);
    });
  }
}
