/** A short run in which the seed chooses the order of a plug-in's events. */

import { settleTicksOf } from '../../analysis/checks/settle-time';
import { FAULT_KINDS } from '../../common/fault-kinds';
import type { Application } from '../../experiment/application';
import { RunEvaluator } from '../../experiment/run-evaluator';
import type { StepSource } from '../../experiment/schedule/schedule-runner';
import type { EventSink } from '../../node/base/events';
import { customProtocolOf } from '../../node/membership/protocols';
import { CHECK_TRAITS, isConvergenceCheck, needsStore } from '../../scenario/model/check-traits';
import type { Expectation } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import type { SeededScenario } from '../../scenario/model/seeding';
import { RandomRoot, type Stream } from '../../simulation/random';
import { faultToleranceOf } from '../fault-tolerance';
import { checksOf } from '../generate/checks';
import { generateScenario } from '../generate/generate-scenario';
import { oneOf } from '../generate/random-choice';
import type { SearchEvaluation } from '../generated-run';
import type { FaultMode } from '../saved-search';
import { type OrderLimits, orderLimitsOf } from './order-limits';
import { StepChooser } from './step-chooser';

const MOVES_PER_NODE = 100;

/** Yields the order runs of a seed without end, or none if the scenario cannot have any. */
export function* orderRuns(
  { scenario, seed }: SeededScenario,
  mode: FaultMode,
): Generator<OrderRun> {
  const random = new RandomRoot(seed);
  const named = mode === 'beyond' ? FAULT_KINDS : typeof mode === 'string' ? undefined : mode;
  const limits = orderLimitsOf(scenario, random, faultToleranceOf(scenario, named));
  if (limits === undefined) return;
  const expect = checksOf(scenario).filter((each) => testsPlugin(each, scenario));
  // The cluster gets as much time to converge as after timed faults.
  const { durationTicks } = generateScenario({ ...scenario, expect }, seed, { isFixed: true });
  const checked = { ...scenario, durationTicks, expect, expectFailure: [] };
  for (let i = 1; ; i++) yield new OrderRun(checked, limits, random.stream(`search: order ${i}`));
}

export class OrderRun {
  /** The scenario that reproduces this run. It gains each step before that step runs. */
  scenario: Scenario;
  readonly sinks: readonly EventSink[];
  private readonly evaluator: RunEvaluator;
  private readonly checksLiveness: boolean;
  private isViolated = false;
  /** The tick after the last step, once that is known. */
  private endTick = Infinity;

  constructor(
    written: Scenario,
    private readonly limits: OrderLimits,
    private readonly draw: Stream,
  ) {
    const { maxDelayTicks, pauses, stalls, readyTick } = limits;
    const { maxMessageBytes, maxInFlight } = written.network;
    this.scenario = {
      ...written,
      // Only the steps delay events, so that removing one step leaves the others in place.
      network: {
        delay: { distribution: 'constant', ticks: limits.minDelayTicks },
        maxMessageBytes,
        maxInFlight,
      },
      disk: stalls ? { latencyTicks: 0, maxRecords: written.disk.maxRecords } : written.disk,
      workload: { announcements: [], operations: [] },
      faults: [],
      schedule: {
        from: oneOf(draw, [0, readyTick, readyTick]),
        ...(maxDelayTicks !== undefined && { maxDelayTicks }),
        ...(pauses && { pause: true }),
        steps: [],
      },
    };
    this.checksLiveness = this.scenario.expect.some(({ check }) => isConvergenceCheck(check));
    this.evaluator = new RunEvaluator(this.scenario);
    const on = () => (this.isViolated = true);
    this.sinks = [...this.evaluator.sinks, { kinds: ['invariantViolated'], on }];
  }

  /** Directs the run like `GeneratedRun.direct`. */
  *direct(application: Application): Generator<number, SearchEvaluation, void> {
    const { evaluator, limits } = this;
    const { durationTicks, schedule } = this.scenario;
    application.schedule!.follow(this.chooseSteps(application));
    let tick = schedule!.from;
    const after = (ticks: number) => (tick = Math.min(durationTicks, tick + Math.ceil(ticks)));
    // Each slice has a fixed cost, so they double.
    while (tick <= this.endTick && tick < durationTicks)
      yield after(tick - schedule!.from + 8 * (limits.maxDelayTicks ?? limits.timeoutTicks));
    const run = () => ({ ...application.run(), scenario: this.scenario });
    const isOpen = () => !this.isViolated && !evaluator.isSettled(run(), tick);
    while (this.checksLiveness && tick < durationTicks && isOpen())
      yield after(settleTicksOf(this.scenario) / 4);
    // Liveness can fail only after the cluster has had all the time to converge.
    const unmet = evaluator
      .finish(run(), tick)
      .unmet.filter((each) => !each.isUndecided)
      .filter(({ name }) => tick === durationTicks || !isConvergenceCheck(name));
    const expect = this.scenario.expect.filter(({ check }) =>
      unmet.some(({ name }) => name === check),
    );
    this.scenario = { ...this.scenario, durationTicks: tick, expect };
    return { unmet };
  }

  private *chooseSteps({ kernel, schedule: runner }: Application): StepSource {
    const { limits, scenario } = this;
    const schedule = { ...scenario.schedule!, steps: runner!.steps };
    this.scenario = { ...scenario, schedule };
    const chooser = new StepChooser(kernel, runner!, limits, this.draw);
    yield schedule.from;
    let moves = MOVES_PER_NODE * scenario.cluster.nodes;
    while (moves-- > 0 && kernel.now < limits.lastTick && !this.isViolated) yield* chooser.move();
    this.endTick = kernel.now;
    if (!this.checksLiveness) return;
    this.scenario = { ...scenario, schedule: { ...schedule, until: kernel.now } };
    runner!.held.end();
  }
}

function testsPlugin({ check }: Expectation, { cluster }: Scenario): boolean {
  if (CHECK_TRAITS[check].reads === 'views')
    return customProtocolOf(cluster.membership) !== undefined;
  return needsStore(check) ? cluster.customStore !== undefined : check !== 'sometimes';
}
