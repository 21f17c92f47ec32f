/**
 * Checks that a cluster goes quiet once its faults and clients have stopped: its nodes finish their
 * work and keep probing, and only periodic messages and timers remain.
 */

import { isSegment } from '../../../host/base/segment';
import { formatTime } from '../../../common/time-format';
import type { RunRecord } from '../../../history/run';
import {
  pass,
  type PendingProblem,
  type RawVerdict,
  reportPendingProblems,
  reportProblem,
} from '../../../history/verdict';
import { type Address, allNodes, isClient, nodeName } from '../../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../../host/base/events';
import { parameterOf } from '../../../membership/core/parameters';
import { WORK_SAMPLE_TICKS } from '../../../node/cluster/cluster-events';
import { noticeTicksOf } from '../../../scenario/model/cluster-plugins';
import type { Scenario } from '../../../scenario/model/scenario';
import type { ClusterHealth } from '../../state/cluster-health';
import {
  antiEntropyCycleTicks,
  mergeTicksOf,
  ringBackoffTicks,
  settleTicksOf,
} from '../../measures/settle-time';
import { CONNECTION_CLOSED } from '../../../node/client/retry-loop';
import { Tally } from '../violations';

const CHECK = 'goesQuiet';
const PROBES = ['ping', 'gossip', 'beat'];
/** Includes the steps of expiries and purges, which can fall due at any time and are judged by key. */
const PERIODIC = {
  sent: new Set([
    ...['ack', 'pingRequest', 'nack', 'connect', 'connected', 'pushPull', 'pushPullReply'],
    ...['greeting', 'greetingReply', 'clockProbe', 'clockReply', 'ringState', 'clientRing'],
    ...['syncDigests', 'syncKeys', 'clientInvalidate'],
    ...['tombstones', 'tombstonesHeld', 'forget', 'forgotten'],
  ]),
  timer: new Set([
    ...['probe', 'help', 'relay', 'push-pull', 'contact', 'period', 'silence', 'greetingRound'],
    ...['identitySaved', 'clockProbe', 'ringRetry', 'antiEntropy', 'requestTimer', 'retention'],
    ...['lifetime', 'sweepTable', 'tellOfTombstones', 'forget', 'batch', 'watermark'],
    // A node that is down may refuse each greeting.
    CONNECTION_CLOSED,
  ]),
};
/** The work that a node can finish whatever the state of its peers. */
const LOCAL_WORK = ['write', 'expiry'];

/** The work of expiries and purges, which can fall due long after the last request. */
const CLEANUP_WORK = ['write', 'expiry', 'purge'];
/** The work that no expiry or purge causes. */
const RECOVERY_WORK = ['startup', 'stream', 'rebuild', 'hint'];

/** A period in which a node kept showing one kind of activity. */
interface Activity {
  readonly node: Address;
  readonly code: string;
  readonly text: string;
  /** The activity has ended once it has not been seen for this long. */
  readonly gapTicks: number;
  readonly from: number;
  until: number;
  /** A written deadline counts from this tick, or from the last fault or request if that is later. */
  readonly countsFrom: number;
  event: number;
}

export function describeWork({ work, key }: { work: string; key?: string | undefined }): string {
  if (work === 'memory') return 'had no free memory';
  return `had an unfinished ${work}${key === undefined ? '' : ` of ${JSON.stringify(key)}`}`;
}

export class GoesQuiet implements EventSink {
  readonly kinds = [
    'workPending',
    'sent',
    'timer',
    'command',
    'asked',
    'answered',
    'scanned',
    'tombstoned',
    'purged',
    'served',
    'copied',
  ] as const;
  /** The latest period of each kind of unfinished work, by node and text. */
  private readonly work = new Map<string, Activity>();
  /** The latest period of each message and timer since the last request, by node and text. */
  private readonly traffic = new Map<string, Activity>();
  /** The earlier periods that ended after the last request. */
  private ended: Activity[] = [];
  private readonly probes = new Map<Address, { readonly id: number; readonly time: number }>();
  private lastRequest = 0;
  /** Number of messages and timers that the last request may have caused. */
  private trailing = 0;
  /** When a value last expired or a tombstone was purged, if that was after the last request. */
  private lastCleanup = -Infinity;
  /** The handler and key of the latest `tombstoned` event, and `lastCleanup` before it. */
  private tombstone = { cause: -1, key: '', before: -Infinity };
  /** When a node was last seen without free memory. */
  private fullUntil = 0;

  constructor(
    private readonly scenario: Scenario,
    private readonly health: ClusterHealth,
    private readonly withinTicks: number | undefined,
  ) {}

  on(event: ViewFor<GoesQuiet>): void {
    const { kind, data, time } = event;
    if (kind === 'workPending' && data.work === 'memory') this.fullUntil = time;
    else if (kind === 'workPending')
      this.observe(event, data.work, describeWork(data), WORK_SAMPLE_TICKS);
    else if (kind === 'timer') this.onTraffic(event, data);
    else if (kind === 'sent' && !isSegment(data!)) this.onTraffic(event, data!.kind);
    else if (kind === 'purged') this.lastCleanup = time;
    else if (kind === 'tombstoned' || kind === 'served' || kind === 'copied') this.onStored(event);
    else {
      this.lastRequest = time;
      this.lastCleanup = -Infinity;
      this.trailing = 0;
      this.ended = [];
      this.traffic.clear();
    }
  }

  verdict(run: RunRecord, now: number): RawVerdict {
    const tally = new Tally();
    return tally.conclude(this.judge(run, now, tally), 'healthy node at the end of the run');
  }

  private judge(run: RunRecord, now: number, tally: Tally): RawVerdict {
    const { health, scenario, fullUntil } = this;
    // A startup that never ends is unfinished work, and not a fault.
    const faults = health.impairments(run).filter(({ cause }) => cause !== 'starting');
    // `network.loss` without an end lasts through the run's last tick. A slowdown that has ended
    // is not lasting, even if its last messages or writes are still under way.
    const lasting = faults.filter(
      ({ until, slowdown }) => until - (slowdown?.ticks ?? 0) >= scenario.durationTicks - 1,
    );
    const hasLinks = lasting.every(({ hosts }) => hosts !== 'all');
    const faultsOf = (node: Address) =>
      lasting.filter(({ hosts }) => hosts !== 'all' && hosts.includes(node));
    const isHealthy = (node: Address) => faultsOf(node).length === 0;
    const nodes = allNodes(scenario.cluster.nodes);
    tally.examined = nodes.filter(isHealthy).length;
    tally.excuse('with a lasting fault', nodes.length - tally.examined);
    if (tally.examined === 0) return pass(CHECK, 'no node is healthy');
    const changes = faults.map((each) => (lasting.includes(each) ? each.from : each.until));
    const since = changes.reduce((a, b) => Math.max(a, b), this.lastRequest);
    const stop = `faults and requests stopped at ${formatTime(since, scenario.tickMicros)}`;
    const neededTicks = since + 2 * WORK_SAMPLE_TICKS + 1;
    if (now < neededTicks)
      return { ...reportProblem(CHECK, 'unknown', 'tooEarly', stop), neededTicks };
    // A node that has left the ring must not keep the others busy by being down.
    const isGone = (node: Address) =>
      !health.isOwner(node) && faultsOf(node).some(({ cause }) => cause === 'down');
    const hasMemory = fullUntil + WORK_SAMPLE_TICKS < now;
    const isWhole = hasLinks && hasMemory && nodes.every((node) => isHealthy(node) || isGone(node));
    const start = isWhole ? Math.max(since, fullUntil) : since;
    const activities = [...this.ended, ...this.work.values(), ...this.traffic.values()];
    const isProblem = (each: Activity) => this.problemOf(each, start, now) !== undefined;
    const unfinished = activities.filter(isProblem);
    const postponed = activities.filter(
      (each) => each.countsFrom > 0 && !isProblem(each) && isProblem({ ...each, countsFrom: 0 }),
    );
    tally.excuse('that followed a late expiry or purge', postponed.length);
    const required = unfinished.filter(
      ({ node, code }) => isWhole || (isHealthy(node) && LOCAL_WORK.includes(code)),
    );
    tally.excuse('that may wait for an unhealthy node', unfinished.length - required.length);
    tally.excuse('right after the last request', this.trailing);
    const silences = this.silences(nodes.filter(isHealthy), since, now);
    if (!hasLinks) tally.excuse('without probes during a fault of all links', silences.length);
    const problems = required
      .concat(hasLinks ? silences : [])
      // Lists work before the traffic that it causes.
      .sort((a, b) => a.gapTicks - b.gapTicks)
      .flatMap((each) => this.problemOf(each, start, now) ?? []);
    if (problems.length > 0) return reportPendingProblems(CHECK, now, problems);
    if (isWhole) return pass(CHECK, `the cluster went quiet after ${stop}`);
    const why = hasMemory ? 'a fault never ended' : 'a node has no free memory';
    return pass(CHECK, `${why}, so only local work was checked`);
  }

  /** A tombstone is no expiry if the node then reports that a request or a repair brought it. */
  private onStored({
    kind,
    cause,
    time,
    data: { key },
  }: EventView<'tombstoned' | 'served' | 'copied'>): void {
    const { tombstone } = this;
    if (kind === 'tombstoned') {
      this.tombstone = { cause, key, before: this.lastCleanup };
      this.lastCleanup = time;
    } else if (cause === tombstone.cause && key === tombstone.key)
      this.lastCleanup = tombstone.before;
  }

  private onTraffic(event: EventView<'sent' | 'timer'>, name: string): void {
    const { kind, node, id, time } = event;
    const isIdle =
      time > this.lastRequest + Math.min(WORK_SAMPLE_TICKS, this.withinTicks ?? Infinity);
    if (kind === 'sent' && PROBES.includes(name)) this.probes.set(node, { id, time });
    else if (isClient(node) || PERIODIC[kind].has(name) || this.isPeriodicJoin(name)) return;
    else if (!isIdle) this.trailing++;
    else {
      const text = kind === 'sent' ? `kept sending ${name}` : `kept setting the timer ${name}`;
      const retryTicks = this.scenario.cluster.store!.offerRetryTicks;
      this.observe(event, kind, text, WORK_SAMPLE_TICKS + 2 * retryTicks);
    }
  }

  /** With `phi`, members exchange their tables by joining again. */
  private isPeriodicJoin(name: string): boolean {
    return this.scenario.cluster.membership.protocol === 'phi' && name.startsWith('join');
  }

  private observe(
    { node, id, time }: EventView,
    code: string,
    text: string,
    gapTicks: number,
  ): void {
    const name = `${node} ${text}`;
    const activities = code in PERIODIC ? this.traffic : this.work;
    const known = activities.get(name);
    if (known !== undefined && time <= known.until + gapTicks && !this.hasMovedUp(known)) {
      known.until = time;
      known.event = id;
      return;
    }
    if (known !== undefined) this.ended.push(known);
    const isCleanup =
      CLEANUP_WORK.includes(code) ||
      (!RECOVERY_WORK.includes(code) && time <= this.lastCleanup + gapTicks);
    const countsFrom = isCleanup ? time : 0;
    activities.set(name, {
      node,
      code,
      text,
      gapTicks,
      from: time,
      until: time,
      countsFrom,
      event: id,
    });
  }

  /** A table purges a limited number of tombstones at a time, so one may be waiting for others. */
  private hasMovedUp({ code, until }: Activity): boolean {
    const hasTable = this.scenario.cluster.storage?.kind === 'lsm';
    return code === 'purge' && hasTable && this.lastCleanup > until;
  }

  /** Finds the nodes that have stopped probing. A single node has no peer to probe. */
  private silences(nodes: readonly Address[], since: number, now: number): Activity[] {
    const { membership } = this.scenario.cluster;
    const period =
      parameterOf(membership, 'periodTicks') ?? parameterOf(membership, 'probeIntervalTicks');
    const slowest =
      Number(period ?? Infinity) * Number(parameterOf(membership, 'awarenessMax') ?? 1);
    const earliest = Math.max(since + 1, now - Math.min(2 * slowest, noticeTicksOf(this.scenario)));
    return nodes.flatMap((node) => {
      const { id: event = 0, time: from = 0 } = this.probes.get(node) ?? {};
      if (nodes.length < 2 || from >= earliest) return [];
      return {
        node,
        code: 'noProbes',
        text: 'sent no probe',
        gapTicks: 0,
        from,
        until: now,
        countsFrom: 0,
        event,
      };
    });
  }

  /** An activity that has passed its deadline is a problem even if it has ended since. */
  private problemOf(
    { node, code, text, gapTicks, from, until, countsFrom, event }: Activity,
    since: number,
    now: number,
  ): PendingProblem | undefined {
    const deadline =
      this.withinTicks === undefined
        ? Math.max(from, since) + this.limitOf(code)
        : Math.max(countsFrom, since) + this.withinTicks;
    // One message or timer is no repetition.
    const isLate = until > deadline && (until > from || !(code in PERIODIC));
    if (!isLate && until + gapTicks < now) return undefined;
    const period = [from, until].map((tick) => formatTime(tick, this.scenario.tickMicros));
    const description = `${nodeName(node)} ${text} from ${period.join(' to ')}`;
    return {
      code,
      description,
      event,
      decidedAt: isLate ? until : Math.max(deadline, until) + gapTicks + 1,
    };
  }

  /** Expiries and hints get shorter limits, or the end of the grace period would hide them. */
  private limitOf(code: string): number {
    const { scenario, health } = this;
    if (code === 'expiry') return health.recoveryTicks;
    const ticks = health.recoveryTicks + settleTicksOf(scenario) + mergeTicksOf(scenario);
    return (
      ticks + (code === 'hint' ? 0 : antiEntropyCycleTicks(scenario) + ringBackoffTicks(scenario))
    );
  }
}
