/**
 * Liveness check: no request fails while its key has a healthy quorum, whatever the other nodes do.
 * A call of the client library is judged by its result. Any other client uses a single node, so its
 * request is judged by that node's response, and only if that node is healthy. So is a scripted
 * operation. A failover can hide a stalled coordinator from the clients, so a round of consensus on a
 * healthy node must not time out either.
 */

import { requestKey } from '../../../history/request-key';
import type { RunRecord } from '../../../history/run';
import {
  pass,
  type RawVerdict,
  reportProblems,
  type Problem,
  reportProblem,
} from '../../../history/verdict';
import { type Address, clientAddress, isClient, nodeName } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { ACTIVE_CALLS_MAX } from '../../../node/client/call-queue';
import { CALL_TIMEOUT_TICKS } from '../../../node/client/cluster-client';
import type { Copy } from '../../../hash-table/repair/send-window';
import { sweepTicksOf } from '../../../hash-table/requests/request-context';
import type { StoreAskedEvent } from '../../../hash-table/messages/store-events';
import { Tally } from '../violations';
import type { Scenario } from '../../../scenario/model/scenario';
import type { ClusterHealth, Contention, Period } from '../../state/cluster-health';
import type { Impairment } from '../../state/impairments';
import { LoneRounds } from '../../state/lone-rounds';
import { isAnswered, type OperationEnd } from '../../../history/operation-span';
import type {
  Operation,
  OperationResponse,
  RequestId,
} from '../../../hash-table/messages/store-messages';
import { formatTime } from '../../../common/time-format';

const CHECK = 'healthyQuorumServes';
/** Rejections that are due to the cluster's settings, not to its health. */
const LIMIT_REASONS: readonly string[] = ['out of memory', 'too many siblings', 'not atomic'];
/** How a retry ends if its receipts are lost. To prevent that, one quorum must outlast all attempts. */
const UNCERTAIN_REASONS: readonly string[] = ['stale', 'contended'];
/** With more requests than this in progress, the cluster may reject some without executing them. */
const OVERLOAD_REQUESTS = ACTIVE_CALLS_MAX;
/** Bounds memory use. Later errors are not checked, and the check is then undecided. */
const ERRORS_MAX = 100_000;

interface Request {
  readonly client: Address;
  /** The node that received the request; undefined for a call of the client library. */
  readonly node: Address | undefined;
  readonly what: 'read' | 'write' | 'scan' | 'round';
  readonly key: string | undefined;
  readonly from: number;
  /** When the client made its first attempt, perhaps on another node. */
  readonly askedAt: number;
  /** ID of the event that began the request. */
  readonly start: number;
  /** ID of the latest event that shows what became of the request. */
  event: number;
}

type Exit = Pick<EventView, 'node' | 'time'>;

export interface FailedRequest extends Request, Period {
  readonly error: string;
  readonly contention: Contention;
  /** The replica that alone had accepted a round, which repair spread during the request. */
  readonly loneAcceptor: Address | undefined;
}

export class HealthyQuorumServes implements EventSink {
  readonly kinds = [
    'asked',
    'answered',
    'command',
    'sent',
    'completed',
    'copied',
    'roundEnded',
    'scanned',
    'startup',
    'crashed',
  ] as const;
  /** The requests in progress, oldest first. */
  private readonly pending = new Map<string, Request>();
  /** The number of requests in progress for each key, and when one last began during another. */
  private readonly keys = new Map<string | undefined, { count: number; contendedAt: number }>();
  /** When each operation in progress began, for the clients that do not use the library. */
  private readonly asked = new Map<ReturnType<typeof requestKey>, number>();
  private readonly loneRounds = new LoneRounds();
  private errors = 0;
  private stalledRounds = 0;
  /** The errors that no verdict has excused. Later events never withdraw an excuse. */
  private suspects: FailedRequest[] = [];
  /** The crashes in a node's own handler. An injected crash has no cause. */
  private readonly exits: Exit[] = [];
  private answered = 0;
  /** Number of requests that were rejected because of overload or a configured limit. */
  private limited = 0;
  private clusters = 0;
  private overloadedAt = -1;
  private readonly libraryCount: number;
  /** The time after which a request without a response has failed. */
  private readonly deadlineTicks: number;
  /** The longest time from the start of a round to its timeout. */
  private readonly roundTicks: number;

  constructor(
    { cluster, workload }: Scenario,
    private readonly health: ClusterHealth,
  ) {
    this.libraryCount = ('clients' in workload ? workload.clients.libraryCount : 0) ?? 0;
    const timeoutTicks = cluster.store!.operationTimeoutTicks;
    this.deadlineTicks = 2 * Math.max(CALL_TIMEOUT_TICKS, timeoutTicks);
    this.roundTicks = timeoutTicks + sweepTicksOf(cluster.store!);
  }

  on(event: ViewFor<HealthyQuorumServes>): void {
    const { id, kind, node, data } = event;
    if (kind === 'sent') {
      if (data?.kind === 'operation' && isClient(node))
        this.begin(event, data as Operation, event.to);
      else if (data?.kind === 'answer' && isClient(event.to))
        this.end(event, data as OperationResponse, node);
      else if (data?.kind === 'copy') this.loneRounds.onCopySent(event, data as Copy);
    } else if (kind === 'copied') this.loneRounds.onStored(data);
    else if (kind === 'roundEnded') this.onRoundEnded(event);
    else if (kind === 'command') {
      if (data.kind === 'operation' && data.client === 0) this.begin(event, data, node);
    } else if (kind === 'completed') {
      const request = this.pending.get(nameOf(data, node));
      if (request !== undefined) request.event = id;
      if (data.client === 0) this.end(event, data, node);
    } else if (kind === 'crashed') {
      if (event.cause !== 0) this.exits.push({ node, time: event.time });
    } else if (kind === 'scanned') this.onScanned(event);
    else if (kind === 'startup') this.clusters += Number(data.step === 'created');
    else if (data.client > this.libraryCount) {
      if (kind === 'asked') this.asked.set(requestKey(data), event.time);
      else this.asked.delete(requestKey(data));
    } else if (kind === 'asked') this.begin(event, data, undefined);
    else this.end(event, data, undefined);
  }

  verdict(run: RunRecord, now: number): RawVerdict {
    const violations = this.violations(run, now);
    const tally = new Tally();
    const suspects = requestsIn(this.suspects).length;
    const failed = requestsIn(violations).length;
    tally.examined = this.answered + failed;
    tally.excuse('without a healthy quorum', this.errors - suspects);
    tally.excuse('after a node exited by itself', suspects - failed);
    tally.excuse('at a limit', this.limited);
    return tally.conclude(this.report(violations, run), 'requests were answered');
  }

  private report(violations: readonly FailedRequest[], run: RunRecord): RawVerdict {
    const { answered, errors, limited } = this;
    const evidence = violations.map(({ event }) => event);
    if (violations.length > 0)
      return reportProblems(
        CHECK,
        'fail',
        violations.map((each) => describe(each, run.scenario.tickMicros)),
        evidence,
      );
    if (this.isFull)
      return reportProblem(
        CHECK,
        'unknown',
        'truncated',
        `more than ${ERRORS_MAX} requests failed`,
      );
    const failed = errors + limited === 0 ? ', and none failed' : '';
    return pass(CHECK, `${answered} requests were answered${failed}`);
  }

  /** Returns the requests that failed although the cluster had to serve them, or else such rounds. */
  violations(run: RunRecord, now: number): FailedRequest[] {
    this.expire(now);
    this.suspects = this.unexcused(run, this.exits);
    const all = this.unexcused(run, []);
    const requests = requestsIn(all);
    return requests.length > 0 ? requests : all;
  }

  private get isFull(): boolean {
    return this.errors + this.stalledRounds === ERRORS_MAX;
  }

  /** @param ignored the crashes that excuse nothing */
  private unexcused(run: RunRecord, ignored: readonly Exit[]): FailedRequest[] {
    const { health, suspects } = this;
    const counts = ({ cause, hosts, from }: Impairment) =>
      cause !== 'down' || !ignored.some(({ node, time }) => node === hosts[0] && time === from);
    const all = suspects.length === 0 ? [] : health.outages(run).filter(counts);
    return suspects.filter((request) => {
      // A replaced cluster has no quorum, but the history has to confirm the client's claim.
      if (request.error === 'wrong cluster' && this.clusters > 1) return false;
      if (request.error === 'overloaded' && health.isCongested(request)) return false;
      const { client, node = client, key, until, what, error, contention } = request;
      const serves = (isHealthy: (host: Address) => boolean) =>
        isHealthy(client) && isHealthy(node) && health.mustServe(key, request, isHealthy);
      if (what !== 'write' || !UNCERTAIN_REASONS.includes(error))
        return health.healthDuring(all, request, contention).every(serves);
      if (health.hasFutureTimestamps(run, request)) return false;
      const attempts = { from: request.askedAt, until };
      const tests = health.healthDuring(all, attempts, contention);
      const staysHealthy = (host: Address) => tests.every((isHealthy) => isHealthy(host));
      if (!health.keepsQuorum(key!, attempts, staysHealthy)) return false;
      return serves(staysHealthy) && staysHealthy(request.loneAcceptor ?? client);
    });
  }

  private begin(
    { id, time }: EventView,
    data: Operation | StoreAskedEvent,
    node: Address | undefined,
  ): void {
    const { client, operation, key } = data;
    const what = operation === 'read' ? 'read' : 'write';
    const name = nameOf(data, node);
    this.expire(time);
    if (this.pending.has(name)) return;
    this.pending.set(name, {
      client: client === 0 ? node! : clientAddress(client),
      node,
      what,
      key,
      from: time,
      askedAt: this.asked.get(requestKey(data)) ?? time,
      start: id,
      event: id,
    });
    const use = this.keys.get(key) ?? { count: 0, contendedAt: -1 };
    this.keys.set(key, use);
    if (++use.count > 1) use.contendedAt = time;
    if (this.pending.size > OVERLOAD_REQUESTS) this.overloadedAt = time;
  }

  private end(
    { id, time }: EventView,
    data: OperationResponse | OperationEnd,
    node: Address | undefined,
  ): void {
    const request = this.pending.get(nameOf(data, node));
    if (request === undefined) return;
    const { reason } = data;
    const isShed = reason === 'overloaded' && this.overloadedAt >= request.from;
    if (isAnswered(data)) this.answered++;
    else if (isShed || LIMIT_REASONS.includes(reason)) this.limited++;
    else {
      if (request.event === request.start) request.event = id;
      this.addError(request, time, reason || 'timeout');
    }
    this.remove(nameOf(data, node), request);
  }

  private onScanned({ id, node: client, time, data }: EventView<'scanned'>): void {
    const { ticks, error } = data;
    const scan = {
      client,
      node: undefined,
      what: 'scan',
      key: undefined,
      from: time - ticks,
      askedAt: time - ticks,
      start: id,
      event: id,
    } as const;
    if (error === '') this.answered++;
    else this.addError(scan, time, error);
  }

  private onRoundEnded({ id, node, time, data }: EventView<'roundEnded'>): void {
    if (data.reason !== 'no quorum' || this.isFull) return;
    const from = Math.max(0, time - this.roundTicks);
    this.stalledRounds++;
    this.suspects.push({
      client: node,
      node,
      what: 'round',
      key: data.key,
      from,
      askedAt: from,
      until: time,
      start: id,
      event: id,
      error: data.reason,
      contention: 'contended',
      loneAcceptor: undefined,
    });
  }

  private expire(now: number): void {
    for (const [name, request] of this.pending) {
      const until = request.from + this.deadlineTicks;
      if (until >= now) return;
      this.addError(request, until, 'no response');
      this.remove(name, request);
    }
  }

  private remove(name: string, { key }: Request): void {
    this.pending.delete(name);
    if (--this.keys.get(key)!.count === 0) this.keys.delete(key);
  }

  private addError(request: Request, until: number, error: string): void {
    const isContended = (this.keys.get(request.key)?.contendedAt ?? -1) >= request.from;
    const contention = isContended ? 'contended' : 'uncontended';
    if (this.isFull) return;
    this.errors++;
    const loneAcceptor = this.loneRounds.senderSince(request.key, request.askedAt);
    this.suspects.push({ ...request, until, error, contention, loneAcceptor });
  }
}

function requestsIn(failures: readonly FailedRequest[]): FailedRequest[] {
  return failures.filter(({ what }) => what !== 'round');
}

function nameOf(request: RequestId, node: Address | undefined): string {
  return `${requestKey(request)} ${node}`;
}

function describe(
  { client, node, what, key, until, error }: FailedRequest,
  tickMicros?: number,
): Problem {
  const whose = client === node ? 'a scripted' : `${nodeName(client)}'s`;
  const action = what === 'round' ? 'a round of consensus on' : `${whose} ${what} of`;
  const subject = key === undefined ? `${whose} ${what}` : `${action} ${JSON.stringify(key)}`;
  const place = node === undefined ? 'in the client library' : `on ${nodeName(node)}`;
  const description = `${subject} failed ${place} at ${formatTime(until, tickMicros)} (${error}), though a quorum was healthy`;
  return { code: `${node === undefined ? 'client' : 'node'} ${what}: ${error}`, key, description };
}
