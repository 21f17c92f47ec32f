/**
 * Runs many schedules on a bare cluster, and proposes the first that fails.
 *
 * The runs of one seed share an instance of the plug-in's module. To detect a module that keeps
 * state between runs, any failed run and two others are repeated with a fresh instance. If a
 * repeated run differs, each later run gets its own instance. No built-in membership protocol runs
 * here, so a store gets the member lists that one ordinary simulation recorded.
 */

import type { Scenario } from '../../scenario/model/scenario';
import type { Schedule } from '../../scenario/sections/schedule';
import type { PropertyCoverage } from '../runs/property-coverage';
import { BareCluster } from './bare-cluster';
import { BareSetup } from './bare-setup';
import type { ScheduleSource } from './schedule-source';
import { StateShapes } from './state-shape';
import type { Strategy } from './strategy';
import { Visits } from './visits';

/** The work of a boot, and of loading the plug-in's module, in calls of a handler. */
const COST = { boot: 4, reload: 100 };
/** Evaluating this much of an async plug-in's code counts as one call. */
const BYTES_PER_CALL = 4096;
/** With libraries, a handler can cost a hundred times more, so its functions and jobs count too. */
const LIBRARY_COST = { call: 1 / 32, job: 2 };
/** The times that a seed's runs in the simulator boot each node, roughly. */
const SIMULATED_BOOTS = 4;
/** The runs that are repeated with a fresh instance of the module. */
const PROBES = [4, 64];
const EARLY_SCHEDULES = 300;
/** Guidance pays more as it learns. Some runs stay unguided, because `inspect` may omit what matters. */
const UNGUIDED_EVERY = { early: 2, late: 8 };
/** Of the guided runs, one in this many starts afresh, and one prefers a rare state to a rare change. */
const ONE_IN = { fresh: 8, rareState: 4 };
/** One schedule in this many checks what the plug-in sends and records. */
const VALIDATE_EVERY = 4;
/** One schedule in this many looks for variation in what the properties read. */
const TRACE_EVERY = 7;

export class Explorer {
  readonly setup: BareSetup;
  schedules = 0;
  steps = 0;
  /** The latest run, which a time limit may have aborted. */
  cluster: BareCluster | undefined;
  states = new Visits();
  /** The first run that reached each `sometimes` property which the simulator had not reached. */
  readonly witnesses = new Map<string, BareCluster>();
  /** A bug often shows first as an unusual change, such as a counter that falls. */
  private changes = new Visits();
  private readonly shapes = new StateShapes();
  /** Whether the plug-in's module keeps state between runs. */
  private needsReload = false;
  private ownWork = 0;
  private handlers = 0;

  constructor(
    scenario: Scenario,
    seed: string,
    private readonly source: ScheduleSource,
    private readonly properties?: PropertyCoverage,
  ) {
    this.setup = new BareSetup(scenario, seed);
  }

  /** The work so far, in calls of a handler. */
  get work(): number {
    return this.ownWork + this.libraryWork + this.setup.libraryCache.bytes / BYTES_PER_CALL;
  }

  /** Estimates the work of a run in the simulator. Without libraries, it is the number of events. */
  workOfRun(events: number): number {
    const { plugin, starts } = this.setup;
    const boots = (SIMULATED_BOOTS * starts.length * plugin.libraryBytes) / BYTES_PER_CALL;
    return events * (1 + this.libraryWork / Math.max(1, this.handlers)) + boots;
  }

  private get libraryWork(): number {
    const { calls, jobs } = this.setup.libraryCache;
    return calls * LIBRARY_COST.call + jobs * LIBRARY_COST.job;
  }

  /** Runs one schedule, and returns whether it fails. */
  explore(): boolean {
    const { setup, source } = this;
    const { views } = setup;
    const { early, late } = UNGUIDED_EVERY;
    const isGuided = this.schedules % (this.schedules < EARLY_SCHEDULES ? early : late) !== 1;
    const { draw } = source;
    const visits = draw.below(ONE_IN.rareState) === 0 ? this.states : this.changes;
    const start = isGuided && draw.below(ONE_IN.fresh) > 0 ? visits.rare(draw) : undefined;
    const cluster = this.begin(start?.schedule ?? source.begin(), this.needsReload);
    const { stepper } = cluster;
    this.cover(cluster);
    let strategy: Strategy | undefined;
    stepper.source = {
      next: () => {
        const { length } = stepper.steps;
        if (start !== undefined && length < start.length) return start.steps[length];
        if (isGuided) this.observe(cluster);
        strategy ??= source.strategy(stepper, views === undefined ? 'bare' : 'fixedViews');
        return strategy.next();
      },
    };
    cluster.play();
    source.end(stepper);
    this.schedules++;
    this.handlers += cluster.handlers;
    this.steps += stepper.steps.length;
    const bootCost = COST.boot + Math.floor(setup.plugin.bootBytes / BYTES_PER_CALL);
    this.ownWork += 1 + cluster.handlers + bootCost * cluster.boots;
    if (setup.views !== views) {
      this.states = new Visits();
      this.changes = new Visits();
      this.witnesses.clear();
      return false;
    }
    // State in the module can cause a failure, or hide one.
    if (cluster.failure === undefined && !PROBES.includes(this.schedules)) return false;
    const again = this.begin({ ...stepper.schedule, steps: stepper.steps }, true);
    again.play();
    this.needsReload ||= this.outcomeOf(again) !== this.outcomeOf(cluster);
    return again.failure !== undefined;
  }

  private cover(cluster: BareCluster): void {
    const { properties, witnesses } = this;
    if (properties === undefined) return;
    const { monitor } = cluster;
    for (const name of monitor.unreached.keys())
      if (witnesses.has(name) || properties.isReached(monitor, name))
        monitor.unreached.delete(name);
    monitor.onReached = (name) => witnesses.set(name, cluster);
    if (this.schedules % TRACE_EVERY === 0) properties.trace(monitor);
  }

  private outcomeOf({ failure, handlers, stepper }: BareCluster): string {
    const { now, waiting, nodes } = stepper;
    const timers = nodes.map((node) => node.timers.length);
    return JSON.stringify([failure?.check, handlers, now, waiting.length, timers]);
  }

  private begin(schedule: Schedule, reloads: boolean): BareCluster {
    if (reloads) this.setup.reload();
    this.setup.libraryCache.isEnabled = !reloads;
    this.ownWork += reloads ? COST.reload : 0;
    const validates = reloads || this.schedules % VALIDATE_EVERY === 1;
    return (this.cluster = new BareCluster(this.setup, schedule, validates));
  }

  private observe({ nodes, stepper, monitor }: BareCluster): void {
    const change = this.shapes.changeOf(nodes, monitor);
    if (change === 0) return;
    const { deliver = '' } = stepper.steps[stepper.steps.length - 1] ?? {};
    this.changes.add(change + this.source.limits.kinds.indexOf(deliver), stepper);
    this.states.add(this.shapes.stateOf(nodes), stepper);
  }
}
