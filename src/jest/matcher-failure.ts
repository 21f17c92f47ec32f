/** Looks for the failure of a matcher in reruns, by evaluating the matcher on each of them. */

import { type Failure, type Rerun, THROWN } from '../explain/cause/reruns';
import { replay } from '../run/replay';
import type { Task } from '../run/task';
import { nodesIn } from '../analysis/state/fault-steps';
import { InputError } from '../common/input-error';
import { eventListOf } from '../history/event-list';
import { EVENT_LEVELS, type EventLevel, History } from '../history/history';
import { operationsOf } from '../history/operation';
import type { FaultStep } from '../scenario/model/fault-plan';
import { hasEffect, targetOf } from '../scenario/model/fault-traits';
import type { SeededScenario } from '../scenario/model/seeding';
import type { Judgment, Rejudge } from './matcher';
import type { ObservedRun } from './observation';

/** A rerun lacks what the matcher is about, so it shows nothing about the failure. */
export class CannotJudgeError extends Error {}

/** @param scenario replays the run */
export function matcherFailure(
  run: ObservedRun,
  scenario: SeededScenario['scenario'],
  original: Judgment,
  rejudge: Rejudge,
): Failure {
  const levels = Object.keys(EVENT_LEVELS) as EventLevel[];
  const level = levels.find((each) => EVENT_LEVELS[each].length === run.events.kinds.length)!;

  function* judge({ scenario, seed }: SeededScenario): Task<Rerun> {
    const variant = { scenario, seed };
    const history = new History(level, undefined, variant.scenario);
    const record = yield* replay({ sinks: [history], isEnough: () => false, variant });
    if (record.hasThrown === true) return THROWN;
    const { verdict, code, subject } = judgeRerun(rejudge, {
      ...variant,
      events: eventListOf(history),
      operations: operationsOf(record, history),
      idleSteps: [],
      now: run.now,
      record: () => record,
    });
    if (subject !== original.subject) throw new CannotJudgeError();
    const failures = verdict === 'fail' ? [code] : [];
    return { verdict, reason: '', failures, isOriginal: true, executed: record.plan.faults };
  }

  const isPremise = (step: FaultStep) =>
    hasEffect(step, 'down') && nodesIn(targetOf(step)).some((node) => node === original.failed);
  const replayed = { ...run.record(), scenario };
  return {
    run: replayed,
    kind: original.code,
    subject: 'assertion',
    hasFigure: false,
    ticks: [],
    judge,
    isPremise,
  };
}

function judgeRerun(rejudge: Rejudge, rerun: ObservedRun): Judgment {
  try {
    return rejudge(rerun);
  } catch (error) {
    if (error instanceof TypeError || error instanceof InputError) throw new CannotJudgeError();
    throw error;
  }
}
