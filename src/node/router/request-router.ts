/** Routes client requests to coordinators, with retries and failover. */

import type { Address } from '../address';
import { firstRequestOf } from '../client/request-numbers';
import type { Host, TimerKind } from '../host';
import type { Node } from '../node';
import { RequestMap } from '../store/request-map';
import { NO_VERSION, type Version } from '../store/record';
import type {
  OperationResponse,
  Operation,
  OperationName,
  OperationOptions,
  Reason,
  RequestId,
} from '../store/messages';

export interface ClientRequest {
  readonly operation: OperationName;
  readonly key: string;
  readonly value: string;
  /** Expiry time on the wall clock. */
  readonly expiresAt?: number | undefined;
  /** The client's own request id. By default the router assigns one. */
  readonly id?: RequestId | undefined;
  /** The options of a write that the client has stamped itself. The router never stamps it again. */
  readonly stamped?: OperationOptions | undefined;
}

export interface RoutedResult extends Pick<
  OperationResponse,
  'outcome' | 'value' | 'version' | 'expiresAt'
> {
  readonly reason: Reason | 'clock skew';
}

type Done = (result: RoutedResult) => void;

interface Pending {
  readonly request: ClientRequest;
  readonly done: Done;
  message: Operation;
  coordinator: Address;
  sentAt: number;
  retries: number;
  /** Whether an earlier attempt may have taken effect. If so, id and version must not change. */
  mayBeApplied: boolean;
}

/** If a remote coordinator does not respond within this time, this node coordinates the request. */
const FAILOVER_TICKS = 1_000;
const HOLD_TICKS = 50;
const RETRIES_MAX = 8;
/** Doubles with each retry. */
const BACKOFF_TICKS = 5;
/** Keeps the client ids of routers apart from those of clients that number their own requests. */
const FIRST_ROUTER_ID = 0x100_0000;
const BACKOFF: TimerKind = { name: 'routerBackoff', layer: 'store' };

export class RequestRouter {
  private readonly inFlight = new RequestMap<Pending>();
  private readonly delayed = new Map<number, () => void>();
  private delays = 0;
  private nextRequest: number;

  constructor(
    private readonly host: Host,
    private readonly options: { readonly operationTimeoutTicks: number },
    private readonly node: Pick<
      Node,
      'writerOf' | 'writeOptions' | 'canStamp' | 'isCheckingClock' | 'onMessage'
    >,
    private readonly isConnected: (peer: Address) => boolean,
  ) {
    this.nextRequest = firstRequestOf(host.boot);
  }

  /** Calls `done` exactly once, and never during this call. */
  submit(request: ClientRequest, done: Done): void {
    this.submitWhenReady(request, done, this.options.operationTimeoutTicks);
  }

  onAnswer(from: Address, answer: OperationResponse): void {
    const pending = this.inFlight.get(answer);
    if (pending?.coordinator !== from) return;
    this.inFlight.delete(answer);
    const { request, done, retries, mayBeApplied } = pending;
    if (retries < RETRIES_MAX && isRetryable(pending, answer)) {
      this.after(BACKOFF_TICKS << retries, () => {
        if (answer.outcome === 'unknown') this.resend(pending, this.coordinatorFor(request));
        else this.begin({ ...request, id: undefined }, done, retries + 1, answer.version);
      });
    } else if (mayBeApplied && answer.outcome === 'fail') done({ ...answer, outcome: 'unknown' });
    else done(answer);
  }

  onDisconnected(peer: Address): void {
    for (const pending of [...this.inFlight.values()]) {
      if (pending.coordinator === peer) this.failOver(pending);
    }
  }

  /** Called periodically, which is cheaper than a timer for each request. */
  checkTimeouts(): void {
    const now = this.host.monotonicNow();
    for (const pending of [...this.inFlight.values()]) {
      const isLocal = pending.coordinator === this.host.self;
      const timeout = FAILOVER_TICKS + (isLocal ? this.options.operationTimeoutTicks : 0);
      if (now - pending.sentAt >= timeout) this.failOver(pending);
    }
  }

  /** Returns false for another component's timer. */
  onTimer(kind: TimerKind, delay: number): boolean {
    if (kind !== BACKOFF) return false;
    const action = this.delayed.get(delay)!;
    this.delayed.delete(delay);
    action();
    return true;
  }

  /** Holds requests just after boot, until the clock guard has compared this node's clock with a peer's. */
  private submitWhenReady(request: ClientRequest, done: Done, ticksLeft: number): void {
    if (ticksLeft > 0 && this.node.isCheckingClock()) {
      this.after(HOLD_TICKS, () => {
        this.submitWhenReady(request, done, ticksLeft - HOLD_TICKS);
      });
      return;
    }
    if (request.operation !== 'delete') {
      this.begin(request, done, 0);
      return;
    }
    // Replicas reject the delete of a missing key, which is inconclusive while one is down. A read is conclusive.
    const onRead = (found: RoutedResult) => {
      if (found.outcome === 'ok') this.begin(request, done, 0);
      else done({ ...found, outcome: 'fail' });
    };
    this.begin({ operation: 'read', key: request.key, value: '' }, onRead, 0);
  }

  /** @param above the version that made the previous attempt stale */
  private begin(request: ClientRequest, done: Done, retries: number, above?: Version): void {
    const { operation, key, value, id } = request;
    if (isWrite(request) && !this.node.canStamp()) {
      this.after(0, () => {
        done({ outcome: 'fail', reason: 'clock skew', value, version: NO_VERSION });
      });
      return;
    }
    const message: Operation = {
      kind: 'operation',
      client: id?.client ?? FIRST_ROUTER_ID + this.host.self,
      request: id?.request ?? this.nextRequest++,
      operation,
      key,
      value,
      options:
        request.stamped ??
        (isWrite(request) ? this.node.writeOptions(key, request.expiresAt, above) : undefined),
    };
    const coordinator = this.coordinatorFor(request);
    this.send({ request, done, message, coordinator, sentAt: 0, retries, mayBeApplied: false });
  }

  private coordinatorFor(request: ClientRequest): Address {
    if (!isWrite(request)) return this.host.self;
    const writer = this.node.writerOf(request.key);
    // Membership takes several seconds to notice a crash; a closed connection shows it at once.
    return this.isConnected(writer) ? writer : this.host.self;
  }

  private failOver(pending: Pending): void {
    const { message, coordinator, retries, done } = pending;
    this.inFlight.delete(message);
    if (coordinator !== this.host.self && retries < RETRIES_MAX)
      this.resend(pending, this.host.self);
    else
      done({ outcome: 'unknown', reason: 'no quorum', value: message.value, version: NO_VERSION });
  }

  private resend(pending: Pending, coordinator: Address): void {
    pending.coordinator = coordinator;
    pending.retries++;
    pending.mayBeApplied = isWrite(pending.request);
    this.send(pending);
  }

  private send(pending: Pending): void {
    const { coordinator, message } = pending;
    pending.sentAt = this.host.monotonicNow();
    this.inFlight.set(message, pending);
    if (coordinator === this.host.self) this.node.onMessage(coordinator, message);
    else this.host.send(coordinator, message);
  }

  private after(ticks: number, action: () => void): void {
    this.delayed.set(++this.delays, action);
    this.host.setTimer(ticks, BACKOFF, this.delays);
  }
}

function isWrite({ operation }: ClientRequest): boolean {
  return operation !== 'read';
}

/**
 * After `wrong epoch` the same request is sent again; replicas apply it at most once. After `stale` the write had no
 * effect, so it starts again with a new id and a newer version.
 */
function isRetryable(
  { request, mayBeApplied }: Pending,
  { outcome, reason }: OperationResponse,
): boolean {
  if (outcome === 'unknown') return reason === 'wrong epoch';
  return reason === 'stale' && isWrite(request) && !mayBeApplied && request.stamped === undefined;
}
