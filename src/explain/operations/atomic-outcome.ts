/**
 * Explains the end of an operation in an atomic store. Operations share rounds of consensus, so the
 * explanation covers everything that happened to the key while the operation was in progress.
 */

import {
  type AnsweredEvent,
  type OutcomeEvent,
  type SimulationEvent,
  toSimulationEvent,
} from '../../history/event';
import { isClient, parseAddress } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Reason } from '../../hash-table/messages/store-messages';
import { describeChange } from '../../analysis/linearizability/models/store';
import { describeEventWithTime } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import { joinWithAnd } from '../../common/join-with-and';
import { faultMarksOf, marksOf, nameOf, summarizeFates } from '../network/message-fates';
import type { Scenario } from '../../scenario/model/scenario';
import { OperationBlockers } from './deciding-blockers';
import { type References, requestOf } from '../trace/message-references';
import { MessageTracker, type TrackedMessage } from '../trace/message-tracker';
import type { EventAnalysis, ExplainContext, Explainer } from '../model/types';
import { ValueHistory } from './value-history';
import type { DiagramMark } from '../diagram/model';
import { resultMark } from '../diagram/marks';
import { pluralize } from '../../common/pluralize';

/** Maximum number of lines in a section. */
const LISTED_MAX = 12;
const LABELS: Readonly<Record<string, string>> = {
  invoked: 'request',
  served: 'served',
  promised: 'promise',
  proposed: 'propose',
  copied: 'stored',
  roundEnded: 'round ends',
};
/** Descriptions of the failure reasons. The report quotes a node's reason without verifying it. */
const MEANINGS: Readonly<Partial<Record<Reason, string>>> = {
  'no quorum': 'there was no result in time',
  stale: 'it was not known whether an earlier attempt had taken effect',
  'clock skew': 'a node did not trust its clock',
  'clock ahead': "a timestamp was too far ahead of the replicas' clocks",
  full: 'the disks of too many replicas were full',
  'out of memory': 'a replica was at its memory limit',
  'upgrade pending': 'not every node was known to support atomic operations yet',
};
/** The reasons that explain an outcome by themselves, whatever happened to the messages. */
export const RESULTS: Readonly<Partial<Record<Reason, string>>> = {
  'no such key': 'The store reported that the key had no value.',
  exists: 'The store reported that the key had a value.',
  'not an integer': 'The store reported that the value or the sum was not a 64-bit integer.',
  'wrong cluster': 'The client found a new cluster, which only a new client can use.',
};

export const CLOSED = "The client's connection was closed or refused.";

export class AtomicOutcomeExplainer implements Explainer {
  private readonly messages = new MessageTracker();
  private readonly values = new ValueHistory();
  private readonly steps: SimulationEvent[] = [];
  /** Identifies the requests about the key, by which their replies are recognized. */
  private readonly requests = new Set<string | undefined>();
  /** The end of the operation on the node that received it. */
  private end: OutcomeEvent | undefined;
  private start: SimulationEvent | undefined;
  /** Whether a node has started to execute the operation. */
  private isInvoked = false;
  private isTimeout = false;
  /** The value that a compare-and-set requires, quoted and preceded by a space. */
  private expected = '';

  private readonly blockers: OperationBlockers;

  constructor(
    scenario: Scenario,
    private readonly event: AnsweredEvent | OutcomeEvent,
  ) {
    this.blockers = new OperationBlockers(scenario, event);
  }

  on(view: EventView): void {
    const { kind, id } = view;
    const data = (view.data ?? {}) as References;
    const isOwn = data.client === this.event.client && data.request === this.event.request;
    if (id > this.event.id) return;
    this.blockers.on(view);
    if (id === this.event.cause) this.isTimeout = kind === 'timer' && isClient(view.node);
    if (isOwn && (kind === 'asked' || kind === 'invoked')) this.start ??= toSimulationEvent(view);
    const isOnKey = data.key === this.event.key;
    if (isOnKey && !isOwn) this.values.on(view, this.start !== undefined);
    if (this.start === undefined) return;
    this.isInvoked ||= isOwn && kind === 'invoked';
    const expected = isOwn ? data.options?.expected : undefined;
    if (expected !== undefined) this.expected = ` ${quoteValue(expected)}`;
    if (kind === 'sent') {
      const request = requestOf(data);
      if (isOnKey && request !== undefined) this.requests.add(request);
      if (isOnKey || this.requests.has(request)) this.messages.track(view);
    } else if (kind === 'delivered' || kind === 'lost' || kind === 'dropped')
      this.messages.recordFate(view);
    else if (kind === 'completed' && isOwn) this.end = toSimulationEvent(view);
    else if (isOnKey && kind in LABELS && !this.isAfterReply(view))
      this.steps.push(toSimulationEvent(view));
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { event, steps } = this;
    const messages = [...this.messages.all.values()];
    const lost = messages.filter(({ fate }) => fate !== 'arrived' && fate !== 'under way');
    const nodes = [...new Set([event.node, ...messages.flatMap(({ from, to }) => [from, to])])];
    const stepLines = steps.map((step) => `${describeEventWithTime(step, context)}.`);
    const lostLines = [...new Set(lost.map(nameOf))].map((name) => {
      const copies = lost.filter((each) => nameOf(each) === name);
      return `${name}: ${summarizeFates(copies, context)}.`;
    });
    return {
      why: [this.reason(context.scenario.cluster.store!.replicas), ...this.details(context)].join(
        ' ',
      ),
      parts: [
        { title: 'Latest steps on this key, oldest first', lines: stepLines.slice(-LISTED_MAX) },
        { title: 'Messages that did not arrive', lines: lostLines.slice(-LISTED_MAX) },
      ],
      marks: [
        resultMark(event),
        ...steps.map(({ time, node, kind }): DiagramMark => {
          return { time, node: node!, text: LABELS[kind]!, weight: 3 };
        }),
        ...marksOf(messages, { arrived: 1, failed: 2 }),
        ...faultMarksOf(messages, context),
      ],
      nodes,
      start: this.start,
    };
  }

  /** The history of a real cluster delays each reply, to allow for clock uncertainty. */
  private isAfterReply({ id, cause }: EventView): boolean {
    const trigger = this.event.cause;
    return trigger !== 0 && id > trigger && cause !== trigger;
  }

  private details(context: ExplainContext): string[] {
    if (this.event.reason === 'no such key') return this.values.describe(this.event.time, context);
    if (this.isTimeout || this.event.outcome === 'unknown' || this.event.reason in MEANINGS)
      return this.describeObstacles(context);
    const text = describeChange((this.event as AnsweredEvent).change ?? {});
    return text === '' ? [] : [`The operation ${text}.`];
  }

  private reason(replicas: number): string {
    const { event } = this;
    if (event.reason === 'mismatch')
      return `The store reported that the key did not have the expected value${this.expected}.`;
    if (event.reason !== '') {
      const meaning = MEANINGS[event.reason];
      const reported = `The reported reason was "${event.reason}"${meaning === undefined ? '' : `: ${meaning}`}.`;
      return RESULTS[event.reason] ?? reported;
    }
    if (event.outcome === 'fail' && !this.isTimeout)
      return "The store reported that the key's value or expiry time did not allow the change.";
    if (this.blockers.isClosed) return `${CLOSED} ${this.progress()}`;
    if (event.outcome !== 'ok') return `The client timed out. ${this.progress()}`;
    const repliers = this.nodesHeardFrom();
    if (2 * repliers.size <= replicas)
      return `The history shows messages about the key from only ${pluralize(repliers.size, 'node')}, and the key has ${replicas} replicas.`;
    return this.describeReplicaWork();
  }

  /** Describes the replicas' events for a successful operation, without inferring its path. */
  private describeReplicaWork(): string {
    const { steps, event } = this;
    const facts = [...new Set(steps.flatMap((step) => workOf(step) ?? []))].map((work) => {
      const nodes = new Set(steps.filter((step) => workOf(step) === work).map(({ node }) => node!));
      return `${joinWithAnd([...nodes].sort())} ${work}`;
    });
    if (facts.length === 0) return 'No replica recorded a read or write of the key while it ran.';
    if (event.operation !== 'read' && !steps.some(({ kind }) => kind === 'proposed'))
      facts.push('no node recorded a consensus proposal for the key');
    return `While it ran, ${facts.join('; ')}.`;
  }

  /** The nodes whose messages about the key reached a node. */
  private nodesHeardFrom(): Set<string> {
    const isHeard = ({ fate, from, to }: TrackedMessage) =>
      fate === 'arrived' && !isClientName(from) && !isClientName(to);
    return new Set([...this.messages.all.values()].filter(isHeard).map(({ from }) => from));
  }

  /** Describes failed rounds of consensus, and what blocked the operation. */
  private describeObstacles(context: ExplainContext): string[] {
    const failed = this.steps.flatMap((step) => {
      return step.kind === 'roundEnded' && step.reason !== '' ? step : [];
    });
    const coordinators = joinWithAnd([...new Set(failed.map(({ node }) => node))].sort());
    const reasons = joinWithAnd([...new Set(failed.map(({ reason }) => reason))]);
    const rounds = `${pluralize(failed.length, 'round')} of consensus on the key`;
    const blocked = this.blockers.describe(context);
    if (blocked.length > 0 || failed.length === 0) return blocked;
    return [`Meanwhile, ${rounds} failed on ${coordinators} (${reasons}).`];
  }

  private progress(): string {
    if (this.end !== undefined) return 'The operation had ended, but its response did not arrive.';
    return this.isInvoked
      ? 'A node had started the operation but had not finished it.'
      : 'No node had started to execute the request.';
  }
}

function workOf(step: SimulationEvent): string | undefined {
  if (step.kind === 'promised') return 'promised a round of consensus on the key';
  if (step.kind === 'copied') return 'stored a copy of the key';
  if (step.kind !== 'served') return undefined;
  const isDone = step.outcome === 'ok' || step.reason === 'no such key';
  return `${isDone ? 'executed' : 'rejected'} a ${step.operation} of the key`;
}

function isClientName(name: string): boolean {
  return isClient(parseAddress(name)!);
}
