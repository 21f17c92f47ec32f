/** Follows an operation: whom its coordinator asks, who has answered, and why it ended as it did. */

import { groups } from 'd3-array';
import { ReplicaTracker } from '../../../analysis/state/replica-tracker';
import { isSameOperation } from '../../../explain/trace/call-graph';
import { compareVersions, NO_VERSION } from '../../../hash-table/data/record';
import type { ReplicaReply, StoreMessage } from '../../../hash-table/messages/store-messages';
import type { AnsweredEvent, OutcomeEvent } from '../../../history/event';
import type { History } from '../../../history/history';
import { nodeName } from '../../../host/base/address';
import { type EventView, hasKind } from '../../../host/base/events';
import { addressesOf, type Scenario } from '../../../scenario/model/scenario';
import { classifyOutcome } from '../../data/outcomes';
import { valuesOf } from '../copies';
import type { Answer, Claim, OperationStart } from './claim';
import type { Conditions, Observation } from './conditions';
import type { RingHistory } from './ring-history';

type End = AnsweredEvent | OutcomeEvent;

/** The latest attempt at an operation. */
interface Attempt {
  readonly id: number;
  readonly time: number;
  /** The coordinator, or the client if no coordinator has begun the operation. */
  readonly node: string;
  /** The host to which the client sent its request. */
  recipient?: string;
  /** The replicas that were asked by the rules of quorums. */
  readonly asked: Set<string>;
  /** The answers that came in time, by replica. */
  readonly answers: Map<string, Answer>;
  /** The asked nodes whose answers do not count toward the quorum. */
  readonly fallbacks: Set<string>;
  /** The hosts at either end of a message that the network has lost, or dropped on a cut link. */
  readonly unlucky: Map<string, 'messagesLost' | 'linksCut'>;
}

const OPERATION_KINDS = ['asked', 'invoked', 'completed'] as const;
const SENDING = ['sent', 'dropped', 'lost'];
/** The number of events that are searched first for the start of an attempt. */
const WINDOW = 256;

export class OperationCaptions {
  constructor(
    private readonly history: History,
    private readonly scenario: Scenario,
    private readonly conditions: Conditions,
    private readonly rings: RingHistory,
  ) {}

  /** @param until the index of the last event that has happened */
  inFlight(start: OperationStart, until: number): Claim[] {
    // A handler sends all its requests at once, and the network may discard some of them at once.
    while (SENDING.includes(this.history.at(until + 1)?.kind ?? '')) until++;
    const attempt = this.attemptAt(start, until);
    if (attempt === undefined || attempt.asked.size === 0) return [{ kind: 'waits', start }];
    const { node, asked } = attempt;
    return [{ kind: 'asks', start, node, asked: [...asked] }, this.answersOf(start, attempt)];
  }

  explain(end: End): Claim[] {
    const attempt = this.attemptAt(end, end.id - 1);
    if (attempt === undefined) return [];
    const seen = { id: end.id, node: attempt.node, since: attempt.time };
    const outcome = classifyOutcome(end.outcome, end.reason, end.operation === 'read');
    const claims: Claim[] = [];
    if (attempt.asked.size > 0) {
      const claim = this.answersOf(end, attempt);
      const values = new Set(claim.answers.filter((each) => !each.refusal).map((a) => a.values[0]));
      claims.push(claim);
      if (end.outcome !== 'unknown' && values.size > 1 && end.siblings === undefined)
        claims.push({ kind: 'newestWins' });
    }
    // The search for copies takes too long to repeat for each read of a workload.
    if (outcome === 'notFound' && end.kind === 'completed' && end.client === 0)
      claims.push(...this.explainMissing(end, attempt, seen));
    if (outcome === 'fail' || outcome === 'unknown')
      claims.push(...this.explainFailure(end, attempt, seen));
    return claims;
  }

  /** Returns the scripted operations that a crash leaves without an end. */
  abandonedBy({ id, node }: { id: number; node: string }): Claim[] {
    const open = new Map<number, OperationStart>();
    for (const event of this.history.where({ kind: ['invoked', 'completed', 'started'], node })) {
      if (event.id > id) break;
      if (!('client' in event)) open.clear();
      else if (event.client === 0 && event.kind === 'invoked') open.set(event.request, event);
      else if (event.client === 0) open.delete(event.request);
    }
    return Array.from(open.values(), (start) => ({ kind: 'abandoned', start }));
  }

  private explainFailure(end: End, attempt: Attempt, seen: Observation): Claim[] {
    const { node, recipient, asked, answers } = attempt;
    // A client gives up without a reason if its coordinator says nothing.
    const isSilent = end.kind === 'answered' && end.reason === '';
    const coordinator = node === end.node ? recipient : node;
    const own =
      isSilent && coordinator !== undefined
        ? this.explainSilence([coordinator], attempt, { ...seen, node: end.node })
        : this.conditions.describeTroubled([node], seen);
    if (asked.size > 0) {
      const silent = [...asked].filter((each) => !answers.has(each));
      const counted = [...answers.values()].filter(({ isHint }) => !isHint);
      const isShort = !isSilent || counted.length < this.quorumOf(end);
      // The answers to a paused coordinator may have been waiting for it.
      const late = own.length > 0 ? this.conditions.troubled(silent, seen) : silent;
      const others = late.filter((each) => own.length === 0 || each !== node);
      return [...(isShort ? this.explainSilence(others, attempt, seen) : []), ...own];
    }
    const all: string[] = addressesOf(this.scenario.cluster).map(nodeName);
    if (!all.includes(node)) return own;
    const { key } = end;
    const replicas = this.rings.replicasAt(attempt.id, node, key);
    const quorum = this.quorumOf(end);
    if (replicas.length >= quorum || end.reason !== 'no quorum') {
      const why: Claim[] = this.conditions.describeTroubled(
        [...new Set([...replicas, node])],
        seen,
      );
      const ticks = this.scenario.cluster.store!.operationTimeoutTicks;
      if (why.length === 0 && end.time - attempt.time >= ticks)
        why.push({ kind: 'timedOut', replicas, ticks });
      return [{ kind: 'replicas', node, key, replicas, quorum: undefined }, ...why];
    }
    const missing = all.filter(
      (each) => !replicas.includes(each) && this.conditions.stateOf(each, end.id) !== 'not started',
    );
    return [
      { kind: 'replicas', node, key, replicas, quorum },
      ...this.conditions.describeTroubled(missing, seen),
    ];
  }

  private explainSilence(nodes: readonly string[], attempt: Attempt, seen: Observation): Claim[] {
    const troubled = this.conditions.troubled(nodes, seen);
    const healthy = nodes.filter((node) => !troubled.includes(node));
    const others = groups(healthy, (node) => attempt.unlucky.get(node)).map(
      ([kind, some]): Claim =>
        kind === undefined
          ? { kind: 'late', observer: seen.node, nodes: some }
          : { kind, nodes: some },
    );
    return [...this.conditions.describe(troubled, seen), ...others];
  }

  private explainMissing(end: OutcomeEvent, { node, asked }: Attempt, seen: Observation): Claim[] {
    const { id, key, version } = end;
    if (compareVersions(version, NO_VERSION) > 0) return [{ kind: 'deleted', key }];
    const copies = this.history.replayInto(ReplicaTracker.of(this.scenario), 0, id);
    const holders = Array.from(copies.keys.get(key)?.held.keys() ?? [], nodeName);
    const troubled = this.conditions.troubled(holders, seen);
    const nodes = holders.filter((each) => !troubled.includes(each) && !asked.has(each));
    return [
      { kind: 'holders', key, nodes: holders },
      ...this.conditions.describe(troubled, seen),
      ...(nodes.length > 0 && asked.size > 0 ? [{ kind: 'notAsked' as const, node, nodes }] : []),
    ];
  }

  private answersOf(of: OperationStart | End, { asked, answers }: Attempt): Claim<'answers'> {
    return {
      kind: 'answers',
      // A cluster that starts small needs only the replicas that it has.
      quorum: Math.min(this.quorumOf(of), asked.size),
      isMinimum: asked.size > this.scenario.cluster.store!.replicas,
      answers: [...answers.values()],
      isRead: of.operation === 'read',
      isOver: 'outcome' in of,
    };
  }

  private quorumOf({ operation, options }: OperationStart | End): number {
    const { readQuorum, writeQuorum } = this.scenario.cluster.store!;
    return (options?.quorum ?? 0) || (operation === 'read' ? readQuorum : writeQuorum);
  }

  /** Returns undefined for a plug-in's store, whose rules are unknown. */
  private attemptAt(operation: OperationStart | End, until: number): Attempt | undefined {
    const { customStore, store } = this.scenario.cluster;
    if (customStore !== undefined || store === undefined) return undefined;
    const isVectorWrite = store.clock === 'vector' && operation.operation !== 'read';
    for (let window = WINDOW; ; window *= 2) {
      const from = Math.max(0, until - window);
      const attempt = this.trace(operation, from, until);
      if (store.atomic === true || isVectorWrite) attempt?.asked.clear();
      if (attempt !== undefined || from === 0) return attempt;
    }
  }

  private trace(of: OperationStart | End, from: number, until: number): Attempt | undefined {
    const { operationTimeoutTicks: timeout, hints } = this.scenario.cluster.store!;
    const isRead = of.operation === 'read';
    const countsFallbacks = isRead || hints?.countTowardW === true;
    let attempt: Attempt | undefined;
    let isOpen = false;
    /** The operation's messages, by the ID of their `sent` events. */
    const messages = new Map<number, StoreMessage>();
    const on = (event: EventView) => {
      const { id, time } = event;
      const message = messages.get(event.cause);
      if (hasKind(event, OPERATION_KINDS) && isSameOperation(of, event.data)) {
        // A client that retries may have several coordinators at work.
        if (event.kind === 'completed' && nodeName(event.node) !== attempt?.node) return;
        isOpen = event.kind !== 'completed';
        const empty = {
          asked: new Set<string>(),
          fallbacks: new Set<string>(),
          answers: new Map(),
          unlucky: new Map(),
        };
        if (isOpen) attempt = { id, time, node: nodeName(event.node), ...empty };
      } else if (attempt === undefined) return;
      else if (event.kind === 'sent' && isSameOperation(of, event.data)) {
        const sent = event.data as StoreMessage;
        messages.set(id, sent);
        if (nodeName(event.node) !== attempt.node) return;
        const to = nodeName(event.to);
        if (isOpen && sent.kind === 'replicaRequest') {
          attempt.asked.add(to);
          if (!countsFallbacks && (sent.options?.home ?? 0) !== 0) attempt.fallbacks.add(to);
        } else attempt.recipient = to;
      } else if (
        message !== undefined &&
        (event.kind === 'lost' || (event.kind === 'dropped' && event.reason === 'cut'))
      ) {
        const why = event.kind === 'lost' ? 'messagesLost' : 'linksCut';
        attempt.unlucky.set(nodeName(event.node), why).set(nodeName(event.to), why);
      } else if (isOpen && event.kind === 'delivered' && message?.kind === 'replicaReply') {
        const node = nodeName(event.from);
        // A coordinator that was paused ignores the answers that it handles after the deadline.
        const counts = time <= attempt.time + timeout && nodeName(event.node) === attempt.node;
        if (counts && !attempt.answers.has(node))
          attempt.answers.set(node, answerOf(node, message, isRead, attempt.fallbacks.has(node)));
      }
    };
    const kinds = [...OPERATION_KINDS, ...SENDING, 'delivered'];
    this.history.replayInto({ kinds, on }, from, until + 1);
    return attempt;
  }
}

function answerOf(
  node: string,
  { ok, reason, found }: ReplicaReply,
  isRead: boolean,
  isFallback: boolean,
): Answer {
  const isAccepted = isRead ? reason === '' || reason === 'no such key' : ok;
  const values = isRead && ok ? found.flatMap(valuesOf) : [];
  return { node, values, refusal: isAccepted ? undefined : reason, isHint: isFallback && ok };
}
