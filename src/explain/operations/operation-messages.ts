/** Follows the messages of the operations in progress. */

import type { Reason, ReplicaReply, RequestId } from '../../hash-table/messages/store-messages';
import { requestKey, type RequestKey } from '../../history/request-key';
import { type Address, isClient, nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { Scenario } from '../../scenario/model/scenario';
import { isReply, type References, requestOf } from '../trace/message-references';
import { MessageTracker, type TrackedMessage } from '../trace/message-tracker';

/** The messages of one operation, or of the rounds of consensus that a key's operations share. */
class Conversation {
  /** For each link and type, the latest message, after an earlier one if that is still unanswered. */
  readonly copies = new Map<string, TrackedMessage[]>();
  /** The ID of the latest reply on each link. */
  readonly replies = new Map<string, number>();
  /** The events and requests that lead to further messages of this conversation. */
  readonly leads: (number | string)[] = [];
  /** For rounds, the node that leads the latest one, and the ID of the event that last ended one. */
  leader: Address | undefined;
  ended = 0;
}

export interface OpenOperation {
  readonly start: number;
  /** ID of the event that began the operation. */
  readonly event: number;
  readonly key: string;
  readonly quorum: number;
  /** The client, or the node to which the scenario submitted the operation. */
  readonly origin: Address;
  coordinator: Address | undefined;
  /** Why each replica that refused the latest attempt of a write did so. Undefined for a read. */
  readonly refusals: Map<Address, Reason> | undefined;
  readonly own: Conversation;
  /** The messages of rounds up to this event belong to earlier operations. */
  readonly roundsAfter: number;
}

const ROUTE_TYPES = ['operation', 'answer', 'keyCommand', 'keyResponse'];

/** Whether a message takes an operation to its coordinator, or the result back. */
export function isOnRoute(
  { from, to, type }: TrackedMessage,
  { origin, coordinator }: OpenOperation,
): boolean {
  const isOfClient = origin !== coordinator && [from, to].includes(nodeName(origin));
  return isOfClient || ROUTE_TYPES.includes(type);
}

export function isRoundRequest(type: string | undefined): boolean {
  return type === 'keyPrepare' || type === 'keyAccept';
}

function endRound(rounds: Conversation | undefined, { id, node }: EventView): void {
  if (rounds?.leader !== node) return;
  rounds.leader = undefined;
  rounds.ended = id;
}

export class OperationMessages {
  readonly kinds = [
    ...['asked', 'invoked', 'sent', 'delivered', 'lost', 'dropped', 'stored', 'timer'],
    ...['roundEnded', 'crashed', 'stopped'],
  ] as const;
  readonly open = new Map<RequestKey, OpenOperation>();
  private readonly rounds = new Map<string, Conversation>();
  private readonly openByKey = new Map<string, number>();
  private readonly owners = new Map<number | string, Conversation>();
  private readonly tracker = new MessageTracker(Infinity);
  private lastStored = 0;

  /** @param only the operation to follow; by default, all of them */
  constructor(
    private readonly cluster: Scenario['cluster'],
    private readonly only?: RequestId & { readonly key: string },
  ) {}

  on(event: EventView): void {
    const { kind, id, node, cause } = event;
    if (kind === 'asked' || kind === 'invoked') this.onBegin(event);
    else if (kind === 'sent') this.onSent(event);
    else if (kind === 'delivered' || kind === 'lost' || kind === 'dropped')
      this.tracker.recordFate(event);
    else if (kind === 'roundEnded') endRound(this.rounds.get(event.data.key), event);
    else if (kind === 'crashed' || kind === 'stopped')
      for (const rounds of this.rounds.values()) endRound(rounds, event);
    if (kind === 'stored') this.lastStored = id;
    // A node's timers serve all of its work.
    if (kind === 'delivered' || kind === 'stored' || (kind === 'timer' && isClient(node)))
      this.assign(id, this.owners.get(cause));
  }

  /** Returns the copies of each message that an operation has depended on. */
  of({ own, key, roundsAfter }: OpenOperation): TrackedMessage[][] {
    const shared = Array.from(this.rounds.get(key)?.copies.values() ?? [], (copies) =>
      copies.filter(({ id }) => id > roundsAfter),
    );
    return [...own.copies.values(), ...shared.filter(({ length }) => length > 0)];
  }

  /** Forgets an operation that has ended. A round can outlast one that was not answered. */
  close(id: RequestKey, isAnswered: boolean): void {
    const { own, key } = this.open.get(id)!;
    this.open.delete(id);
    this.forget(own);
    const others = this.openByKey.get(key)! - 1;
    if (others > 0) this.openByKey.set(key, others);
    else this.openByKey.delete(key);
    if (others > 0 || !isAnswered) return;
    this.forget(this.rounds.get(key));
    this.rounds.delete(key);
  }

  private forget(conversation: Conversation | undefined): void {
    for (const lead of conversation?.leads ?? []) {
      if (this.owners.get(lead) === conversation) this.owners.delete(lead);
      if (typeof lead === 'number') this.tracker.all.delete(lead);
    }
  }

  private assign(lead: number | string, conversation: Conversation | undefined): void {
    if (conversation === undefined || lead === 0 || this.owners.get(lead) === conversation) return;
    this.owners.set(lead, conversation);
    conversation.leads.push(lead);
  }

  private onBegin({
    id: event,
    kind,
    node,
    time,
    cause,
    data,
  }: EventView<'asked' | 'invoked'>): void {
    const id = requestKey(data);
    if (this.only !== undefined && id !== requestKey(this.only)) return;
    if (kind === 'asked' || data.client <= 0) {
      const { readQuorum = 0, writeQuorum = 0 } = this.cluster.store ?? {};
      const usual = data.operation === 'read' ? readQuorum : writeQuorum;
      const { quorum = 0 } = data.options ?? {};
      this.openByKey.set(data.key, (this.openByKey.get(data.key) ?? 0) + 1);
      const rounds = this.rounds.get(data.key);
      this.open.set(id, {
        start: time,
        event,
        key: data.key,
        quorum: quorum === 0 ? usual : quorum,
        origin: node,
        coordinator: undefined,
        refusals: data.operation === 'read' ? undefined : new Map(),
        own: new Conversation(),
        // It may wait for a round that has already begun.
        roundsAfter: rounds?.leader === undefined ? event : rounds.ended,
      });
    }
    const operation = this.open.get(id);
    this.assign(cause, operation?.own);
    if (kind !== 'invoked' || operation === undefined) return;
    // Only the messages of the route outlast an attempt.
    for (const [name, [first]] of operation.own.copies)
      if (!isOnRoute(first!, operation)) operation.own.copies.delete(name);
    operation.coordinator = node;
    operation.refusals?.clear();
  }

  private onSent(event: EventView<'sent'>): void {
    const { id, node, to, cause } = event;
    const data = (event.data ?? {}) as References;
    const named =
      data.client === undefined ? undefined : this.open.get(requestKey(data as RequestId));
    if (data.kind === 'replicaReply' && !(data as ReplicaReply).ok)
      named?.refusals?.set(node, (data as ReplicaReply).reason);
    // The messages of the client library number their requests without naming the client.
    const scope = data.client === undefined && data.request !== undefined ? Math.max(node, to) : '';
    const request = requestOf(data)?.concat(` ${scope}`);
    const known = request === undefined ? undefined : this.owners.get(request);
    // A disk write can commit the changes of many requests, so it does not tell whose reply this is.
    const isShared = request !== undefined && cause === this.lastStored;
    const conversation = isRoundRequest(data.kind)
      ? this.roundsOf(data.key!)
      : (named?.own ?? known ?? (isShared ? undefined : this.owners.get(cause)));
    if (conversation === undefined) return;
    if (isRoundRequest(data.kind)) conversation.leader = node;
    this.assign(id, conversation);
    if (request !== undefined) this.assign(request, conversation);
    const message = this.tracker.track(event)!;
    const name = `${node} ${to} ${message.type}`;
    const earlier = conversation.copies.get(name) ?? [];
    const arrived = earlier.find(({ fate }) => fate === 'arrived');
    const isReplying = isReply(message.type) || this.cluster.customStore !== undefined;
    const isSettled =
      arrived && (isReplying || (conversation.replies.get(`${to} ${node}`) ?? 0) > arrived.fateId);
    if (isReplying) conversation.replies.set(`${node} ${to}`, id);
    const kept = isSettled ? [] : arrived ? [arrived] : earlier.slice(0, 1);
    conversation.copies.set(name, [...kept, message]);
  }

  private roundsOf(key: string): Conversation | undefined {
    const isWanted = this.only === undefined ? this.openByKey.has(key) : key === this.only.key;
    if (isWanted && !this.rounds.has(key)) this.rounds.set(key, new Conversation());
    return this.rounds.get(key);
  }
}
