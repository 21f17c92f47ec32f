/** Explains an operation that was still in progress when the run ended or its host went down. */

import type { AnsweredEvent } from '../../history/event';
import type { Scenario } from '../../scenario/model/scenario';
import { explainWith, firstPass } from '../events/explain-event';
import type { Task } from '../../run/task';
import { timeOf } from '../format/times';
import type { Explainer, Explanation } from '../model/types';
import { OperationBlockers } from '../operations/deciding-blockers';

/**
 * @param start ID of the event that began the operation
 * @param last ID of the event until which it waited
 */
export function* explainOverdue(
  scenario: Scenario,
  start: number,
  last: number,
  isEndOfRun: boolean,
): Task<Explanation> {
  const ancestry = yield* firstPass(scenario, start, []);
  const event = ancestry.event!;
  const end = { ...event, id: last, kind: 'answered', outcome: 'unknown' } as AnsweredEvent;
  const blockers = new OperationBlockers(scenario, end);
  const explainer: Explainer = {
    on: blockers.on.bind(blockers),
    analyze: (context) => ({
      why: [
        `It had not ended ${isEndOfRun ? 'when the run did' : `by ${timeOf(context.trace.now, context)}`}.`,
        ...blockers.describe(context),
      ].join(' '),
      parts: [],
      marks: [],
      nodes: [],
    }),
  };
  return yield* explainWith(scenario, event, ancestry, explainer, { last });
}
