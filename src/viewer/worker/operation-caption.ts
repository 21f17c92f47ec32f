/** Follows an operation: whom its coordinator asks, who has answered, and why it ended as it did. */

import { groups } from 'd3-array';
import { dropsKey, storesKey } from '../../analysis/state/replica-effects';
import { pluralize } from '../../common/pluralize';
import { quoteValue } from '../../common/quote-value';
import type { StoreMessage } from '../../hash-table/messages/store-messages';
import type { AnsweredEvent, AskedEvent, InvokedEvent, OutcomeEvent } from '../../history/event';
import type { History } from '../../history/history';
import { nodeName } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { listOf } from '../data/describe-partition';
import type { Conditions } from './conditions';
import { nameOperation } from './plain-words';
import { isSameOperation } from '../../explain/trace/call-graph';

type Start = AskedEvent | InvokedEvent;
type End = AnsweredEvent | OutcomeEvent;

/** The latest attempt at an operation. */
interface Attempt {
  readonly id: number;
  readonly time: number;
  /** The coordinator. */
  readonly node: string;
  readonly asked: Set<string>;
  /** For each replica whose answer came in time, what it said. */
  readonly answers: Map<string, string>;
}

const OPERATION_KINDS = ['asked', 'invoked', 'completed'] as const;
const SENDING = ['sent', 'dropped', 'lost'];
/** The number of events that are searched first for the start of an attempt. */
const WINDOW = 256;

export class OperationCaptions {
  constructor(
    private readonly history: History,
    private readonly cluster: Scenario['cluster'],
    private readonly conditions: Conditions,
  ) {}

  /** @param until the index of the last event that has happened */
  inFlight(start: Start, until: number): { what: string; why: string[] } {
    // A handler sends all its requests at once, and the network may discard some of them at once.
    while (SENDING.includes(this.history.at(until + 1)?.kind ?? '')) until++;
    const attempt = this.attemptAt(start, until);
    if (attempt === undefined)
      return { what: `${start.node} waits for its ${nameOperation(start)}.`, why: [] };
    const { node, asked, answers } = attempt;
    const others = listOf([...asked].filter((each) => each !== node)) || 'itself';
    const needs = `It needs ${pluralize(this.quorumOf(start, attempt), 'answer')}`;
    return {
      what: `${node} asks ${others} ${describeRequest(start)}.`,
      why: [answers.size === 0 ? `${needs}.` : `${needs}. So far, it has ${listAnswers(attempt)}.`],
    };
  }

  explain(end: End): string[] {
    const attempt = this.attemptAt(end, end.id - 1);
    if (attempt === undefined) return [];
    const { asked, answers } = attempt;
    const quorum = this.quorumOf(end, attempt);
    const needed = `It needed ${pluralize(quorum, 'answer')}`;
    if (answers.size < quorum) {
      if (end.outcome === 'ok') return [];
      const silent = [...asked].filter((node) => !answers.has(node));
      const got = answers.size === 0 ? 'got none' : `only ${listOf([...answers.keys()])} answered`;
      return [`${needed}, but ${got}.`, ...this.describeAbsent(silent, attempt)];
    }
    // The answer to a client may have been lost, although the coordinator had its quorum.
    if (end.outcome === 'unknown') return [];
    const isRead = end.operation === 'read';
    const isContested = isRead && new Set(answers.values()).size > 1 && end.siblings === undefined;
    // The search for copies takes too long to repeat for each read of a workload.
    const isMissing = isRead && end.outcome === 'fail' && end.client === 0;
    const holders = isMissing ? this.holdersBefore(end) : [];
    const absent = this.describeAbsent(holders, attempt);
    return [
      `${needed}: ${listAnswers(attempt)}.`,
      ...(isContested ? ['The newest version wins.'] : []),
      ...(absent.length > 0 ? [`The key was stored on ${listOf(holders)}.`, ...absent] : []),
    ];
  }

  private describeAbsent(nodes: readonly string[], attempt: Attempt): string[] {
    const absent = nodes.filter((node) => !this.conditions.isReachable(node, attempt));
    return this.conditions.describe(absent, attempt);
  }

  /** A ring with fewer nodes than the quorum needs only those. */
  private quorumOf({ operation, options }: Start | End, { asked }: Attempt): number {
    const { readQuorum, writeQuorum } = this.cluster.store!;
    const quorum = (options?.quorum ?? 0) || (operation === 'read' ? readQuorum : writeQuorum);
    return Math.min(quorum, asked.size);
  }

  /** Returns undefined unless a coordinator has asked replicas by the rules of quorums. */
  private attemptAt(operation: Start | End, until: number): Attempt | undefined {
    const { customStore, store } = this.cluster;
    const isVectorWrite = store?.clock === 'vector' && operation.operation !== 'read';
    if (customStore !== undefined || store?.atomic === true || isVectorWrite) return undefined;
    for (let window = WINDOW; ; window *= 2) {
      const from = Math.max(0, until - window);
      const attempt = this.trace(operation, from, until);
      if (attempt !== undefined || from === 0) return attempt?.asked.size ? attempt : undefined;
    }
  }

  private trace(of: Start | End, from: number, until: number): Attempt | undefined {
    let attempt: Attempt | undefined;
    let isOpen = false;
    /** What each reply says, by the ID of its `sent` event. */
    const replies = new Map<number, string>();
    const on = (event: EventView) => {
      const { id, time, cause } = event;
      if (hasKind(event, OPERATION_KINDS) && isSameOperation(of, event.data)) {
        isOpen = event.kind !== 'completed';
        if (isOpen)
          attempt = { id, time, node: nodeName(event.node), asked: new Set(), answers: new Map() };
      } else if (isOpen && event.kind === 'sent' && isSameOperation(of, event.data)) {
        const message = event.data as StoreMessage;
        if (message.kind === 'replicaRequest') attempt!.asked.add(nodeName(event.to));
        if (message.kind !== 'replicaReply') return;
        const value = message.ok ? quoteValue(message.found[0]?.value) : 'no value';
        const isRead = of.operation === 'read' && ['', 'no such key'].includes(message.reason);
        replies.set(id, isRead ? value : message.ok ? 'OK' : 'a refusal');
      } else if (isOpen && event.kind === 'delivered' && replies.has(cause))
        attempt!.answers.set(nodeName(event.from), replies.get(cause)!);
    };
    this.history.replayInto(
      { kinds: [...OPERATION_KINDS, 'sent', 'delivered'], on },
      from,
      until + 1,
    );
    return attempt;
  }

  private holdersBefore({ id, key }: End): string[] {
    const holders = new Set<string>();
    const on = (event: EventView<'served' | 'copied' | 'handedOff' | 'purged'>) => {
      if (event.data.key !== key) return;
      if (storesKey(event)) holders.add(nodeName(event.node));
      else if (dropsKey(event)) holders.delete(nodeName(event.node));
    };
    this.history.replayInto({ kinds: ['served', 'copied', 'handedOff', 'purged'], on }, 0, id);
    return [...holders];
  }
}

/** Returns the end of a sentence that begins with `n1 asks n2`. */
export function describeRequest(of: { operation: string; key: string; value: string }): string {
  const key = quoteValue(of.key);
  if (of.operation === 'read') return `for ${key}`;
  if (of.operation === 'delete') return `to delete ${key}`;
  // The new value of an increment, for example, depends on the old one.
  const isPlain = ['create', 'update', 'put'].includes(of.operation) && of.value !== '';
  return isPlain ? `to set ${key} to ${quoteValue(of.value)}` : `to change ${key}`;
}

function listAnswers({ answers }: Attempt): string {
  const alike = groups(answers.keys(), (node) => answers.get(node)!);
  return alike.map(([answer, nodes]) => `${answer} from ${listOf(nodes)}`).join(', and ');
}
