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

export class RunChecks {
  /** The event listeners to attach to the run. */
  readonly sinks: readonly EventSink[];
  private readonly common: readonly CheckEvaluator[];
  private readonly own: Expectations;

  constructor(private readonly scenario: Scenario) {
    const checks = defaultChecksOf(scenario);
    const registry = new SinkRegistry(scenario.cluster);
    this.common = checks.map((expectation) => createEvaluator(expectation, scenario, registry));
    this.own = new Expectations(scenario);
    this.sinks = [...registry.sinks, ...this.own.sinks];
  }

  /**
   * Evaluates all checks. Returns the results of the default checks in `verdicts`, and the results
   * of the scenario's expectations in `expected`.
   */
  finish(run: RunRecord): {
    readonly verdicts: readonly Verdict[];
    readonly expected: readonly ExpectationResult[];
  } {
    const { durationTicks, tickMicros } = this.scenario;
    const verdicts = this.common.map((evaluate) =>
      finalizeDefaultVerdict(evaluate(run, run.counts.ticks ?? durationTicks), tickMicros),
    );
    return { verdicts, expected: this.own.finish(run) };
  }
}
