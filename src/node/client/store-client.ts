/**
 * A client of the key-value store. It has a fixed list of contact nodes and no failure detector.
 * Each operation goes to the preferred contact, unless that node has failed recently. After a
 * timeout or an inconclusive response, the client retries on another node with the same request id.
 */

import type { Address } from '../address';
import type { Host, Program, TimerId, TimerKind } from '../host';
import type { Message } from '../message';
import { operationOptions } from '../store/operation-options';
import {
  compareTimes,
  NO_VERSION,
  type HybridTime,
  type Version,
  versionAt,
} from '../store/record';
import type { StoreAnsweredEvent, StoreAskedEvent } from '../store/events';
import { type OperationResponse, isFinal, type Operation } from '../store/messages';
import { timeAfter } from '../store/hybrid-clock';
import { StandaloneCoordinator, type StandaloneCoordinatorOptions } from './standalone-coordinator';

export interface ClientOptions {
  /**
   * The nodes to send requests to; at least one. A smart client coordinates its own operations, so
   * it lists only its own address.
   */
  readonly contacts: readonly Address[];
  /** The index of the preferred contact. The others are tried in order, wrapping around. */
  readonly first: number;
  /** The timeout for each attempt; at least 1. */
  readonly timeoutTicks: number;
  /** The maximum number of retries per operation; may be 0. */
  readonly retries: number;
  /** The delay before the first retry; may be 0. Doubles with each retry. */
  readonly backoffTicks: number;
  /**
   * Whether the client assigns the version of each write, so that all retries carry the same
   * version. Otherwise the coordinator assigns it.
   */
  readonly stamps: boolean;
  /**
   * Whether requests carry the newest timestamp that the client has seen, so that the coordinator's
   * hybrid logical clock assigns a later one.
   */
  readonly sendsSeenTime: boolean;
  /**
   * Settings of the embedded coordinator. Set only for a smart client, which contacts replicas
   * directly.
   */
  readonly coordinator?: StandaloneCoordinatorOptions | undefined;
}

const TIMEOUT: TimerKind = { name: 'silence', layer: 'store' };
export const CLIENT_RETRY: TimerKind = { name: 'askAgain', layer: 'store' };
/** How long the client avoids a node after a failed request, as a multiple of the timeout. */
const SKIP_FOR_TIMEOUTS = 10;
/**
 * A client's writer id in versions is its client id plus this offset, which keeps it distinct from
 * the writer ids of nodes.
 */
const CLIENT_ACTOR_OFFSET = 0x100_0000_0000;

/** An operation in progress, across all of its attempts. */
interface Pending {
  readonly operation: Operation;
  attempts: number;
  /** The node that the last attempt was sent to; undefined before the first attempt. */
  asked: Address | undefined;
  isWaiting: boolean;
  backoffTicks: number;
  timer: TimerId;
}

export class StoreClient implements Program {
  private readonly coordinator: StandaloneCoordinator | undefined;
  /** The operations in progress, keyed by request number. */
  private readonly pending = new Map<number, Pending>();
  /** The monotonic time until which each failed node is skipped. */
  private readonly skippedUntil = new Map<Address, number>();
  /** The newest timestamp that this client has received in any response. */
  private seen: HybridTime = NO_VERSION;

  constructor(
    private readonly host: Host,
    private readonly options: ClientOptions,
  ) {
    if (options.coordinator === undefined) return;
    this.coordinator = new StandaloneCoordinator(host, options.coordinator, (answer) => {
      this.onResponse(host.self, answer);
    });
  }

  start(): void {
    return;
  }

  leave(): void {
    return;
  }

  /** Starts a read or write that the application has submitted to this client. */
  onCommand(command: Message): void {
    if (command.kind !== 'operation') return;
    const operation = this.withClientOptions(command as Operation);
    const pending: Pending = {
      operation,
      attempts: 0,
      asked: undefined,
      isWaiting: false,
      backoffTicks: this.options.backoffTicks,
      timer: 0,
    };
    this.pending.set(operation.request, pending);
    const { client, request, operation: name, key, value, options } = operation;
    const asked: StoreAskedEvent = {
      kind: 'asked',
      client,
      request,
      operation: name,
      key,
      value,
      options,
    };
    this.host.record(asked);
    this.sendAttempt(pending);
  }

  onMessage(from: Address, message: Message): boolean {
    if (message.kind !== 'answer') return this.coordinator?.onMessage(from, message) ?? false;
    this.onResponse(from, message as OperationResponse);
    return true;
  }

  onTimer(kind: TimerKind, data: number): void {
    if (kind !== TIMEOUT && kind !== CLIENT_RETRY) {
      this.coordinator?.onTimer(kind, data);
      return;
    }
    const pending = this.pending.get(data)!;
    if (kind === CLIENT_RETRY) this.sendAttempt(pending);
    else this.retryOrGiveUp(pending);
  }

  onDisk(): void {
    return;
  }

  inspect(): unknown {
    return {
      pending: [...this.pending.values()].map(({ operation, asked }) => ({ operation, asked })),
      coordinator: this.coordinator?.inspect(),
    };
  }

  private sendAttempt(pending: Pending): void {
    const { host, options } = this;
    const { operation } = pending;
    const node = this.chooseContact(pending.asked);
    pending.attempts++;
    pending.asked = node;
    pending.isWaiting = true;
    pending.timer = host.setTimer(options.timeoutTicks, TIMEOUT, operation.request);
    if (node === host.self) this.coordinator?.onOperation(operation, node);
    else host.send(node, operation);
  }

  /**
   * Selects the node for the next attempt.
   * @param last the node of the previous attempt, which is avoided if possible
   */
  private chooseContact(last: Address | undefined): Address {
    const { contacts, first } = this.options;
    const now = this.host.monotonicNow();
    for (let i = 0; i < contacts.length; i++) {
      const node = contacts[(first + i) % contacts.length]!;
      if (node !== last && (this.skippedUntil.get(node) ?? 0) <= now) return node;
    }
    // All other contacts have failed recently, so fall back to round-robin.
    const next = last === undefined ? first : contacts.indexOf(last) + 1;
    return contacts[next % contacts.length]!;
  }

  private onResponse(from: Address, answer: OperationResponse): void {
    const { version, outcome, value, reason } = answer;
    if (compareTimes(version, this.seen) > 0) this.seen = version;
    const pending = this.pending.get(answer.request);
    if (pending === undefined) return;
    const { operation, attempts } = pending;
    if (!isFinal(answer)) {
      if (pending.isWaiting && pending.asked === from) this.retryOrGiveUp(pending, reason);
      return;
    }
    // A retried write that is rejected has an unknown outcome, because an earlier attempt may have
    // been applied.
    const isCertain = outcome === 'ok' || operation.operation === 'read' || attempts === 1;
    this.end(pending, { outcome: isCertain ? outcome : 'unknown', value, reason });
  }

  /**
   * Marks the node of the last attempt as failed, then schedules a retry. If no retries are left,
   * ends the operation with the outcome `unknown`.
   */
  private retryOrGiveUp(pending: Pending, reason: OperationResponse['reason'] = ''): void {
    const { host, options } = this;
    const { operation, attempts, asked, backoffTicks, timer } = pending;
    const { retries, timeoutTicks } = options;
    this.skippedUntil.set(asked!, host.monotonicNow() + SKIP_FOR_TIMEOUTS * timeoutTicks);
    host.cancel(timer);
    if (attempts > retries) {
      this.end(pending, { outcome: 'unknown', value: operation.value, reason });
      return;
    }
    pending.isWaiting = false;
    pending.backoffTicks = 2 * backoffTicks;
    pending.timer = host.setTimer(backoffTicks, CLIENT_RETRY, operation.request);
  }

  private end(
    { operation: asked, timer }: Pending,
    { outcome, value, reason }: Pick<StoreAnsweredEvent, 'outcome' | 'value' | 'reason'>,
  ): void {
    const { client, request, operation, key, options } = asked;
    this.host.cancel(timer);
    this.pending.delete(request);
    const event: StoreAnsweredEvent = {
      kind: 'answered',
      client,
      request,
      operation,
      key,
      value,
      options,
      outcome,
      reason,
    };
    this.host.record(event);
  }

  /**
   * Returns the operation with the client-assigned version and the client's newest seen timestamp
   * added, if those options are enabled. All retries reuse these values.
   */
  private withClientOptions(of: Operation): Operation {
    const { kind, client, request, operation, key, value, options } = of;
    const { stamps, sendsSeenTime } = this.options;
    const version = stamps && operation !== 'read' ? this.stamp(of) : NO_VERSION;
    const seen = sendsSeenTime ? this.seen : NO_VERSION;
    const { quorum, ttlTicks } = options ?? {};
    const clientOptions = operationOptions({ quorum, ttlTicks, seen, version });
    return { kind, client, request, operation, key, value, options: clientOptions };
  }

  private stamp({ client, request }: Operation): Version {
    const time = timeAfter(this.seen, this.host.wallNow());
    return versionAt(time, CLIENT_ACTOR_OFFSET + client, request);
  }
}
