/**
 * Traces one client operation: its attempts, the replica requests, their results and the replies.
 */

import { type EventView } from '../../host/base/events';
import { messageTypeOf } from '../../history/event';
import { nodeName } from '../../host/base/address';
import { CLIENT_RETRY } from '../../node/client/retry-loop';
import type { Outcome } from '../../hash-table/messages/store-events';
import type {
  OperationName,
  Reason,
  ReplicaRequest,
  RequestId,
} from '../../hash-table/messages/store-messages';
import type { Version } from '../../host/stored-record';
import type { TrackedHint, HintTracker } from '../hints/hint-tracker';
import { type TrackedMessage, MessageTracker } from '../trace/message-tracker';
import { RingHistory } from './ring-history';
import { type OperationResultEvent, WriteVersions } from '../../analysis/state/write-versions';

/** Identifies the operation to trace. */
export interface OperationId extends RequestId {
  readonly operation: OperationName;
  readonly key: string;
}

/** The result of executing the operation on one replica. A retry can produce another. */
export interface ReplicaResult {
  readonly node: string;
  readonly id: number;
  readonly time: number;
  readonly outcome: Outcome;
  /** The value read or stored. */
  readonly value: string;
  /** The reason for a rejection. */
  readonly reason: Reason;
  /** The version of the key that the replica held after it executed the operation. */
  readonly version: Version;
}

/** A client's request to a coordinator, and the response. */
export interface ClientExchange {
  readonly request: TrackedMessage;
  answer: TrackedMessage | undefined;
}

/** A coordinator's request to one replica in one attempt, and the reply. */
export interface ReplicaExchange {
  /** The latest copy, if the request was sent again. */
  request: TrackedMessage;
  /** In a sloppy quorum, the replica for which the receiver stands in, if any. */
  readonly home: string | undefined;
  reply: TrackedMessage | undefined;
}

export interface AttemptEnd {
  readonly id: number;
  readonly time: number;
  readonly outcome: Outcome;
  readonly reason: Reason;
}

/** One attempt by a coordinator to execute the operation. */
export interface Attempt {
  readonly coordinator: string;
  /** Id of the `invoked` event. */
  readonly id: number;
  readonly time: number;
  /** The quorum size requested by the client, if it overrode the default. */
  readonly quorum: number | undefined;
  /** Id of the event that the coordinator was handling when it sent the replica requests. */
  cause: number;
  readonly exchanges: ReplicaExchange[];
  /**
   * The result of the attempt, from its `completed` event; undefined until the attempt completes.
   */
  end: AttemptEnd | undefined;
}

export class OperationTrace {
  readonly attempts: Attempt[] = [];
  /**
   * The client's requests to coordinators. Empty if the scenario submitted the operation directly
   * to a node, or if the client acts as its own coordinator.
   */
  readonly clientExchanges: ClientExchange[] = [];
  /** The results of the operation on all replicas, oldest first. */
  readonly served: ReplicaResult[] = [];
  /** The event in which the client issued the operation. */
  asked: { readonly id: number; readonly time: number; readonly node: string } | undefined;
  readonly messages = new MessageTracker();
  readonly rings = new RingHistory();
  private readonly writes = new WriteVersions();
  /**
   * Maps the message ID of each replica reply to the request that it answers. If a request gets
   * several replies, the first to arrive is used.
   */
  private readonly replies = new Map<number, ReplicaExchange>();
  /** Ids of the events that can cause the client to send a request for this operation. */
  private readonly requestCauses = new Set<number>();
  /**
   * Ids of the events that can cause a coordinator to respond to the client: those that complete
   * the operation or deliver a retry of the request.
   */
  private readonly ends = new Set<number>();
  /** Ids of the events that can cause a replica to reply: a request's arrival or its execution. */
  private readonly causes = new Set<number>();

  /** @param hintTracker hints for the operation's key, if hinted handoff is enabled */
  constructor(
    readonly of: OperationId,
    private readonly hintTracker: HintTracker | undefined,
  ) {}

  /**
   * Returns the hints for this write that its coordinators, or the nodes that they contacted,
   * stored at any time in the run.
   */
  hints(): TrackedHint[] {
    const { attempts, hintTracker, of } = this;
    if (of.operation === 'read') return [];
    const holders = attempts.flatMap(({ coordinator, exchanges }) => {
      return [coordinator, ...exchanges.map(({ request }) => request.to)];
    });
    const all = hintTracker?.all ?? [];
    return all.filter((hint) => holders.includes(hint.node) && hintTracker!.mayBelongTo(hint, of));
  }

  /**
   * If this request went to a fallback node instead of a replica, returns the relevant hint on that
   * node. For a write, this is the hint that stores the write. For a read, it is the hint that the
   * node held when the request arrived.
   */
  hintAt({ request: { to, fate, fateId }, home }: ReplicaExchange): TrackedHint | undefined {
    if (home === undefined || fate !== 'arrived' || this.resultAt(to)) return undefined;
    if (this.of.operation === 'read') return this.hintTracker?.heldAt(to, fateId);
    return this.hints().find(({ node, end }) => node === to && (end?.id ?? Infinity) > fateId);
  }

  /** Returns a replica's latest result before an event. */
  resultAt(node: string, before = Infinity): ReplicaResult | undefined {
    return this.served.findLast((result) => result.node === node && result.id < before);
  }

  /** Returns the result that a replica reported in one attempt. */
  resultOf({ request, reply }: ReplicaExchange): ReplicaResult | undefined {
    return this.resultAt(request.to, reply?.id);
  }

  /**
   * Returns the newer write that a replica kept instead of the traced write. Returns undefined if
   * the replica applied the traced write.
   */
  supersedingWrite(replicaResult: ReplicaResult | undefined): OperationResultEvent | undefined {
    const { of, writes } = this;
    if (replicaResult?.outcome !== 'ok' || of.operation === 'read') return undefined;
    // With vector clocks, a replica merges the write with newer ones.
    if (replicaResult.version.vector !== undefined) return undefined;
    const write = writes.of(replicaResult.version)?.result;
    const isOwn = write?.client === of.client && write.request === of.request;
    return isOwn ? undefined : write;
  }

  on(event: EventView): void {
    this.rings.on(event);
    switch (event.kind) {
      case 'timer':
        // The client's retry timer fired.
        if (event.data === CLIENT_RETRY && event.argument === this.of.request)
          this.onClientRetry(event);
        return;
      case 'sent':
        if (this.asked !== undefined || this.attempts.length > 0) this.onSent(event);
        return;
      case 'delivered':
      case 'lost':
      case 'dropped':
        this.onMessageFate(event);
        return;
      case 'hinted': {
        const hint = this.hintTracker?.of(event.id);
        if (hint !== undefined && this.hintTracker!.mayBelongTo(hint, this.of))
          this.causes.add(event.cause);
        return;
      }
      case 'served':
      case 'completed': {
        const result = event.data;
        if (result.key === this.of.key) this.writes.on(event.id, result);
        this.onOperationEvent(event);
        return;
      }
      case 'asked':
      case 'prepared':
      case 'invoked':
        this.onOperationEvent(event);
    }
  }

  private onOperationEvent({
    kind,
    id,
    time,
    cause,
    node: address,
    data,
  }: EventView<'asked' | 'invoked' | 'prepared' | 'served' | 'completed'>): void {
    if (data.client !== this.of.client || data.request !== this.of.request) return;
    const node = nodeName(address);
    if (kind === 'asked') {
      this.asked = { id, time, node };
      this.requestCauses.add(cause);
    } else if (kind === 'invoked') {
      const { quorum = 0 } = data.options ?? {};
      const asked = quorum === 0 ? undefined : quorum;
      const attempt = { coordinator: node, id, time, quorum: asked, cause };
      this.attempts.push({ ...attempt, exchanges: [], end: undefined });
    } else if (kind === 'prepared') {
      const attempt = this.latestOf(node);
      if (attempt !== undefined) attempt.cause = cause;
    } else if (kind === 'served') {
      const { outcome, value, reason, version } = data;
      this.served.push({ node, id, time, outcome, value, reason, version });
      this.causes.add(cause);
    } else {
      const attempt = this.latestOf(node);
      this.ends.add(cause);
      const { outcome, reason } = data;
      if (attempt !== undefined) attempt.end ??= { id, time, outcome, reason };
    }
  }

  private onClientRetry({ id, node }: EventView): void {
    if (nodeName(node) === this.asked?.node) this.requestCauses.add(id);
  }

  private onMessageFate(event: EventView<'delivered' | 'lost' | 'dropped'>): void {
    const message = this.messages.recordFate(event);
    if (message === undefined) return;
    if (message.type === 'operation') this.ends.add(event.id);
    else this.causes.add(event.id);
    const part = this.replies.get(message.id);
    if (part !== undefined && part.reply?.fate !== 'arrived') part.reply = message;
  }

  private onSent(event: EventView<'sent'>): void {
    const node = nodeName(event.node);
    const type = messageTypeOf(event);
    if (type === 'operation' && this.requestCauses.has(event.cause)) {
      const request = this.messages.track(event);
      if (request !== undefined) this.clientExchanges.push({ request, answer: undefined });
    } else if (type === 'answer' && this.ends.has(event.cause)) {
      // Ignore a coordinator's response to a node that forwarded the request.
      if (nodeName(event.to) !== this.asked?.node) return;
      const exchange = this.clientExchanges.findLast(({ request }) => request.to === node);
      if (exchange === undefined || exchange.answer?.fate === 'arrived') return;
      exchange.answer = this.messages.track(event);
    } else if (type === 'replicaRequest') this.onReplicaRequest(event);
    else if (type === 'replicaReply' && this.causes.has(event.cause)) {
      const part = this.latestOf(nodeName(event.to))?.exchanges.find(({ request }) => {
        return request.to === node;
      });
      if (part === undefined || part.reply?.fate === 'arrived') return;
      part.reply = this.messages.track(event);
      this.replies.set(event.id, part);
    }
  }

  private onReplicaRequest(event: EventView<'sent'>): void {
    const { of } = this;
    const attempt = this.latestOf(nodeName(event.node));
    const { client, request: number, options } = event.data as ReplicaRequest;
    // A coordinator may ask further replicas later, or the same ones again.
    const hasOwnId = client === of.client && number === of.request;
    if (attempt === undefined || (attempt.cause !== event.cause && !hasOwnId)) return;
    const request = this.messages.track(event);
    if (request === undefined) return;
    const earlier = attempt.exchanges.find((each) => each.request.to === request.to);
    const home = options?.home ? nodeName(options.home) : undefined;
    if (earlier === undefined) attempt.exchanges.push({ request, home, reply: undefined });
    else if (earlier.reply?.fate !== 'arrived') earlier.request = request;
  }

  private latestOf(coordinator: string): Attempt | undefined {
    return this.attempts.findLast((attempt) => attempt.coordinator === coordinator);
  }
}

/** True if the replica's reply arrived before the attempt completed. */
export function hasAnswered({ reply }: ReplicaExchange, { end }: Attempt): boolean {
  if (reply?.fate !== 'arrived') return false;
  return end === undefined || reply.fateId < end.id;
}
