/** Evaluates the checks that a scenario lists under `expect` and `expectFailure`. */

import type { RunRecord } from '../../history/run';
import type { Expectation } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import type { EventSink, EventView } from '../../host/base/events';
import { SinkRegistry } from './sink-registry';
import { type CheckEvaluator, createEvaluator } from './evaluators';
import {
  finalizeVerdict,
  type ExpectationResult,
  type Problem,
  reportProblems,
  UNREACHED,
} from '../../history/verdict';
import { hasUserCode } from '../../scenario/model/under-test';
import { withoutRepetition } from '../../scenario/model/step-ids';
import { describeUnfiredLines } from '../../scenario/builder/step-lines';

export type EvaluatedCheck = readonly [ExpectationResult, readonly Problem[]];

interface RegisteredCheck {
  readonly expectation: Expectation;
  readonly isToFail: boolean;
  readonly evaluate: CheckEvaluator;
}

export class Expectations {
  /** The event listeners that must be attached to the run before it starts. */
  readonly sinks: readonly EventSink[];
  private readonly all: readonly RegisteredCheck[];
  /** The IDs of the `interrupt` steps that have hit a call, with and without their repetition. */
  private readonly fired = new Set<string>();

  constructor(private readonly scenario: Scenario) {
    const { expect, expectFailure } = scenario;
    const registry = new SinkRegistry(scenario);
    const register = (isToFail: boolean) => (expectation: Expectation) => {
      return { expectation, isToFail, evaluate: createEvaluator(expectation, scenario, registry) };
    };
    this.all = [...expect.map(register(false)), ...expectFailure.map(register(true))];
    const on = ({ data: { step } }: EventView<'appInterrupted'>): void => {
      this.fired.add(step).add(withoutRepetition(step));
    };
    const hasCalls = hasUserCode(scenario);
    this.sinks = hasCalls ? [...registry.sinks, { kinds: ['appInterrupted'], on }] : registry.sinks;
  }

  /**
   * Whether the run can stop at tick `now`: no check is failing, and none needs more time to reach
   * a verdict.
   */
  areSettled(run: RunRecord, now: number): boolean {
    return this.all.every(({ evaluate }) => {
      const { verdict, neededTicks } = evaluate(run, now);
      return verdict !== 'fail' && neededTicks === undefined;
    });
  }

  /**
   * Returns the result of every check, with `expect` entries before `expectFailure` entries.
   * @param now the tick at which the run ended (exclusive)
   */
  finish(run: RunRecord, now?: number): ExpectationResult[] {
    return this.evaluate(run, now).map(([result]) => result);
  }

  /** Describes the steps with a line that have not fired. */
  unfiredLines(run: RunRecord): string[] {
    return describeUnfiredLines(run, (id) => this.fired.has(id));
  }

  /** Like `finish`, with the problems behind each verdict. */
  evaluate(run: RunRecord, now = this.scenario.durationTicks): EvaluatedCheck[] {
    const unfired = this.unfiredLines(run);
    return this.all.map(({ expectation, isToFail, evaluate }) => {
      let raw = evaluate(run, Math.min(now, run.counts.ticks ?? now));
      if (raw.verdict === 'pass' && unfired.length > 0) {
        // Another seed of a search may fire the step, but each seed must show an expected failure.
        const code = isToFail ? 'unfiredLine' : UNREACHED;
        const problems = unfired.map((description) => ({ code, description }));
        raw = { ...raw, ...reportProblems(raw.check, 'unknown', problems, []) };
      }
      const verdict = finalizeVerdict(raw, this.scenario.tickMicros);
      const opposite = verdict.verdict === 'pass' ? 'fail' : 'pass';
      const isOpen = !isToFail || verdict.verdict === 'unknown';
      const result = isOpen ? verdict.verdict : opposite;
      return [{ expectation, isToFail, verdict, result }, raw.problems];
    });
  }
}
