/** Explains an operation that was still in progress when the run ended. */

import type { AnsweredEvent } from '../../../history/event';
import type { Scenario } from '../../../scenario/model/scenario';
import { explainWith, firstPass } from '../explain-event';
import type { Passes } from '../passes';
import type { Explainer, Explanation } from '../types';
import { OperationBlockers } from './deciding-blockers';

/**
 * @param start ID of the event that began the operation
 * @param last ID of the run's last event
 */
export function* explainOverdue(
  scenario: Scenario,
  start: number,
  last: number,
): Passes<Explanation> {
  const ancestry = yield* firstPass(scenario, start, []);
  const event = ancestry.event!;
  const end = { ...event, id: last, kind: 'answered', outcome: 'unknown' } as AnsweredEvent;
  const blockers = new OperationBlockers(scenario, end);
  const explainer: Explainer = {
    on: blockers.on.bind(blockers),
    analyze: (context) => ({
      why: ['It had not ended when the run did.', ...blockers.describe(context)].join(' '),
      parts: [],
      marks: [],
      nodes: [],
    }),
  };
  return yield* explainWith(scenario, event, ancestry, explainer, { last });
}
