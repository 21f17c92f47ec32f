/**
 * Liveness check: healthy nodes learn to avoid the unhealthy ones. A node can find out about a peer
 * only by trying it, so it may spend one slow request on each, for as long as no node's health changes.
 */

import type { RunRecord } from '../../../history/run';
import { type Problem, type RawVerdict, reportProblem } from '../../../history/verdict';
import { type Address, allNodes, nodeName } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { formatTime } from '../../../common/time-format';
import { LAG_TICKS_MIN } from '../../../node/cluster/saturation-monitor';
import type { Scenario } from '../../../scenario/model/scenario';
import {
  type ClusterHealth,
  durableRoundTripTicks,
  type Outage,
  ROUND_TRIPS_PER_TIMEOUT,
} from '../../state/cluster-health';
import { faultTimeline } from '../../state/fault-timeline';
import { apparentDistanceTicks } from '../../state/zone-distance';
import { type EndedRequest, RequestTracker } from '../../trackers/request-tracker';
import { Violations } from '../violations';

const CHECK = 'healthyQuorumStaysFast';
/** No request is slow within this time, because timers and backoffs do not shrink with the latency. */
const SLOW_TICKS_MIN = 100;
/** Bounds memory use. Later requests are not checked, and the check is then undecided. */
const SUSPECTS_MAX = 100_000;

/** The slow requests that count against a node since the last change of health. */
interface Spending {
  count: number;
  /** When its last counted request ended. Requests that began before then do not count. */
  until: number;
}

export class HealthyQuorumStaysFast implements EventSink {
  readonly kinds;
  private readonly requests: RequestTracker;
  /** The requests that were slow for a cluster without faults, in the order of their ends. */
  private readonly suspects: EndedRequest[] = [];
  private readonly starts: Pick<EventView, 'node' | 'time'>[] = [];
  private fast = 0;
  private readonly timeoutTicks: number;

  constructor(
    private readonly scenario: Scenario,
    private readonly health: ClusterHealth,
  ) {
    this.timeoutTicks = scenario.cluster.store!.operationTimeoutTicks;
    this.requests = new RequestTracker(scenario, this.onEnded.bind(this));
    this.kinds = [...this.requests.kinds, 'started' as const];
  }

  on(event: ViewFor<HealthyQuorumStaysFast>): void {
    if (event.kind === 'started') this.starts.push({ node: event.node, time: event.time });
    else this.requests.on(event);
  }

  verdict(run: RunRecord): RawVerdict {
    const { health, suspects } = this;
    const violations = new Violations();
    const outages = suspects.length === 0 ? [] : health.outages(run);
    // A request can wait behind the large values of others on such a link.
    const narrowLinks = faultTimeline(run.plan.faults).filter(
      ({ step }) => 'link' in step && step.link.bandwidth !== undefined,
    );
    const isAtLimit = (request: EndedRequest) =>
      health.isCongested(request) ||
      narrowLinks.some(
        ({ step, endedBy }) =>
          step.at <= request.until && request.from <= (endedBy?.at ?? Infinity) + this.timeoutTicks,
      );
    const spendings = new Map<string, Spending>();
    violations.examined = this.fast;
    for (const request of suspects) {
      const { node, from, until } = request;
      const roundTripTicks = health.roundTripDuring(outages, request);
      const limit = this.limitOf(roundTripTicks);
      const since = health.lastChange(outages, until);
      if (until - from <= limit) violations.examined++;
      else if (from < since + this.timeoutTicks) violations.excuse('soon after a change');
      else if (isAtLimit(request)) violations.excuse('at a limit');
      else if (until - from <= this.limitOf(roundTripTicks + this.distanceOf(run, request)))
        violations.excuse('with a zone that seemed distant');
      else {
        const unhealthy = this.unhealthyNodes(outages, request);
        if (unhealthy === undefined) {
          violations.excuse('without a healthy quorum');
          continue;
        }
        violations.examined++;
        const spent = spendings.getOrInsertComputed(`${node} ${since}`, () => ({
          count: 0,
          until: -1,
        }));
        if (from < spent.until) continue;
        spent.until = until;
        if (++spent.count > Math.max(1, unhealthy.length))
          violations.add(this.describe(request, spent.count, limit, since), request.event);
      }
    }
    const verdict = violations.verdict(CHECK, 'no healthy node stayed slow', 'requests to time');
    return verdict.verdict === 'pass' && suspects.length === SUSPECTS_MAX
      ? reportProblem(CHECK, 'unknown', 'truncated', `more than ${SUSPECTS_MAX} requests were slow`)
      : verdict;
  }

  /** The library chooses its own nodes, and a program's command may wait for others on its connection. */
  private onEnded(request: EndedRequest): void {
    const { node, what, from, until, error, contention, isCrowded } = request;
    if (node === undefined || what === 'command') return;
    if (error !== undefined || contention === 'contended' || isCrowded) return;
    if (until - from <= this.limitOf(durableRoundTripTicks(this.scenario))) this.fast++;
    else if (this.suspects.length < SUSPECTS_MAX) this.suspects.push(request);
  }

  /** Returns the longest time that is not slow. A short CPU queue at either end counts as healthy. */
  private limitOf(roundTripTicks: number): number {
    const queueTicks = this.scenario.cluster.cpu === undefined ? 0 : 2 * LAG_TICKS_MIN;
    const ticks = ROUND_TRIPS_PER_TIMEOUT.contended * (roundTripTicks + queueTicks);
    return Math.max(SLOW_TICKS_MIN, Math.ceil(ticks));
  }

  /** A node takes the lowest round trip to a zone since its own start as the zone's distance. */
  private distanceOf(run: RunRecord, { node, from }: EndedRequest): number {
    const start = this.starts.findLast((each) => each.node === node && each.time <= from);
    return apparentDistanceTicks(run, node!, { from: start?.time ?? 0, until: from });
  }

  /** Returns undefined if the cluster did not have to serve the request. */
  private unhealthyNodes(outages: readonly Outage[], request: EndedRequest): Address[] | undefined {
    const { health, scenario } = this;
    const { client, node, key } = request;
    const tests = health.healthDuring(outages, request, 'contended', key);
    const isHealthy = (host: Address) => tests.every((test) => test(host));
    if (!isHealthy(client) || !isHealthy(node!) || !health.mustServe(key, request, isHealthy))
      return undefined;
    return allNodes(scenario.cluster.nodes).filter((each) => !isHealthy(each));
  }

  private describe(request: EndedRequest, count: number, limit: number, since: number): Problem {
    const { node, what, key, from, until } = request;
    const time = (ticks: number) => formatTime(ticks, this.scenario.tickMicros);
    const description = `a ${what} of ${JSON.stringify(key)} on ${nodeName(node!)} at ${time(from)} took ${time(until - from)}, where healthy nodes need at most ${time(limit)}; that makes ${count} slow requests on this node, though no fault had begun or ended since ${time(since)}`;
    return { code: 'slow', key, description };
  }
}
