/** Evaluates the checks that a scenario lists under `expect` and `expectFailure`. */

import type { RunRecord } from '../../history/run';
import { DetectionTracker } from '../measures/detection';
import type { Expectation } from '../../scenario/model/expectation';
import { type Scenario, startingNodes } from '../../scenario/model/scenario';
import type { EventSink } from '../../node/base/events';
import { detectionTime, disseminationTime } from './membership/detection-time';
import { failedRemoved } from './membership/failed-removed';
import { falseSuspicions } from './membership/false-suspicions';
import { SinkRegistry } from './sink-registry';
import { type CheckEvaluator, createStoreEvaluator } from './store/evaluators';
import { messageLoad } from './membership/message-load';
import { noFalseRemovals } from './membership/no-false-removals';
import { OneRingPerEpoch } from './ring/one-ring-per-epoch';
import { healthyScope, RingChangesFinish } from './ring/ring-changes-finish';
import {
  antiEntropyCycleTicks,
  mergeTicksOf,
  ringBackoffTicks,
  settleTicksOf,
} from './settle-time';
import { finalizeVerdict, type ExpectationResult, type Problem } from '../../history/verdict';
import { Sometimes } from './sometimes';
import { ViewTracker } from './membership/view-tracker';
import { viewsAgree } from './membership/views-agree';
import { notApplicable } from './applicability';
import { AppsPass } from './apps-pass';
import { Invariants } from './invariants';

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

  constructor(private readonly scenario: Scenario) {
    const { cluster, expect, expectFailure } = scenario;
    const folds = new SinkRegistry(cluster);
    const register = (isToFail: boolean) => (expectation: Expectation) => {
      return { expectation, isToFail, evaluate: createEvaluator(expectation, scenario, folds) };
    };
    this.all = [...expect.map(register(false)), ...expectFailure.map(register(true))];
    this.sinks = folds.sinks;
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

  /** Like `finish`, with the problems behind each verdict. */
  evaluate(run: RunRecord, now = this.scenario.durationTicks): EvaluatedCheck[] {
    return this.all.map(({ expectation, isToFail, evaluate }) => {
      const raw = evaluate(run, now);
      const verdict = finalizeVerdict(raw, this.scenario.tickMicros);
      const opposite = verdict.verdict === 'pass' ? 'fail' : 'pass';
      const isOpen = !isToFail || verdict.verdict === 'unknown';
      const result = isOpen ? verdict.verdict : opposite;
      return [{ expectation, isToFail, verdict, result }, raw.problems];
    });
  }
}

/**
 * Registers the event listeners that a check needs and returns a function that evaluates the check.
 */
export function createEvaluator(
  expectation: Expectation,
  scenario: Scenario,
  folds: SinkRegistry,
): CheckEvaluator {
  const skipped = notApplicable(expectation.check, scenario);
  if (skipped !== undefined) return () => skipped;
  const within = 'withinTicks' in expectation ? expectation.withinTicks : undefined;
  const settleTicks = within ?? settleTicksOf(scenario);
  const mergeTicks = within === undefined ? mergeTicksOf(scenario) : 0;
  switch (expectation.check) {
    case 'viewsAgree': {
      const views = folds.of(ViewTracker);
      return (_run, now) => viewsAgree(views, now, settleTicks, mergeTicks);
    }
    case 'failedRemoved': {
      const views = folds.of(ViewTracker);
      return (_run, now) => failedRemoved(views, now, settleTicks);
    }
    case 'noFalseRemovals': {
      const views = folds.of(ViewTracker);
      return () => noFalseRemovals(views, expectation);
    }
    case 'oneRingPerEpoch': {
      const epochs = folds.of(OneRingPerEpoch);
      return () => epochs.verdict();
    }
    case 'ringChangesFinish': {
      const changes = folds.add(new RingChangesFinish(startingNodes(scenario.cluster)));
      const ticks = within ?? settleTicks + mergeTicks + ringBackoffTicks(scenario);
      const health = expectation.healthyOnly === true ? folds.health(scenario) : undefined;
      return (run, now) => changes.verdict(now, ticks, health && healthyScope(health, run));
    }
    case 'messageLoad':
      return (run, now) => messageLoad(run, now, expectation.atMost);
    case 'detectionTime': {
      const detection = folds.of(DetectionTracker);
      return (_run, now) => detectionTime(detection, now, expectation);
    }
    case 'disseminationTime': {
      const detection = folds.of(DetectionTracker);
      return (_run, now) => disseminationTime(detection, now, expectation.atMostTicks);
    }
    case 'falseSuspicions': {
      const detection = folds.of(DetectionTracker);
      return () => falseSuspicions(detection, expectation.atMost);
    }
    case 'invariants': {
      const invariants = folds.add(new Invariants(scenario));
      return () => invariants.verdict();
    }
    case 'appsPass': {
      const apps = folds.add(new AppsPass(scenario));
      return (_run, now) => apps.verdict(now);
    }
    case 'sometimes': {
      const sometimes = folds.add(new Sometimes(expectation));
      return () => sometimes.verdict();
    }
    default:
      return createStoreEvaluator(expectation, scenario, folds, {
        settleTicks: within ?? settleTicks + antiEntropyCycleTicks(scenario),
        mergeTicks,
      });
  }
}
