/**
 * Liveness check: no request fails while its key has a healthy quorum, whatever the other nodes do.
 * A request to a single node is judged only if that node is healthy. A failover can hide a stalled
 * coordinator from the clients, so a round of consensus on a healthy node must not time out either.
 */

import type { RunRecord } from '../../../history/run';
import {
  pass,
  type RawVerdict,
  reportProblems,
  type Problem,
  reportProblem,
} from '../../../history/verdict';
import { type Address, nodeName } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { REPLICAS_NEEDING_ALL_WITNESSES } from '../../../hash-table/requests/linearizable/key-state';
import { sweepTicksOf } from '../../../hash-table/requests/request-context';
import { Tally } from '../violations';
import type { Scenario } from '../../../scenario/model/scenario';
import {
  type ClusterHealth,
  type Outage,
  overlapping,
  type Period,
} from '../../state/cluster-health';
import { type Impairment, isLargeBurstOn } from '../../state/impairments';
import { LoneRounds } from '../../trackers/lone-rounds';
import { type EndedRequest, RequestTracker } from '../../trackers/request-tracker';
import { formatTime } from '../../../common/time-format';

const CHECK = 'healthyQuorumServes';
const OWN_KINDS = [
  'served',
  'copied',
  'roundEnded',
  'scanned',
  'startup',
  'crashed',
  'receiptEvicted',
] as const;
/** Rejections that are due to the cluster's settings, not to its health. */
const LIMIT_REASONS: readonly string[] = ['too many siblings', 'not atomic'];
/** How a retry ends if its receipts are lost. To prevent that, one quorum must outlast all attempts. */
const UNCERTAIN_REASONS: readonly string[] = ['stale', 'contended'];
/** A command is forwarded, may try a read, and then needs the two phases of consensus. */
const ROUND_TRIPS_PER_COMMAND = 4;
/** The commands ahead in a pipeline may need this share of the timeout. The rest is for a failover. */
const PIPELINE_SHARE = 1 / 4;
/** Bounds memory use. Later errors are not checked, and the check is then undecided. */
const ERRORS_MAX = 100_000;

type Exit = Pick<EventView, 'node' | 'time'>;

export interface FailedRequest extends EndedRequest {
  readonly error: string;
  /** The replica that alone had accepted the write, when repair spread it. */
  readonly loneAcceptor?: Address | undefined;
  /** When a replica last stored the key, up to the end of the request. */
  readonly storedAt?: number | undefined;
  /** The replicas that evicted a receipt which the key got after the first attempt began. */
  readonly evictors?: readonly Address[];
}

export class HealthyQuorumServes implements EventSink {
  readonly kinds;
  private readonly requests: RequestTracker;
  private readonly loneRounds = new LoneRounds();
  private readonly storedAt = new Map<string | undefined, number>();
  /** By key and replica, when the newest receipt that was evicted had been stored. */
  private readonly evicted = new Map<string | undefined, Map<Address, number>>();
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
  private readonly store: NonNullable<Scenario['cluster']['store']>;

  constructor(
    scenario: Scenario,
    private readonly health: ClusterHealth,
  ) {
    this.store = scenario.cluster.store!;
    this.requests = new RequestTracker(scenario, this.onEnded.bind(this));
    this.kinds = [...this.requests.kinds, ...OWN_KINDS];
  }

  on(event: ViewFor<HealthyQuorumServes>): void {
    const { kind, node, time, data } = event;
    if (kind === 'served') {
      if (data.operation !== 'read' && data.outcome === 'ok') this.storedAt.set(data.key, time);
    } else if (kind === 'copied') this.storedAt.set(data.key, time);
    else if (kind === 'receiptEvicted') {
      const byNode = this.evicted.getOrInsertComputed(data.key, () => new Map());
      byNode.set(node, time - data.ticks);
    } else if (kind === 'roundEnded') this.onRoundEnded(event);
    else if (kind === 'crashed') {
      if (event.cause !== 0) this.exits.push({ node, time });
    } else if (kind === 'scanned') this.onScanned(event);
    else if (kind === 'startup') this.clusters += Number(data.step === 'created');
    else this.requests.on(event);
    if (kind === 'sent' || kind === 'copied' || kind === 'answered') this.loneRounds.on(event);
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
    this.requests.expire(now);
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
    return suspects.filter((request) => this.hadToSucceed(request, all, run));
  }

  private hadToSucceed(request: FailedRequest, all: readonly Outage[], run: RunRecord): boolean {
    const { health } = this;
    const { client, node = client, key, until, what, error, contention, ahead } = request;
    // A replaced cluster has no quorum, but the history has to confirm the client's claim.
    if (error === 'wrong cluster' && this.clusters > 1) return false;
    if (error === 'overloaded' && health.isCongested(request)) return false;
    if (error === 'timeout' && this.keptStartingOver(request, run)) return false;
    if (what === 'round' && overlapping(all, request).some((each) => isLargeBurstOn(key!, each)))
      return false;
    const period = { from: ahead?.from ?? request.from, until };
    const waitTicks =
      (ahead?.count ?? 0) * ROUND_TRIPS_PER_COMMAND * health.roundTripDuring(all, period);
    if (waitTicks > PIPELINE_SHARE * this.store.operationTimeoutTicks) return false;
    const serves = (isHealthy: (host: Address) => boolean) =>
      isHealthy(client) && isHealthy(node) && health.mustServe(key, period, isHealthy);
    if (what === 'read' || !UNCERTAIN_REASONS.includes(error))
      return health.healthDuring(all, period, contention, key).every(serves);
    if (
      this.isSlowWrite({ from: request.askedAt, until }, run) ||
      health.hasFutureTimestamps(run, request, request.storedAt)
    )
      return false;
    const attempts = { from: Math.min(request.askedAt, period.from), until };
    const tests = health.healthDuring(all, attempts, contention, key);
    const staysHealthy = (host: Address) => tests.every((isHealthy) => isHealthy(host));
    const remembers = (host: Address) => staysHealthy(host) && !request.evictors?.includes(host);
    const { replicas } = this.store;
    const needsAll =
      request.isPut && contention === 'contended' && replicas >= REPLICAS_NEEDING_ALL_WITNESSES;
    if (
      key !== undefined &&
      !health.keepsQuorum(key, attempts, remembers, needsAll ? replicas : undefined)
    )
      return false;
    return serves(staysHealthy) && staysHealthy(request.loneAcceptor ?? client);
  }

  /** Whether a write may have seemed older than half of the grace period, by the nodes' clocks. */
  private isSlowWrite({ from, until }: Period, { plan }: RunRecord): boolean {
    const { graceTicks = Infinity, maxClockOffsetTicks = 0 } = this.store;
    const isSkewed = plan.faults.some((step) => 'clock' in step && step.at <= until);
    return until - from + (isSkewed ? maxClockOffsetTicks : 0) >= graceTicks / 2;
  }

  /** Whether a library call spent most of its time on slow writes, which the replicas may reject. */
  private keptStartingOver(call: FailedRequest, run: RunRecord): boolean {
    const slow = (call.staleAttempts ?? []).filter((attempt) => this.isSlowWrite(attempt, run));
    const lostTicks = slow.reduce((sum, { from, until }) => sum + until - from, 0);
    return 2 * lostTicks > call.until - call.from;
  }

  private onEnded(request: EndedRequest): void {
    const { error, key } = request;
    if (error === undefined) this.answered++;
    else if (this.isAtLimit(request, error)) this.limited++;
    else if (!this.isFull) {
      this.errors++;
      const loneAcceptor = this.loneRounds.senderOf(request);
      const storedAt = key === undefined ? Infinity : this.storedAt.get(key);
      const evictors = [...(this.evicted.get(key) ?? [])].flatMap(([node, at]) =>
        at >= request.askedAt ? node : [],
      );
      this.suspects.push({ ...request, error, loneAcceptor, storedAt, evictors });
    }
  }

  private isAtLimit({ what, isCrowded }: EndedRequest, error: string): boolean {
    if (error === 'overloaded') return isCrowded;
    if (error !== 'out of memory') return LIMIT_REASONS.includes(error);
    return what !== 'read' && this.store.maxMemoryBytes !== undefined;
  }

  private onScanned(event: EventView<'scanned'>): void {
    const { time, data } = event;
    const scan = { ...endingWith(event, time - data.ticks), what: 'scan', key: undefined } as const;
    const error = data.error === '' ? undefined : data.error;
    this.onEnded({ ...scan, node: undefined, error, contention: 'uncontended' });
  }

  private onRoundEnded(event: EventView<'roundEnded'>): void {
    const { node, time, data } = event;
    if (data.reason !== 'no quorum' || this.isFull) return;
    const longestTicks = this.store.operationTimeoutTicks + sweepTicksOf(this.store);
    this.stalledRounds++;
    this.suspects.push({
      ...endingWith(event, Math.max(0, time - longestTicks)),
      node,
      what: 'round',
      key: data.key,
      error: data.reason,
      contention: 'contended',
    });
  }
}

/** Describes a request of which the log has only the end. */
function endingWith({ id, node, time }: EventView, from: number) {
  return { client: node, from, askedAt: from, until: time, start: id, event: id, isCrowded: false };
}

function requestsIn(failures: readonly FailedRequest[]): FailedRequest[] {
  return failures.filter(({ what }) => what !== 'round');
}

function describe(
  { client, node, what, key, until, error }: FailedRequest,
  tickMicros?: number,
): Problem {
  const whose = client === node ? 'a scripted' : `${nodeName(client)}'s`;
  const action =
    what === 'round'
      ? 'a round of consensus on'
      : `${whose} ${what} ${what === 'command' ? 'on' : 'of'}`;
  const subject = key === undefined ? `${whose} ${what}` : `${action} ${JSON.stringify(key)}`;
  const place = node === undefined ? 'in the client library' : `on ${nodeName(node)}`;
  const description = `${subject} failed ${place} at ${formatTime(until, tickMicros)} (${error}), though a quorum was healthy`;
  return { code: `${node === undefined ? 'client' : 'node'} ${what}: ${error}`, key, description };
}
