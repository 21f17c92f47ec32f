/** Runs a generated schedule in the simulator, with the checks that the explorer lacks. */

import { settleTicksOf } from '../../analysis/measures/settle-time';
import type { Application } from '../../application/application';
import { RunEvaluator } from '../../run/run-evaluator';
import type { UntimedRunner } from '../../application/schedule/untimed-runner';
import type { EventSink } from '../../host/base/events';
import { advanceTo, type Task } from '../../run/task';
import { isConvergenceCheck } from '../../scenario/model/check-traits';
import type { Scenario } from '../../scenario/model/scenario';
import type { SearchEvaluation } from '../runs/generated-run';
import { endingAt } from '../plan/times';
import { type ScheduleSource, withSteps } from './schedule-source';

/** The steps may take this much longer once a timeout is edited. */
const SPARE_FACTOR = 2;
/** How often a run asks whether it has converged, in each settle time. */
const SETTLE_CHECKS = 4;

export class OrderRun {
  readonly sinks: readonly EventSink[];
  runner: UntimedRunner | undefined;
  private readonly evaluator: RunEvaluator;
  /** Lacks the steps. Its schedule has an end only if a check needs the cluster to run normally. */
  private planned: Scenario;
  private isViolated = false;

  constructor(private readonly source: ScheduleSource) {
    const { scenario, limits } = source;
    const ends = scenario.expect.some(
      ({ check }) => isConvergenceCheck(check) || check === 'coordinatorsAnswer',
    );
    const schedule = { ...source.begin(), ...(ends && { until: limits.lastTick }) };
    this.planned = { ...scenario, schedule };
    this.evaluator = new RunEvaluator(this.planned);
    const on = () => (this.isViolated = true);
    this.sinks = [...this.evaluator.sinks, { kinds: ['invariantViolated'], on }];
  }

  /** The scenario that reproduces the run so far. */
  get scenario(): Scenario {
    const { planned, runner } = this;
    return runner ? withSteps(planned, planned.schedule!, runner.stepper.steps) : planned;
  }

  /** Directs the run like `GeneratedRun.direct`. */
  *direct(application: Application): Task<SearchEvaluation> {
    const { evaluator, source } = this;
    const { durationTicks, expect: checks } = this.planned;
    const schedule = this.planned.schedule!;
    const { stepper } = (this.runner = application.schedule as UntimedRunner);
    const strategy = source.strategy(stepper, 'simulator');
    let { until } = schedule;
    stepper.source = {
      next: () => {
        const step = this.isViolated ? undefined : strategy.next();
        if (step !== undefined || until === undefined) return step;
        stepper.endAt((until = Math.min(until, SPARE_FACTOR * stepper.now + 1)));
        this.planned = { ...this.planned, schedule: { ...schedule, until } };
        return undefined;
      },
    };
    let tick = schedule.from;
    const advanceBy = (ticks: number) =>
      advanceTo(application, (tick = Math.min(durationTicks, tick + Math.ceil(ticks))));
    // Each slice has a fixed cost, so they double.
    while ((!stepper.isDone || tick <= (until ?? 0)) && tick < durationTicks)
      yield* advanceBy(tick + source.limits.timeoutTicks + 1);
    source.end(stepper);
    const run = () => ({ ...application.run(), scenario: this.planned });
    const isOpen = () => !this.isViolated && !evaluator.isSettled(run(), tick);
    while (until !== undefined && tick < durationTicks && isOpen())
      yield* advanceBy(settleTicksOf(this.planned) / SETTLE_CHECKS);
    // Liveness can fail only after the cluster has had all the time to converge.
    const unmet = evaluator
      .finish(run(), tick)
      .unmet.filter((each) => !each.isUndecided)
      .filter(({ name }) => tick === durationTicks || !isConvergenceCheck(name));
    const expect = checks.filter(({ check }) => unmet.some(({ name }) => name === check));
    this.planned = endingAt({ ...this.planned, expect }, tick);
    return { unmet };
  }
}
