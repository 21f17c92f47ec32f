/** Explains the result that a client received, attempt by attempt. */

import type { AnsweredEvent } from '../../../history/event';
import type { EventView } from '../../../node/events';
import {
  summarizeAttempt,
  marksOfOperation,
  describeReplicaExchange,
  explainAttemptOutcome,
} from './describe-attempt';
import { describeFate } from '../network/message-fates';
import type { EventAnalysis, Explainer, Section, ExplainContext } from '../types';
import { hintsSection } from '../hints/describe-hints';
import type { HintTracker } from '../hints/hint-tracker';
import { type ClientExchange, type Attempt, OperationTrace } from './operation-trace';
import { eventTimeOf, timeOf } from '../format/times';
import { describeOperation } from '../format/describe-event';

/** If an operation had many attempts, the report shows the first one and this many of the last. */
const LAST_ATTEMPTS_SHOWN = 4;

export class ClientOutcomeExplainer implements Explainer {
  private readonly operationTrace: OperationTrace;

  constructor(
    private readonly event: AnsweredEvent,
    hintTracker: HintTracker | undefined,
  ) {
    this.operationTrace = new OperationTrace(event, hintTracker);
  }

  on(event: EventView, sendOrder: () => number): void {
    this.operationTrace.on(event, sendOrder);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { operationTrace, event } = this;
    const { attempts } = operationTrace;
    const last = attempts.at(-1);
    const replicas = last?.exchanges.map(({ request }) => request.to) ?? [];
    return {
      why: this.reason(last, context),
      parts: [
        this.attemptsSection(context),
        ...(last === undefined ? [] : [this.lastAttemptSection(last, context)]),
        hintsSection(operationTrace.hints(), context),
      ],
      marks: [
        { time: event.time, node: event.node, text: `=${event.outcome}`, weight: 4 },
        ...marksOfOperation(operationTrace, context),
      ],
      nodes: [
        event.node,
        ...(last === undefined ? [] : [last.coordinator, ...replicas]),
        ...attempts.map(({ coordinator }) => coordinator),
      ],
    };
  }

  private reason(last: Attempt | undefined, context: ExplainContext): string {
    const { outcome } = this.event;
    const exchange = this.operationTrace.clientExchanges.at(-1);
    if (exchange !== undefined && exchange.request.fate !== 'arrived') {
      return `The client's request to ${exchange.request.to} ${describeFate(exchange.request, context)}.`;
    }
    if (last === undefined) return 'No node coordinated the operation.';
    const answer = exchange?.answer;
    if (outcome === 'unknown' && answer !== undefined && answer.fate !== 'arrived') {
      return `The response from ${answer.from} ${describeFate(answer, context)}.`;
    }
    if (last.end === undefined) return `Coordinator ${last.coordinator} never responded.`;
    const reason = explainAttemptOutcome(last, last.end.outcome, this.operationTrace, context);
    if (last.end.outcome === outcome) return reason;
    return last.end.outcome === 'fail'
      ? `${reason} However, an earlier attempt may have taken effect.`
      : 'The client timed out waiting for a response.';
  }

  private attemptsSection(context: ExplainContext): Section {
    const { operationTrace, event } = this;
    const { asked, clientExchanges, attempts } = operationTrace;
    const descriptions =
      clientExchanges.length === 0
        ? attempts.map((attempt) => summarizeAttempt(attempt, context))
        : clientExchanges.map((exchange) => this.describeClientExchange(exchange, context));
    const numbered = descriptions.map((way, i) => `Attempt ${i + 1}: ${way}`);
    const between = numbered.length - 1 - LAST_ATTEMPTS_SHOWN;
    const shown =
      between <= 0
        ? numbered
        : [
            numbered[0]!,
            `... ${between} attempt${between === 1 ? '' : 's'} omitted`,
            ...numbered.slice(-LAST_ATTEMPTS_SHOWN),
          ];
    const began =
      asked === undefined
        ? []
        : [
            `Client ${event.client} issued the ${describeOperation(event)} at ${eventTimeOf(asked, context)}.`,
          ];
    return { title: 'Attempts:', lines: [...began, ...shown] };
  }

  private describeClientExchange(
    { request, answer }: ClientExchange,
    context: ExplainContext,
  ): string {
    const { to, sentAt, fate, fateAt } = request;
    if (fate !== 'arrived') {
      return `the request sent to ${to} at ${timeOf(sentAt, context)} ${describeFate(request, context)}.`;
    }
    const attempt = this.operationTrace.attempts.find(({ coordinator, time }) => {
      return coordinator === to && time === fateAt;
    });
    const took =
      attempt === undefined
        ? `${to} received a duplicate of the request at ${timeOf(fateAt, context)}.`
        : summarizeAttempt(attempt, context);
    if (answer === undefined || answer.fate === 'arrived') return took;
    return `${took} The response to the client ${describeFate(answer, context)}.`;
  }

  private lastAttemptSection(last: Attempt, context: ExplainContext): Section {
    const count = this.operationTrace.attempts.length;
    const nextCommand =
      last.end === undefined ? [] : [`Use --event ${last.end.id} for the coordinator's side.`];
    const lines = last.exchanges.map((part) =>
      describeReplicaExchange(part, last, this.operationTrace, context),
    );
    return {
      title:
        count === 1 ? 'Replica responses:' : `Replica responses in the last attempt (${count}):`,
      lines: [...lines, ...nextCommand],
    };
  }
}
