/** Runs many schedules on a bare cluster, and proposes the first that fails. */

import type { Scenario } from '../../scenario/model/scenario';
import type { Schedule } from '../../scenario/parts/schedule';
import { BareCluster } from './bare-cluster';
import { BareSetup } from './bare-setup';
import type { ScheduleSource } from './schedule-source';
import { StateShapes } from './state-shape';
import type { Strategy } from './strategy';
import { Visits } from './visits';

/** The work of a boot, and of loading the plug-in's module, in calls of a handler. */
const COST = { boot: 4, reload: 500 };
/** Each boot of an async plug-in evaluates its libraries, of which this much counts as one call. */
const BYTES_PER_CALL = 4096;

export class Explorer {
  readonly setup: BareSetup;
  schedules = 0;
  steps = 0;
  /** The work so far, in calls of a handler. */
  work = 0;
  /** The latest run, which a time limit may have aborted. */
  cluster: BareCluster | undefined;
  states = new Visits();
  /** A bug often shows first as an unusual change, such as a counter that falls. */
  private changes = new Visits();
  private readonly shapes = new StateShapes();
  /** Whether the plug-in's module keeps state between runs. */
  private needsReload = false;

  constructor(
    scenario: Scenario,
    seed: string,
    private readonly source: ScheduleSource,
  ) {
    this.setup = new BareSetup(scenario, seed);
  }

  /** Runs one schedule, and returns whether it fails. */
  explore(): boolean {
    const { setup, source } = this;
    const { views } = setup;
    // Half of the runs are unguided, because `inspect` may omit the state that matters.
    const isGuided = this.schedules % 2 === 0;
    const visits = source.draw.below(3) === 0 ? this.states : this.changes;
    const start = isGuided && source.draw.below(8) > 0 ? visits.rare(source.draw) : undefined;
    const cluster = this.begin(start?.schedule ?? source.begin(), this.needsReload);
    const { stepper } = cluster;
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
    this.steps += stepper.steps.length;
    const bootCost = COST.boot + Math.floor(setup.plugin.bootBytes / BYTES_PER_CALL);
    this.work += 1 + cluster.handlers + bootCost * cluster.boots;
    if (setup.views !== views) {
      [this.states, this.changes] = [new Visits(), new Visits()];
      return false;
    }
    if (cluster.failure === undefined) return false;
    const again = this.begin({ ...stepper.schedule, steps: stepper.steps }, true).play();
    this.needsReload ||= again === undefined;
    return again !== undefined;
  }

  private begin(schedule: Schedule, reloads: boolean): BareCluster {
    if (reloads) this.setup.reload();
    this.work += reloads ? COST.reload : 0;
    return (this.cluster = new BareCluster(this.setup, schedule));
  }

  private observe({ nodes, stepper }: BareCluster): void {
    const change = this.shapes.changeOf(nodes);
    if (change === 0) return;
    const { deliver = '' } = stepper.steps[stepper.steps.length - 1] ?? {};
    this.changes.add(change + this.source.limits.kinds.indexOf(deliver), stepper);
    this.states.add(this.shapes.stateOf(nodes), stepper);
  }
}
