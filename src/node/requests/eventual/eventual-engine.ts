/** Routes client requests to coordinators, with retries and failover. */

import type { Address } from '../../base/address';
import { firstRequestOf } from '../../messages/request-numbers';
import { DelayedActions } from '../../host/delayed-actions';
import type { Host, TimerKind } from '../../host/host';
import type { Node } from '../../node';
import { type Change, digestOfChange } from '../../data/change';
import { type ChangeResponse, failure } from '../linearizable/messages';
import { RequestMap } from '../../messages/request-map';
import type { ClockOptions } from '../../clock/hybrid-clock';
import { asRetry, withContext } from '../../messages/operation-options';
import { NO_VERSION, type StoredRecord, type Version } from '../../data/record';
import type {
  OperationResponse,
  Operation,
  OperationName,
  OperationOptions,
  Reason,
  RequestId,
} from '../../messages/store-messages';

export interface ClientRequest {
  readonly operation: OperationName;
  readonly key: string;
  readonly value: string;
  /** When the written value expires, on the wall clock. */
  readonly expiresAt?: number | undefined;
  /** A request id chosen by the client. If it is undefined, the router assigns one. */
  readonly id?: RequestId | undefined;
  /**
   * Write options that contain a version assigned by the client. If set, the router uses them
   * unchanged, including on retries.
   */
  readonly stamped?: OperationOptions | undefined;
  /** With vector clocks, the context of the read that the write is based on. */
  readonly context?: StoredRecord | undefined;
  /** Whether the client has sent this write before, with the same version. */
  readonly isRetry?: boolean | undefined;
  /** The value that a `compareAndSet` requires. */
  readonly expected?: string | undefined;
}

export interface ChangeRequest {
  readonly key: string;
  readonly change: Change;
  /**
   * The client's ID for the request, of up to 100 bytes. Requests with the same ID, key and change
   * are attempts of one request.
   */
  readonly id?: string | undefined;
  /** A version that identifies the request instead, if the client keeps one for its retries. */
  readonly stamp?: Version | undefined;
  /** Whether the client has sent the request with this stamp before. */
  readonly isRetry?: boolean | undefined;
}

export interface RoutedResult extends Pick<
  OperationResponse,
  'outcome' | 'value' | 'version' | 'expiresAt' | 'siblings'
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
  /**
   * Whether an earlier attempt may have taken effect. If so, retries must keep the same request id
   * and version.
   */
  mayBeApplied: boolean;
}

/**
 * How long to wait for a remote coordinator before this node takes over and coordinates the request
 * itself.
 */
const FAILOVER_TICKS = 1_000;
const HOLD_TICKS = 50;
const RETRIES_MAX = 8;
/** The delay before the first retry. It doubles with each retry. */
const BACKOFF_TICKS = 5;
/**
 * A router's client id is its node number plus this offset. Lower client ids are left for clients
 * that choose their own request ids.
 */
export const FIRST_ROUTER_ID = 0x100_0000;
const BACKOFF: TimerKind = { name: 'routerBackoff', layer: 'store' };

export class RequestRouter {
  private readonly inFlight = new RequestMap<Pending>();
  private readonly delayed: DelayedActions;
  private nextRequest: number;

  constructor(
    private readonly host: Host,
    private readonly options: ClockOptions & { readonly operationTimeoutTicks: number },
    private readonly node: Pick<
      Node,
      'writerOf' | 'writeOptions' | 'canStamp' | 'isCheckingClock' | 'onMessage' | 'atomic'
    >,
    private readonly isConnected: (peer: Address) => boolean,
  ) {
    this.delayed = new DelayedActions(host, BACKOFF);
    this.nextRequest = firstRequestOf(host.boot);
  }

  /** Executes a client request. Calls `done` exactly once, and synchronously only for a repeated write. */
  submit(request: ClientRequest, done: Done): void {
    this.whenReady(() => {
      this.route(request, done);
    });
  }

  /**
   * Executes an atomic change at most once. Calls `done` exactly once, and synchronously only for a
   * repeated `stamp`.
   */
  change(request: ChangeRequest, done: (response: ChangeResponse) => void): void {
    const { key, change, stamp, isRetry } = request;
    const operations = this.node.atomic?.operations;
    if (operations === undefined) {
      this.delayed.after(0, done.bind(undefined, failure('fail', 'not atomic', NO_VERSION)));
      return;
    }
    const id =
      request.id === undefined ? undefined : `${request.id}/${digestOfChange(key, change)}`;
    this.whenReady(() => {
      operations.submit({ type: 'change', key, change, id, stamp, isRetry }, done);
    });
  }

  /** Whether `change` can succeed: the settings allow it, and all nodes support it. */
  get isAtomic(): boolean {
    return this.node.atomic?.operations.handles({ operation: 'put' }) === true;
  }

  onAnswer(from: Address, answer: OperationResponse): void {
    const pending = this.inFlight.get(answer);
    if (pending?.coordinator !== from) return;
    this.inFlight.delete(answer);
    const { request, done, retries, mayBeApplied } = pending;
    if (retries < RETRIES_MAX && isRetryable(pending, answer)) {
      this.delayed.after(BACKOFF_TICKS << retries, () => {
        if (this.isAtomic && !isWrite(request)) this.route(request, done);
        else if (answer.outcome === 'unknown') this.resend(pending, this.coordinatorFor(request));
        else this.begin({ ...request, id: undefined }, done, retries + 1, answer.version);
      });
    } else if (mayBeApplied && answer.outcome === 'fail') done({ ...answer, outcome: 'unknown' });
    else done(answer);
  }

  onDisconnected(peer: Address): void {
    this.node.atomic?.router.onDisconnected(peer);
    for (const pending of [...this.inFlight.values()]) {
      if (pending.coordinator === peer) this.failOver(pending);
    }
  }

  /**
   * Checks all requests in flight for timeouts. Calling this periodically is cheaper than a timer
   * for each request.
   */
  checkTimeouts(): void {
    const now = this.host.monotonicNow();
    for (const pending of [...this.inFlight.values()]) {
      const isLocal = pending.coordinator === this.host.self;
      const timeout = FAILOVER_TICKS + (isLocal ? this.options.operationTimeoutTicks : 0);
      if (now - pending.sentAt >= timeout) this.failOver(pending);
    }
  }

  /** Handles a timer event. Returns false if the timer belongs to another component. */
  onTimer(kind: TimerKind, delay: number): boolean {
    return this.delayed.onTimer(kind, delay);
  }

  /**
   * Runs an action. If the node has just started and is still checking its clock against its
   * peers, delays the action by up to `ticksLeft` ticks.
   */
  private whenReady(action: () => void, ticksLeft = this.options.operationTimeoutTicks): void {
    if (ticksLeft > 0 && this.node.isCheckingClock()) {
      this.delayed.after(HOLD_TICKS, () => {
        this.whenReady(action, ticksLeft - HOLD_TICKS);
      });
    } else action();
  }

  private route(request: ClientRequest, done: Done): void {
    const operations = this.node.atomic?.operations;
    if (request.context === undefined && operations?.handles(request) === true) {
      operations.execute(request.id ?? this.nextId(), request, done);
      return;
    }
    if (request.operation !== 'delete' || request.stamped?.isBlind === true) {
      this.begin(request, done, 0);
      return;
    }
    // Read the key before deleting it. While a replica is down, deleting a missing key has an
    // unknown outcome, whereas a read gives a definite answer.
    const onRead = (found: RoutedResult) => {
      if (found.outcome === 'ok') this.begin(request, done, 0);
      else done({ ...found, outcome: 'fail' });
    };
    this.begin({ operation: 'read', key: request.key, value: '' }, onRead, 0);
  }

  /**
   * Builds the operation for a request and sends it to a coordinator.
   * @param above if the previous attempt was rejected as stale, the conflicting version; the new
   * write gets a higher one
   */
  private begin(request: ClientRequest, done: Done, retries: number, above?: Version): void {
    const { operation, key, value, context } = request;
    const isUnsupported = context !== undefined && this.options.clock !== 'vector';
    if (isUnsupported || (isWrite(request) && !this.node.canStamp())) {
      const reason = isUnsupported ? 'no vector clocks' : 'clock skew';
      this.delayed.after(0, () => {
        done({ outcome: 'fail', reason, value, version: NO_VERSION });
      });
      return;
    }
    const options =
      request.stamped ??
      (isWrite(request)
        ? this.node.writeOptions(key, request.expiresAt, above ?? context?.version)
        : undefined);
    const id = request.id ?? this.nextId();
    const message: Operation = {
      kind: 'operation',
      client: id.client,
      request: id.request,
      operation,
      key,
      value,
      options: withContext(options, context),
    };
    const coordinator = this.coordinatorFor(request);
    this.send({ request, done, message, coordinator, sentAt: 0, retries, mayBeApplied: false });
  }

  private nextId(): RequestId {
    return { client: FIRST_ROUTER_ID + this.host.self, request: this.nextRequest++ };
  }

  private coordinatorFor(request: ClientRequest): Address {
    if (!isWrite(request)) return this.host.self;
    const writer = this.node.writerOf(request.key);
    // Coordinate the write locally if the preferred coordinator is disconnected. A lost connection
    // reveals a crash several seconds before the failure detector does.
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
    const { coordinator, request, mayBeApplied } = pending;
    const isRetry = this.options.clock === 'vector' && (mayBeApplied || request.isRetry === true);
    const message = isRetry ? asRetry(pending.message) : pending.message;
    pending.sentAt = this.host.monotonicNow();
    this.inFlight.set(message, pending);
    if (coordinator === this.host.self) this.node.onMessage(coordinator, message);
    else this.host.send(coordinator, message);
  }
}

function isWrite({ operation }: ClientRequest): boolean {
  return operation !== 'read';
}

/**
 * Whether a request should be retried. After `wrong epoch`, the same request is sent again, and
 * replicas apply it at most once. After `stale`, the write had no effect, so it is retried with a
 * new id and a newer version.
 */
function isRetryable(
  { request, mayBeApplied }: Pending,
  { outcome, reason }: OperationResponse,
): boolean {
  if (outcome === 'unknown') return reason === 'wrong epoch' || reason === 'contended';
  return reason === 'stale' && isWrite(request) && !mayBeApplied && request.stamped === undefined;
}
