/**
 * A client of the key-value store. It has a fixed list of contact nodes and no failure detector.
 * Each operation goes to the preferred contact, unless that node has failed recently. After a
 * timeout or an inconclusive response, the client retries on another node with the same request id.
 *
 * If the retry of a write is rejected, the outcome is `unknown`, because the first attempt may have
 * succeeded.
 */

import type { Address } from '../../host/base/address';
import type { Host, Reactor, TimerKind } from '../../host/host';
import { fireTimer, Timer } from '../../host/timer';
import type { Message } from '../../host/base/message';
import { asRetry, operationOptions } from '../../hash-table/messages/operation-options';
import { compareTimes, NO_VERSION, versionAt } from '../../hash-table/data/record';
import type { HybridTime, Version } from '../../host/stored-record';
import { isFinal, type Operation } from '../../hash-table/messages/store-messages';
import { timeAfter } from '../../hash-table/clock/hybrid-clock';
import {
  answeredEvent,
  askedEvent,
  type ClientOperation,
  type ClientResponse,
  type OperationEnd,
  withoutCondition,
} from './client-events';
import { RetryBudget } from './retry-budget';
import { CONNECTION_CLOSED, RetryLoop } from './retry-loop';
import { StandaloneCoordinator, type StandaloneCoordinatorOptions } from './standalone-coordinator';
import { withUncertainty } from '../../hash-table/requests/command';
import { recordEvent } from '../../host/base/events';

export interface ClientOptions {
  /**
   * The nodes to send requests to, best first; at least one. A smart client coordinates its own
   * operations, so it lists only its own address.
   */
  readonly contacts: readonly Address[];
  /** The timeout for each attempt; at least 1. */
  readonly timeoutTicks: number;
  /** The maximum number of retries per operation; may be 0. */
  readonly retries: number;
  /** The retries that each operation earns, from 0 to 1. Default: no limit. */
  readonly retryBudget?: number | undefined;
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
  /** Whether retried writes are marked as such, which a store with vector clocks needs. */
  readonly marksRetries?: boolean;
  /** Whether only reads are retried, because a retried write could be applied twice. */
  readonly retriesOnlyReads?: boolean;
  /** Returns the round trip after which a node would refuse a new connection, if it would. */
  readonly refusalTicks?: ((node: Address) => number | undefined) | undefined;
  /** Whether writes carry a request ID by which the cluster detects retries, as in gRPC. */
  readonly sendsRequestIds?: boolean;
  /** Whether creates and updates are sent as puts. */
  readonly sendsOnlyPuts?: boolean;
  /**
   * Settings of the embedded coordinator. Set only for a smart client, which contacts replicas
   * directly.
   */
  readonly coordinator?: StandaloneCoordinatorOptions | undefined;
}

/** How long the client avoids a node after a failed request, as a multiple of the timeout. */
const SKIP_FOR_TIMEOUTS = 10;
/**
 * A client's writer id in versions is its client id plus this offset, which keeps it distinct from
 * the writer ids of nodes.
 */
const CLIENT_ACTOR_OFFSET = 0x100_0000_0000;

export class StoreClient implements Reactor {
  private readonly coordinator: StandaloneCoordinator | undefined;
  private readonly retries: RetryLoop<ClientOperation, Address>;
  private readonly budget: RetryBudget | undefined;
  /** The nodes that have been sent a request since their connections last closed. */
  private readonly connected = new Set<Address>();
  /** The writes whose latest attempt never left this client. */
  private readonly unsent = new Set<number>();
  /** The newest timestamp that this client has received in any response. */
  private seen: HybridTime = NO_VERSION;

  constructor(
    private readonly host: Host,
    private readonly options: ClientOptions,
  ) {
    const { contacts, timeoutTicks, retries, retryBudget, backoffTicks } = options;
    if (retryBudget !== undefined) this.budget = new RetryBudget(retryBudget);
    this.retries = new RetryLoop(host, {
      skipTicks: SKIP_FOR_TIMEOUTS * timeoutTicks,
      contactsOf: () => contacts,
      timeoutOf: () => timeoutTicks,
      send: (call, node, attempt) => {
        if (this.isRefused(call, node, attempt)) return;
        const operation = this.beginAttempt(call, attempt);
        this.connected.add(node);
        if (node === host.self) this.coordinator?.onOperation(operation, node);
        else host.send(node, operation);
      },
      onFailure: ({ call, number }, reason) => {
        const mayRetry = this.unsent.delete(call.request) || this.isSafeToRepeat(call);
        if (mayRetry && number <= retries && this.budget?.spend() !== false)
          return backoffTicks * (1 << (number - 1));
        this.end(call, { outcome: 'unknown', value: call.value, reason });
        return undefined;
      },
    });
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
    const asked = command as Operation;
    const operation = this.withClientOptions(
      this.options.sendsOnlyPuts === true ? withoutCondition(asked) : asked,
    );
    this.host.record(askedEvent(operation));
    this.budget?.onOperation();
    this.retries.begin(operation.request, operation);
  }

  onMessage(from: Address, message: Message): boolean {
    if (message.kind !== 'answer') return this.coordinator?.onMessage(from, message) ?? false;
    this.onResponse(from, message as ClientResponse);
    return true;
  }

  onTimer(kind: TimerKind, data: number): void {
    fireTimer(kind, data);
  }

  /** Learns, after a delay, that a node has closed or refused its connection, if it has one. */
  onClosed(node: Address, delay: number): void {
    if (this.connected.has(node)) this.host.setTimer(delay, this.closed, node);
  }

  private readonly closed = new Timer(CONNECTION_CLOSED, (node) => {
    if (this.connected.delete(node)) this.retries.onDisconnected(node);
  });

  private readonly refused = new Timer(CONNECTION_CLOSED, (request) => {
    const attempt = this.unsent.has(request) ? this.retries.get(request) : undefined;
    if (attempt !== undefined) this.retries.onRejected(request, attempt.contact, '');
  });

  private isSafeToRepeat({ operation }: ClientOperation): boolean {
    return operation === 'read' || this.options.retriesOnlyReads !== true;
  }

  /**
   * A write that could be applied twice may still try another node if its connection is refused,
   * because it has not been sent. The last attempt is sent anyway, so that the log shows its fate.
   */
  private isRefused(call: ClientOperation, node: Address, attempt: number): boolean {
    const { refusalTicks, retries, timeoutTicks } = this.options;
    if (this.isSafeToRepeat(call) || attempt > retries || this.connected.has(node)) return false;
    const ticks = refusalTicks?.(node);
    if (ticks === undefined) return false;
    this.unsent.add(call.request);
    if (ticks < timeoutTicks) this.host.setTimer(ticks, this.refused, call.request);
    return true;
  }

  onDisk(): void {
    return;
  }

  inspect(): unknown {
    return {
      pending: [...this.retries.attempts()].map(({ call, contact }) => ({
        operation: call,
        asked: contact,
      })),
      coordinator: this.coordinator?.inspect(),
    };
  }

  /** Returns a new object, by which a simulated server tells a retry from a duplicate. */
  private beginAttempt(call: ClientOperation, attempt: number): ClientOperation {
    const { sendsRequestIds = false, marksRetries = false } = this.options;
    if (!sendsRequestIds || call.operation === 'read')
      return attempt > 1 && marksRetries ? asRetry(call) : { ...call };
    const { client, request } = call;
    if (attempt > 1) recordEvent(this.host, { kind: 'retried', client, request });
    return { ...call, attempt };
  }

  private onResponse(from: Address, answer: ClientResponse): void {
    const { version, outcome, value, reason, siblings, result } = answer;
    if (compareTimes(version, this.seen) > 0) this.seen = version;
    const attempt = this.retries.get(answer.request);
    if (attempt === undefined) return;
    if (!isFinal(answer)) {
      this.retries.onRejected(answer.request, from, reason);
      return;
    }
    const { call, number } = attempt;
    // A result holds for all attempts with the same request ID.
    const isRetry = number > 1 && call.operation !== 'read' && result === undefined;
    this.end(call, withUncertainty({ outcome, value, reason, siblings, result }, isRetry));
  }

  private end(operation: ClientOperation, end: OperationEnd): void {
    this.retries.end(operation.request);
    this.host.record(answeredEvent(operation, end));
  }

  /**
   * Returns the operation with the client-assigned version and the client's newest seen timestamp
   * added, if those options are enabled. All retries reuse these values.
   */
  private withClientOptions(of: ClientOperation): ClientOperation {
    const { kind, client, request, operation, key, value, options, command, isPipelined } = of;
    const { stamps, sendsSeenTime } = this.options;
    const version = stamps && operation !== 'read' ? this.stamp(of) : NO_VERSION;
    const seen = sendsSeenTime ? this.seen : NO_VERSION;
    const { quorum, ttlTicks, context, expected } = options ?? {};
    return {
      kind,
      client,
      request,
      operation,
      key,
      value,
      options: operationOptions({ quorum, ttlTicks, seen, version, context, expected }),
      ...(command && { command }),
      ...(isPipelined && { isPipelined }),
    };
  }

  private stamp({ client, request }: Operation): Version {
    const time = timeAfter(this.seen, this.host.wallNow());
    return versionAt(time, CLIENT_ACTOR_OFFSET + client, request);
  }
}
