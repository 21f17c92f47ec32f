/**
 * Explains an operation's outcome at its coordinator, based on the requests that the coordinator
 * sent to replicas and their replies.
 */

import type { OutcomeEvent } from '../../history/event';
import type { EventView } from '../../host/base/events';
import {
  summarizeAttempt,
  marksOfOperation,
  describeReplicaExchange,
  explainAttemptOutcome,
} from './describe-attempt';
import type { EventAnalysis, Explainer, ExplainContext } from '../model/types';
import { hintsSection } from '../hints/describe-hints';
import type { HintTracker } from '../hints/hint-tracker';
import type { Scenario } from '../../scenario/model/scenario';
import { OperationBlockers } from './deciding-blockers';
import { OperationTrace } from './operation-trace';

export class CoordinatorOutcomeExplainer implements Explainer {
  private readonly operationTrace: OperationTrace;
  private readonly blockers: OperationBlockers;

  /**
   * @param event the event in which the coordinator completed the operation
   * @param hintTracker hints for the operation's key, if hinted handoff is enabled
   */
  constructor(
    scenario: Scenario,
    private readonly event: OutcomeEvent,
    hintTracker: HintTracker | undefined,
  ) {
    this.operationTrace = new OperationTrace(event, hintTracker);
    this.blockers = new OperationBlockers(scenario, event);
  }

  on(event: EventView): void {
    this.operationTrace.on(event);
    this.blockers.on(event);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { operationTrace, event } = this;
    // The operation may have had several attempts; find the one that this event completed.
    const attempt = operationTrace.attempts.findLast(({ end }) => end?.id === event.id);
    const parts = attempt?.exchanges ?? [];
    const others = operationTrace.attempts.filter((other) => other !== attempt);
    return {
      why:
        attempt === undefined
          ? ''
          : [
              explainAttemptOutcome(attempt, event.outcome, operationTrace, context),
              ...(event.outcome === 'unknown' ? this.blockers.describe(context) : []),
            ].join(' '),
      parts: [
        {
          title: 'Replica responses',
          lines: parts.map((part) =>
            describeReplicaExchange(part, attempt!, operationTrace, context),
          ),
        },
        {
          title: 'Other attempts',
          lines: others.map((other) => summarizeAttempt(other, context)),
        },
        hintsSection(operationTrace.hints(), context),
      ],
      marks: marksOfOperation(operationTrace, context),
      nodes: [event.node, ...parts.map(({ request }) => request.to)],
    };
  }
}
