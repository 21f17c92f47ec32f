/** Runs the default checks that apply to every run, plus the scenario's own expectations. */

import type { RunRecord } from '../../history/run';
import { type Expectation, PAIRS_NODES_MAX } from '../../scenario/expectation';
import type { Scenario } from '../../scenario/scenario';
import type { EventSink } from '../../node/events';
import { Expectations, judgeOf } from './expectations';
import type { Expected } from '../../history/verdict';
import { Folds } from './folds';
import type { StoreJudge } from './judge-of-store';
import { asGiven, type Verdict } from '../../history/verdict';

const OF_MEMBERSHIP: readonly Expectation[] = [
  { check: 'viewsAgree' },
  { check: 'failedRemoved' },
  { check: 'noFalseRemovals' },
];
const REPLICATED: Expectation = { check: 'replicated' };

export class RunChecks {
  /** The event sinks to attach to the run. */
  readonly sinks: readonly EventSink[];
  private readonly common: readonly StoreJudge[];
  private readonly own: Expectations;

  constructor(private readonly scenario: Scenario) {
    const { store, nodes } = scenario.cluster;
    const ofMembership = nodes > PAIRS_NODES_MAX ? [] : OF_MEMBERSHIP;
    const checks = store === undefined ? ofMembership : [...ofMembership, REPLICATED];
    const folds = new Folds(scenario.cluster);
    this.common = checks.map((expectation) => judgeOf(expectation, scenario, folds));
    this.own = new Expectations(scenario);
    this.sinks = [...folds.sinks, ...this.own.sinks];
  }

  /** Returns the default checks' results in `verdicts` and the scenario's own in `expected`. */
  finish(run: RunRecord): {
    readonly verdicts: readonly Verdict[];
    readonly expected: readonly Expected[];
  } {
    const { durationTicks, tickMicros } = this.scenario;
    const verdicts = this.common.map((judge) => asGiven(judge(run, durationTicks), tickMicros));
    return { verdicts, expected: this.own.finish(run) };
  }
}
