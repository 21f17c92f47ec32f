/** Runs the default checks that apply to every run, plus the scenario's own expectations. */

import type { RunRecord } from '../../history/run';
import { type Expectation, PAIRS_NODES_MAX } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import type { EventSink } from '../../host/base/events';
import { Expectations } from './expectations';
import {
  type ExpectationResult,
  finalizeDefaultVerdict,
  type Verdict,
} from '../../history/verdict';
import { SinkRegistry } from './sink-registry';
import { type CheckEvaluator, createEvaluator } from './evaluators';
import { runsOnlyPlugin } from '../../scenario/model/under-test';

const MEMBERSHIP_CHECKS: readonly Expectation[] = [
  { check: 'viewsAgree' },
  { check: 'failedRemoved' },
  { check: 'noFalseRemovals' },
];
const REPLICATED: Expectation = { check: 'replicated' };

export function defaultChecksOf({ cluster }: Scenario): readonly Expectation[] {
  if (cluster.nodes === 0 || runsOnlyPlugin(cluster)) return [];
  const membershipChecks = cluster.nodes > PAIRS_NODES_MAX ? [] : MEMBERSHIP_CHECKS;
  return cluster.store === undefined ? membershipChecks : [...membershipChecks, REPLICATED];
}

export class DefaultChecks {
  /** The event listeners to attach to the run. */
  readonly sinks: readonly EventSink[];
  private readonly evaluators: readonly CheckEvaluator[];

  constructor(private readonly scenario: Scenario) {
    const registry = new SinkRegistry(scenario);
    const checks = defaultChecksOf(scenario);
    this.evaluators = checks.map((expectation) => createEvaluator(expectation, scenario, registry));
    this.sinks = registry.sinks;
  }

  finish(run: RunRecord): Verdict[] {
    const { durationTicks, tickMicros } = this.scenario;
    return this.evaluators.map((evaluate) =>
      finalizeDefaultVerdict(evaluate(run, run.counts.ticks ?? durationTicks), tickMicros),
    );
  }
}

export class RunChecks {
  /** The event listeners to attach to the run. */
  readonly sinks: readonly EventSink[];
  private readonly common: DefaultChecks;
  private readonly own: Expectations;

  constructor(scenario: Scenario) {
    this.common = new DefaultChecks(scenario);
    this.own = new Expectations(scenario);
    this.sinks = [...this.common.sinks, ...this.own.sinks];
  }

  /**
   * Evaluates all checks. Returns the results of the default checks in `verdicts`, and the results
   * of the scenario's expectations in `expected`.
   */
  finish(run: RunRecord): {
    readonly verdicts: readonly Verdict[];
    readonly expected: readonly ExpectationResult[];
  } {
    return { verdicts: this.common.finish(run), expected: this.own.finish(run) };
  }
}
