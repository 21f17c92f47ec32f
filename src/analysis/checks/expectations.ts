/** Evaluates the checks that a scenario lists under `expect` and `expectFailure`. */

import type { RunRecord } from '../../history/run';
import { Detection } from '../measures/detection';
import type { Expectation } from '../../scenario/expectation';
import type { Scenario } from '../../scenario/scenario';
import type { EventSink } from '../../node/events';
import { detectionTime, disseminationTime } from './detection-time';
import { failedRemoved } from './failed-removed';
import { falseSuspicions } from './false-suspicions';
import { Folds } from './folds';
import { type StoreJudge, judgeOfStore } from './judge-of-store';
import { messageLoad } from './message-load';
import { noFalseRemovals } from './no-false-removals';
import { antiEntropyCycleTicks, mergeTicksOf, settleTicksOf } from './settle';
import { asAsked, type Expected } from '../../history/verdict';
import { Sometimes } from './sometimes';
import { Views } from './views';
import { viewsAgree } from './views-agree';

interface Asked {
  readonly expectation: Expectation;
  readonly isToFail: boolean;
  readonly judge: StoreJudge;
}

export class Expectations {
  /** The event sinks that these checks need attached to the run. */
  readonly sinks: readonly EventSink[];
  private readonly all: readonly Asked[];

  constructor(private readonly scenario: Scenario) {
    const { cluster, expect, expectFailure } = scenario;
    const folds = new Folds(cluster);
    const judged = (isToFail: boolean) => (expectation: Expectation) => {
      return { expectation, isToFail, judge: judgeOf(expectation, scenario, folds) };
    };
    this.all = [...expect.map(judged(false)), ...expectFailure.map(judged(true))];
    this.sinks = folds.sinks;
  }

  /** True if no check has failed and none needs a longer run to be decided. */
  areAtRest(run: RunRecord, now: number): boolean {
    return this.all.every(({ judge }) => {
      const { verdict, neededTicks } = judge(run, now);
      return verdict !== 'fail' && neededTicks === undefined;
    });
  }

  /**
   * Returns the result of every check, with `expect` entries before `expectFailure` entries.
   * @param now the first tick that was not run
   */
  finish(run: RunRecord, now = this.scenario.durationTicks): Expected[] {
    return this.all.map(({ expectation, isToFail, judge }) => {
      const verdict = asAsked(judge(run, now), this.scenario.tickMicros);
      const opposite = verdict.verdict === 'pass' ? 'fail' : 'pass';
      const isOpen = !isToFail || verdict.verdict === 'unknown';
      return { expectation, isToFail, verdict, result: isOpen ? verdict.verdict : opposite };
    });
  }
}

/** Registers the sinks that a check needs and returns a function that evaluates the check. */
export function judgeOf(expectation: Expectation, scenario: Scenario, folds: Folds): StoreJudge {
  const within = 'withinTicks' in expectation ? expectation.withinTicks : undefined;
  const settleTicks = within ?? settleTicksOf(scenario);
  const mergeTicks = within === undefined ? mergeTicksOf(scenario) : 0;
  switch (expectation.check) {
    case 'viewsAgree': {
      const views = folds.of(Views);
      return (_run, now) => viewsAgree(views, now, settleTicks, mergeTicks);
    }
    case 'failedRemoved': {
      const views = folds.of(Views);
      return (_run, now) => failedRemoved(views, now, settleTicks);
    }
    case 'noFalseRemovals': {
      const views = folds.of(Views);
      return () => noFalseRemovals(views, expectation);
    }
    case 'messageLoad':
      return (run, now) => messageLoad(run, now, expectation.atMost);
    case 'detectionTime': {
      const detection = folds.of(Detection);
      return (_run, now) => detectionTime(detection, now, expectation);
    }
    case 'disseminationTime': {
      const detection = folds.of(Detection);
      return (_run, now) => disseminationTime(detection, now, expectation.atMostTicks);
    }
    case 'falseSuspicions': {
      const detection = folds.of(Detection);
      return () => falseSuspicions(detection, expectation.atMost);
    }
    case 'sometimes': {
      const sometimes = folds.add(new Sometimes(expectation));
      return () => sometimes.verdict();
    }
    default:
      return judgeOfStore(expectation, scenario, folds, {
        settleTicks: within ?? settleTicks + antiEntropyCycleTicks(scenario),
        mergeTicks,
      });
  }
}
