/**
 * Follows the requests that a production cluster must serve. A call of the client library ends with its
 * result. Any other client uses a single node, so its request ends with that node's response. So does a
 * scripted operation.
 */

import { requestKey, type RequestKey } from '../../history/request-key';
import { type Address, clientAddress, clientNumber, isClient } from '../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import { ACTIVE_CALLS_MAX } from '../../node/client/call-queue';
import type { ClientOperation } from '../../node/client/client-events';
import { CALL_TIMEOUT_TICKS } from '../../node/client/cluster-client';
import type { Scenario } from '../../scenario/model/scenario';
import type { Contention, Period } from '../state/cluster-health';
import { isAnswered, type OperationEnd } from '../../history/operation-span';
import type { ClientReply } from '../../hash-table/messages/client-messages';
import type { OperationResponse, RequestId } from '../../hash-table/messages/store-messages';
import { isRedisCall, keyOfCall, storeErrorOf } from './redis-calls';

export interface Request {
  readonly client: Address;
  /** The node that received the request; undefined for a call of the client library. */
  readonly node: Address | undefined;
  /** Undefined for a program's command, a scan and a round. */
  readonly id?: RequestId;
  readonly what: 'read' | 'write' | 'command' | 'scan' | 'round';
  readonly isPut?: boolean;
  /** Undefined if the request may need any key. */
  readonly key: string | undefined;
  readonly from: number;
  /** When the client made its first attempt, perhaps on another node. */
  readonly askedAt: number;
  /** The earlier commands of a pipeline, for which this one has to wait. */
  ahead?: { readonly count: number; readonly from: number } | undefined;
  /** The attempts of a library call that were rejected as `stale`, after which it started over. */
  staleAttempts?: Period[];
  /** ID of the event that began the request. */
  readonly start: number;
  /** ID of the latest event that shows what became of the request. */
  event: number;
}

export interface EndedRequest extends Request, Period {
  /** Undefined if the request was answered. */
  readonly error: string | undefined;
  readonly contention: Contention;
  /** Whether so many requests were in progress that the cluster may reject some without executing them. */
  readonly isCrowded: boolean;
}

interface KeyUse {
  count: number;
  /** When a request last began during another. */
  contendedAt: number;
  /** The unfinished commands of each client's pipeline, oldest first. */
  pipelines?: Map<Address, Set<Request>>;
}

export class RequestTracker implements EventSink {
  readonly kinds = [
    'asked',
    'answered',
    'command',
    'sent',
    'completed',
    'appCalled',
    'appServed',
  ] as const;
  /** The requests in progress, oldest first. A program's command is known by its number. */
  private readonly pending = new Map<string | number, Request>();
  private readonly keys = new Map<string | undefined, KeyUse>();
  /** When each operation in progress began, for the clients that do not use the library. */
  private readonly asked = new Map<RequestKey, number>();
  /** When too many requests were last in progress, and when one last began before all of those had ended. */
  private fullAt = -1;
  private crowdedAt = -1;
  private readonly libraryCount: number;
  /** The time after which a request without a response has failed. */
  private readonly deadlineTicks: number;

  constructor(
    { cluster, workload }: Scenario,
    private readonly onEnded: (request: EndedRequest) => void,
  ) {
    this.libraryCount = ('clients' in workload ? workload.clients.libraryCount : 0) ?? 0;
    this.deadlineTicks = 2 * Math.max(CALL_TIMEOUT_TICKS, cluster.store!.operationTimeoutTicks);
  }

  on(event: ViewFor<RequestTracker>): void {
    const { id, kind, node, time, data } = event;
    if (kind === 'sent') {
      if (data?.kind === 'operation' && isClient(node))
        this.begin(event, data as ClientOperation, event.to);
      else if (data?.kind === 'answer' && isClient(event.to))
        this.onResponse(event, data as OperationResponse, node);
      else if (data?.kind === 'clientReply') this.onStepReply(event, data as ClientReply);
    } else if (kind === 'command') {
      if (data.kind === 'operation' && data.client === 0) this.begin(event, data, node);
    } else if (kind === 'completed') {
      const request = this.pending.get(nameOf(data, node));
      if (request !== undefined) request.event = id;
      if (data.client === 0) this.onResponse(event, data, node);
    } else if (kind === 'appCalled') {
      if (!isRedisCall(data)) return;
      const call = { client: node, node: undefined, key: keyOfCall(data), from: time };
      this.add(data.call, { ...call, what: 'command', askedAt: time, start: id, event: id }, true);
    } else if (kind === 'appServed') this.onServed(event);
    else if (data.client > this.libraryCount) {
      if (kind === 'asked') this.asked.set(requestKey(data), time);
      else this.asked.delete(requestKey(data));
    } else if (kind === 'asked') this.begin(event, data, undefined);
    else this.onResponse(event, data, undefined);
  }

  /** Ends the requests that have waited too long for a response. */
  expire(now: number): void {
    for (const [name, request] of this.pending) {
      const until = request.from + this.deadlineTicks;
      if (until >= now) return;
      // A program's command may never have reached a node, because TCP can stall for minutes.
      if (request.what !== 'command') this.report(request, until, 'no response');
      this.remove(name, request);
    }
  }

  private begin(
    { id, time }: EventView,
    data: Pick<ClientOperation, 'client' | 'request' | 'operation' | 'key' | 'isPipelined'>,
    node: Address | undefined,
  ): void {
    const { client, operation, key, isPipelined = false } = data;
    const request: Request = {
      client: client === 0 ? node! : clientAddress(client),
      node,
      id: data,
      what: operation === 'read' ? 'read' : 'write',
      isPut: operation === 'put',
      key,
      from: time,
      askedAt: this.asked.get(requestKey(data)) ?? time,
      start: id,
      event: id,
    };
    this.add(nameOf(data, node), request, isPipelined);
  }

  private add(name: string | number, begun: Request, isPipelined: boolean): void {
    const { key, from } = begun;
    this.expire(from);
    if (this.pending.has(name)) return;
    const use = this.keys.getOrInsertComputed(key, () => ({ count: 0, contendedAt: -1 }));
    if (++use.count > 1) use.contendedAt = from;
    this.pending.set(name, isPipelined ? enqueue(begun, use) : begun);
    if (this.pending.size > ACTIVE_CALLS_MAX) this.fullAt = from;
    // The client library keeps shedding calls until it has worked off that backlog.
    const [oldest] = this.pending.values();
    if (oldest!.from <= this.fullAt) this.crowdedAt = from;
  }

  private onResponse(
    { id, time }: EventView,
    data: OperationResponse | OperationEnd,
    node: Address | undefined,
  ): void {
    const request = this.pending.get(nameOf(data, node));
    if (request === undefined) return;
    if (request.event === request.start) request.event = id;
    this.report(request, time, isAnswered(data) ? undefined : data.reason || 'timeout');
    this.remove(nameOf(data, node), request);
  }

  private onStepReply({ time, to }: EventView<'sent'>, { request, reason }: ClientReply): void {
    if (reason !== 'stale') return;
    const call = this.pending.get(nameOf({ client: clientNumber(to), request }, undefined));
    if (call === undefined) return;
    const attempts = (call.staleAttempts ??= []);
    attempts.push({ from: attempts.at(-1)?.until ?? call.from, until: time });
  }

  private onServed({ id, time, data }: EventView<'appServed'>): void {
    const request = this.pending.get(data.call);
    if (request === undefined) return;
    const error = storeErrorOf(data);
    if (error !== 'unreadable' && error !== 'canceled')
      this.report({ ...request, node: data.from, event: id }, time, error);
    this.remove(data.call, request);
  }

  private report(request: Request, until: number, error: string | undefined): void {
    const { key, from } = request;
    const contention = this.keys.get(key)!.contendedAt >= from ? 'contended' : 'uncontended';
    const isCrowded = this.crowdedAt >= from;
    this.onEnded({ ...request, until, error, contention, isCrowded });
  }

  private remove(name: string | number, request: Request): void {
    const use = this.keys.get(request.key)!;
    this.pending.delete(name);
    dequeue(request, use);
    if (--use.count === 0) this.keys.delete(request.key);
  }
}

/** Appends a command to its client's pipeline, and returns it with those that are ahead of it. */
function enqueue(command: Request, use: KeyUse): Request {
  const { client } = command;
  const pipeline = use.pipelines?.get(client) ?? new Set();
  (use.pipelines ??= new Map()).set(client, pipeline);
  const [oldest] = pipeline;
  const queued = { ...command, ahead: oldest && { count: pipeline.size, from: oldest.from } };
  pipeline.add(queued);
  return queued;
}

/** The simulated network can reorder a pipeline, so a command may also be ahead of earlier ones. */
function dequeue(command: Request, use: KeyUse): void {
  const pipeline = use.pipelines?.get(command.client);
  if (pipeline?.has(command) !== true) return;
  for (const earlier of pipeline) {
    if (earlier === command) break;
    const { count, from } = earlier.ahead ?? { count: 0, from: earlier.from };
    earlier.ahead = { count: count + 1, from };
  }
  pipeline.delete(command);
}

function nameOf(request: RequestId, node: Address | undefined): string {
  return `${requestKey(request)} ${node}`;
}
