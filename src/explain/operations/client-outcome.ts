/** Explains the result that a client received, attempt by attempt. */

import type { AnsweredEvent } from '../../history/event';
import type { EventView } from '../../host/base/events';
import {
  summarizeAttempt,
  marksOfOperation,
  describeReplicaExchange,
  explainAttemptOutcome,
} from './describe-attempt';
import { OperationBlockers } from './deciding-blockers';
import type { Scenario } from '../../scenario/model/scenario';
import { CLOSED, RESULTS } from './atomic-outcome';
import { describeFate, wasQueued } from '../network/message-fates';
import type { EventAnalysis, Explainer, Section, ExplainContext } from '../model/types';
import { hintsSection } from '../hints/describe-hints';
import type { HintTracker } from '../hints/hint-tracker';
import { type ClientExchange, type Attempt, OperationTrace } from './operation-trace';
import { describeConditions } from '../evidence/node-condition';
import { eventTimeOf, timeOf } from '../format/times';
import { describeOperation } from '../format/describe-event';
import { resultMark } from '../diagram/marks';
import { pluralize } from '../../common/pluralize';

/** If an operation had many attempts, the report shows the first one and this many of the last. */
const LAST_ATTEMPTS_SHOWN = 4;

export class ClientOutcomeExplainer implements Explainer {
  private readonly operationTrace: OperationTrace;
  private readonly blockers: OperationBlockers;

  constructor(
    scenario: Scenario,
    private readonly event: AnsweredEvent,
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
      marks: [resultMark(event), ...marksOfOperation(operationTrace, context)],
      nodes: [
        event.node,
        ...(last === undefined ? [] : [last.coordinator, ...replicas]),
        ...attempts.map(({ coordinator }) => coordinator),
        ...operationTrace.clientExchanges.flatMap(({ request }) =>
          wasQueued(request, context) ? request.to : [],
        ),
      ],
    };
  }

  private reason(last: Attempt | undefined, context: ExplainContext): string {
    if (this.event.reason === 'wrong cluster') return RESULTS['wrong cluster']!;
    const { outcome } = this.event;
    const { operationTrace, blockers } = this;
    if (blockers.isClosed) return [CLOSED, ...blockers.describe(context)].join(' ');
    const [decider] = blockers.deciders(context);
    const { clientExchanges } = operationTrace;
    const isRetried = clientExchanges.length > 1;
    // If the client reports a coordinator's answer, the route can only have cost it other attempts.
    const isReported = clientExchanges.some(({ answer }) => answer?.fateId === this.event.cause);
    const isRouteBlamed = decider?.leg === 'route' && !isReported;
    const isBlocked =
      decider !== undefined && (decider.leg !== 'route' || isRouteBlamed || isRetried);
    if (outcome === 'unknown' && isBlocked) {
      const isUnmet = last && !isRouteBlamed && (last.end?.outcome ?? outcome) === outcome;
      const subject = last && isRetried ? `Attempt ${this.numberOf(last)}` : 'It';
      const what =
        isUnmet && last.exchanges.length > 0
          ? explainAttemptOutcome(last, outcome, operationTrace, context, subject)
          : 'The client got no result in time.';
      return [what, ...blockers.describe(context)].join(' ');
    }
    if (last === undefined) return 'No node coordinated the operation.';
    if (last.end === undefined)
      return `Coordinator ${last.coordinator} was still waiting when the client timed out.`;
    const reason = explainAttemptOutcome(last, last.end.outcome, operationTrace, context);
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
        ? attempts.map((attempt) => this.summarize(attempt, context))
        : clientExchanges.map((exchange) => this.describeClientExchange(exchange, context));
    const numbered = descriptions.map((way, i) => `Attempt ${i + 1}: ${way}`);
    const between = numbered.length - 1 - LAST_ATTEMPTS_SHOWN;
    const shown =
      between <= 0
        ? numbered
        : [
            numbered[0]!,
            `... ${pluralize(between, 'attempt')} omitted`,
            ...numbered.slice(-LAST_ATTEMPTS_SHOWN),
          ];
    const began =
      asked === undefined
        ? []
        : [
            `Client ${event.client} issued the ${describeOperation(event, context)} at ${eventTimeOf(asked, context)}.`,
          ];
    return { title: 'Attempts', lines: [...began, ...shown] };
  }

  private summarize(attempt: Attempt, context: ExplainContext): string {
    return summarizeAttempt(attempt, context, attempt === this.operationTrace.attempts.at(-1));
  }

  private describeClientExchange(exchange: ClientExchange, context: ExplainContext): string {
    const { request, answer } = exchange;
    const { to, sentAt, fate } = request;
    if (fate !== 'arrived') {
      return `the request sent to ${to} at ${timeOf(sentAt, context)} ${describeFate(request, context)}.`;
    }
    const attempts = this.operationTrace.attempts.filter(
      (each) => this.exchangeOf(each) === exchange,
    );
    const took = [
      ...(attempts[0]?.coordinator === to ? [] : this.describeReceipt(request, attempts, context)),
      ...attempts.map((attempt) => this.summarize(attempt, context)),
    ].join(' ');
    if (answer === undefined || answer.fate === 'arrived') return took;
    return `${took} The response to the client ${describeFate(answer, context)}.`;
  }

  /** Describes a node that received the client's request and did not begin to coordinate it. */
  private describeReceipt(
    { to, fateAt, fateId }: ClientExchange['request'],
    attempts: readonly Attempt[],
    context: ExplainContext,
  ): string[] {
    const when = timeOf(fateAt, context);
    if (attempts.length > 0) return [`${to} received the request at ${when} and forwarded it.`];
    const isDuplicate = this.operationTrace.attempts.some(
      ({ coordinator, id }) => coordinator === to && id < fateId,
    );
    if (isDuplicate) return [`${to} received a duplicate of the request at ${when}.`];
    return [
      `${to} received the request at ${when}, which started no new attempt.`,
      ...describeConditions(to, fateId, context),
    ];
  }

  private lastAttemptSection(last: Attempt, context: ExplainContext): Section {
    const { attempts, clientExchanges } = this.operationTrace;
    const count = clientExchanges.length || attempts.length;
    const nextCommand =
      last.end === undefined
        ? []
        : [{ before: 'Use ', event: last.end.id, after: " for the coordinator's side." }];
    const lines = last.exchanges.map((part) =>
      describeReplicaExchange(part, last, this.operationTrace, context),
    );
    return {
      title:
        count === 1
          ? 'Replica responses'
          : `Replica responses in attempt ${this.numberOf(last)} of ${count}`,
      lines: [...lines, ...nextCommand],
    };
  }

  /** Returns an attempt's number in the report, which also counts requests that never arrived. */
  private numberOf(attempt: Attempt): number {
    const { attempts, clientExchanges } = this.operationTrace;
    const exchange = this.exchangeOf(attempt);
    return 1 + (exchange ? clientExchanges.indexOf(exchange) : attempts.indexOf(attempt));
  }

  /**
   * Returns the client's request that started an attempt: the one whose delivery caused it or, if a
   * node forwarded the request to the coordinator, the latest one that had arrived.
   */
  private exchangeOf({ id, cause }: Attempt): ClientExchange | undefined {
    const arrived = this.operationTrace.clientExchanges.filter(
      ({ request }) => request.fate === 'arrived' && request.fateId < id,
    );
    return arrived.find(({ request }) => request.fateId === cause) ?? arrived.at(-1);
  }
}
