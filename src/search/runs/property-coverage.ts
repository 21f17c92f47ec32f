/** Records which `sometimes` properties the runs of one seed reach, and what the others read. */

import type { PropertyMonitor } from '../../plugins/running/property-monitor';
import { ReadSet } from '../../plugins/running/read-set';
import { traceReads } from '../../plugins/running/trace-reads';
import { pluginsIn } from '../../scenario/model/cluster-plugins';
import { requiresCoverage, type Scenario } from '../../scenario/model/scenario';
import type { PropertyReads } from '../coverage/property-reads';
import type { Goal } from '../results/outcomes';

/** The interval between traced states grows by one for each `every` states, up to `max`. */
const INTERVAL = { every: 64, max: 127 };
/** Tracing takes time in proportion to the cluster's size, so the interval grows with it too. */
const NODES_PER_INTERVAL = 8;

export class PropertyCoverage {
  /** The number of evaluations on proxies so far. */
  traces = 0;
  private readonly reached = new Map<string, boolean>();
  private readonly reads = new Map<string, ReadSet>();
  /** The properties of which a traced evaluation has returned. */
  private readonly traced = new Set<string>();
  private states = 0;
  private nextTraced = 0;

  private constructor(private readonly hasTwoPlugins: boolean) {}

  static of(scenario: Scenario): PropertyCoverage | undefined {
    const { length } = pluginsIn(scenario.cluster);
    return length > 0 && requiresCoverage(scenario) ? new PropertyCoverage(length > 1) : undefined;
  }

  /** Counts the `sometimes` properties that a run in the simulator reaches. */
  countReached(monitor: PropertyMonitor): void {
    for (const name of monitor.unreached.keys())
      this.reached.set(this.labelOf(monitor, name), this.isReached(monitor, name));
    monitor.onReached = (name) => this.reached.set(this.labelOf(monitor, name), true);
  }

  isReached(monitor: PropertyMonitor, name: string): boolean {
    return this.reached.get(this.labelOf(monitor, name)) === true;
  }

  /** Traces properties in a sample of a run's states, until each has read a value that varied. */
  trace(monitor: PropertyMonitor): void {
    const { plugin, options } = monitor;
    let open = [...plugin.invariants(options), ...plugin.eventually(options)].flatMap(
      ([name, property]) => {
        const label = this.labelOf(monitor, name);
        const reads = this.reads.getOrInsertComputed(label, () => new ReadSet());
        return reads.hasVaried ? [] : { label, property, reads };
      },
    );
    if (open.length === 0) return;
    monitor.onUpdate = (states, run) => {
      if (this.states++ < this.nextTraced) return;
      const interval = Math.min(Math.floor(this.states / INTERVAL.every), INTERVAL.max);
      this.nextTraced = this.states + interval * Math.ceil(states.size / NODES_PER_INTERVAL);
      this.traces++;
      for (const { label, property, reads } of open)
        if (traceReads(property, states, run, reads)) this.traced.add(label);
      open = open.filter(({ reads }) => !reads.hasVaried);
      if (open.length === 0) monitor.onUpdate = undefined;
    };
  }

  goals(): Goal[] {
    return Array.from(this.reached, ([label, isReached]) => ({
      goal: `sometimes(${label})`,
      isCondition: true,
      runs: Number(isReached),
    }));
  }

  propertyReads(): PropertyReads[] {
    return [...this.reads]
      .filter(([label, { hasVaried }]) => hasVaried || this.traced.has(label))
      .map(([property, { constants }]) => ({ property, constants }));
  }

  private labelOf({ plugin }: PropertyMonitor, name: string): string {
    return this.hasTwoPlugins ? `${plugin.name}.${name}` : name;
  }
}
