/**
 * Explains why a heartbeat-based failure detector suspected or removed a member. With gossip, any
 * node could have relayed the member's heartbeat, so the report covers gossip from all senders.
 */

import {
  toSimulationEvent,
  type MemberEvent,
  type SimulationEvent,
  type SuspicionEvent,
  messageTypeOf,
} from '../../history/event';
import { type NodeName, parseAddress } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import type { EventAnalysis, Explainer, ExplainContext } from '../model/types';
import { faultMarksOf, summarizeFates, marksOf } from '../network/message-fates';
import { type TrackedMessage, MessageTracker } from '../trace/message-tracker';
import type { DetectorTraits } from './detector-traits';
import { describeExclusion, Exclusions } from './exclusions';
import { LearnedTimeout } from './learned-timeout';
import { describeDrift, describeOutage, describeSetbacks, notableSetbacks } from './setbacks';
import { SignsOfLife } from './signs-of-life';
import { StaleRestart } from './stale-restart';
import { lastLifecycleMark, describeNodeState } from '../evidence/node-state';
import { timeOf } from '../format/times';
import { describeEventWithTime } from '../format/describe-event';
import type { DiagramMark } from '../diagram/model';
import { markOf } from '../diagram/marks';

/** Events in which the observer changes a member's status. */
const STATUS_KINDS = ['suspected', 'aliveAgain', 'joined', 'returned'] as const;
/**
 * Events in which the observer adds the member to its view. With direct heartbeats, these count as
 * hearing from the member.
 */
const JOIN_KINDS = ['joined', 'returned'];
const STATUS_CHANGES_MAX = 3;
const EXCLUSIONS_MAX = 2;

/** Tracks the messages that could have shown an observer that a member was alive. */
export class LivenessTracker {
  /** The latest events in which the observer changed the member's status, oldest first. */
  readonly statusChanges: SimulationEvent[] = [];
  /** The tick since which the observer has had no evidence that the member is alive. */
  since: number;
  readonly signs: SignsOfLife;
  private readonly timeout: LearnedTimeout | undefined;
  private messages = new MessageTracker();
  private readonly observerAddress: number;
  private readonly memberAddress: number;

  /**
   * @param from the tick at which to start tracking; with direct heartbeats, each heartbeat that
   * arrives restarts the tracking
   */
  constructor(
    readonly observer: NodeName,
    readonly member: NodeName,
    from: number,
    private readonly traits: DetectorTraits,
  ) {
    this.since = from;
    this.observerAddress = parseAddress(observer)!;
    this.memberAddress = parseAddress(member)!;
    this.signs = new SignsOfLife(this.observerAddress, this.memberAddress);
    const { accrual } = traits;
    this.timeout = accrual && new LearnedTimeout(this.observerAddress, this.memberAddress, accrual);
  }

  on(event: EventView): void {
    const { kind, time, node } = event;
    const mayHaveNews = kind !== 'sent' || this.traits.carriers.includes(messageTypeOf(event));
    if (this.traits.hasKnownGossip && mayHaveNews) this.signs.on(event);
    this.timeout?.on(event);
    if (time < this.since) return;
    if (kind === 'sent') {
      if (this.isCarrier(event)) this.messages.track(event);
    } else if (kind === 'delivered' || kind === 'lost' || kind === 'dropped') {
      this.messages.recordFate(event);
      // A delayed heartbeat counts too, although it was sent before the tracking began.
      if (kind !== 'delivered') return;
      const isDirect = node === this.observerAddress && event.from === this.memberAddress;
      const { usesDirectHeartbeats, carriers } = this.traits;
      const isBeat = usesDirectHeartbeats && isDirect && carriers.includes(messageTypeOf(event));
      if (isBeat) this.beginAt(time);
    } else if (node === this.observerAddress && hasKind(event, STATUS_KINDS))
      this.onStatusChange(event);
  }

  /**
   * Describes what held up the messages with news about the member.
   * @param node the node that lacked the news
   */
  describeWithheld(
    start: string,
    node: string,
    isAlive: boolean,
    context: ExplainContext,
  ): string[] {
    const { usesDirectHeartbeats, longTicks } = this.traits;
    const messages = this.signs
      .withheldFrom(parseAddress(node)!, isAlive)
      .filter(({ to }) => to === node || !usesDirectHeartbeats);
    return describeSetbacks(start, notableSetbacks(messages, context, longTicks), context);
  }

  describeTimeouts(context: ExplainContext): string[] {
    return [this.traits.limits, ...(this.timeout?.describe(context) ?? [])].filter(Boolean);
  }

  /**
   * Reports what happened to the tracked messages.
   * @param why the sentences that the headline has, and that the report therefore omits
   */
  report(context: ExplainContext, why: readonly string[]): Omit<EventAnalysis, 'why'> {
    const { since, observer, member } = this;
    const all = [...this.messages.all.values()];
    const toObserver = all.filter(({ to }) => to === observer);
    const toMember = all.filter(({ to }) => to === member);
    const direct = toObserver.filter(({ from }) => from === member);
    const span = `since ${timeOf(since, context)}`;
    const summarize = (some: readonly TrackedMessage[], what: string) =>
      formatMessageCount(some.length, what, summarizeFates(some, context));
    const { usesDirectHeartbeats, usesRefutation } = this.traits;
    const statusChanges = this.statusChanges.map(
      (event) => `${describeEventWithTime(event, context)}.`,
    );
    const lines = [
      // The list of disruptions covers a node that was not up all the time.
      ...[member, observer]
        .filter(
          (node) => describeOutage(node, since, { ...context, innocent: undefined }).length === 0,
        )
        .map((node) => describeNodeState(node, context, since)),
      ...(usesRefutation ? [`${summarize(toMember, `to ${member} ${span}`)}.`] : []),
      usesDirectHeartbeats
        ? `${summarize(direct, `directly from ${member} to ${observer} ${span}`)}.`
        : `${summarize(toObserver, `to ${observer} ${span}`)}.`,
      ...statusChanges,
      ...this.describeTimeouts(context),
      ...(this.messages.leftOut > 0
        ? [`${this.messages.leftOut} further messages were not tracked.`]
        : []),
    ].filter((line) => !why.includes(line));
    return {
      parts: [{ title: 'Failure detection', lines }],
      marks: [
        ...this.statusChanges.flatMap((change) => markOf(change, 3)),
        ...marksOfLiveness(all, direct, context),
        ...[member, observer].flatMap((node) => lastLifecycleMark(node, context)),
      ],
      nodes: [observer, member, ...sendersOf(toObserver)],
    };
  }

  private isCarrier(event: EventView<'sent'>): boolean {
    const { to, node } = event;
    const { observerAddress, memberAddress } = this;
    const { carriers, usesDirectHeartbeats, usesRefutation } = this.traits;
    if (!carriers.includes(messageTypeOf(event))) return false;
    if (usesDirectHeartbeats) return to === observerAddress && node === memberAddress;
    return (
      to === observerAddress || node === memberAddress || (usesRefutation && to === memberAddress)
    );
  }

  /** Restarts tracking at `time` and discards the messages tracked so far. */
  beginAt(time: number): void {
    this.since = time;
    this.messages = new MessageTracker();
  }

  private onStatusChange(event: EventView<(typeof STATUS_KINDS)[number]>): void {
    const { member } = event.data;
    if (member !== this.memberAddress) return;
    if (this.traits.usesDirectHeartbeats && JOIN_KINDS.includes(event.kind))
      this.beginAt(event.time);
    this.statusChanges.push(toSimulationEvent(event));
    if (this.statusChanges.length > STATUS_CHANGES_MAX) this.statusChanges.shift();
  }
}

export class HeartbeatTimeoutExplainer implements Explainer {
  private readonly liveness: LivenessTracker;
  /** Either node may be the cause, because peers stop gossiping to a node that they ignore. */
  private readonly restarts: readonly StaleRestart[];
  private readonly exclusions: Exclusions;

  /** @param since the earliest tick at which the observer may have last heard from the member */
  constructor(
    private readonly event: SuspicionEvent | MemberEvent,
    since: number,
    private readonly traits: DetectorTraits,
  ) {
    this.liveness = new LivenessTracker(event.node, event.member, since, traits);
    this.exclusions = new Exclusions(event.node);
    const nodes = traits.mayRestartStale ? [event.member, event.node] : [];
    this.restarts = nodes.map((node) => new StaleRestart(node));
  }

  on(event: EventView): void {
    if (event.id !== this.event.id) this.liveness.on(event);
    this.exclusions.on(event);
    for (const restart of this.restarts) restart.on(event);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { liveness } = this;
    const { since, signs } = liveness;
    const { node, member } = this.event;
    // Gossip counts its timeout from the round that follows a heartbeat's arrival.
    const silentSince = this.traits.usesDirectHeartbeats ? since : (signs.newest?.fateAt ?? since);
    const restarts = this.restarts.flatMap((restart) => restart.describe(since, context));
    // A removal during the silence is more likely its effect than its cause.
    const exclusions = [...this.exclusions.byNode.values()]
      .filter(({ kind, time }) => kind === 'left' || time <= silentSince)
      .slice(0, EXCLUSIONS_MAX)
      .map((event) => describeExclusion(event, context));
    const withheld = liveness.describeWithheld('Newer ones did not reach it:', node, true, context);
    const causes = [
      ...describeOutage(member, silentSince, context),
      ...withheld,
      // A message may not show the pause, if none was sent or the observer has just received it.
      ...(withheld.length > 0 ? [] : describeOutage(node, silentSince, context)),
      ...exclusions,
      ...restarts,
      ...describeDrift([node, member], silentSince, context),
    ];
    const why = [
      `${node} had seen no new heartbeat from ${member} since ${timeOf(silentSince, context)}.`,
      ...causes,
      ...liveness.describeTimeouts(context),
    ];
    return { why: why.join(' '), ...liveness.report(context, why) };
  }
}

/**
 * Returns diagram entries for the tracked messages. Undelivered messages from the member to the
 * observer get the highest priority.
 */
function marksOfLiveness(
  all: readonly TrackedMessage[],
  direct: readonly TrackedMessage[],
  context: ExplainContext,
): DiagramMark[] {
  const others = all.filter((message) => !direct.includes(message));
  return [
    ...marksOf(others, { arrived: 1, failed: 2 }),
    ...marksOf(direct, { arrived: 2, failed: 3 }),
    ...faultMarksOf(direct, context).filter(({ sign }) => sign === 'cut'),
  ];
}

function formatMessageCount(count: number, what: string, fates: string): string {
  if (count === 0) return `No messages were sent ${what}`;
  return `${count} message${count === 1 ? ' was' : 's were'} sent ${what}: ${fates}`;
}

/** Returns the senders of these messages, most frequent first. */
function sendersOf(messages: readonly TrackedMessage[]): string[] {
  const counts = new Map<string, number>();
  for (const { from } of messages) counts.set(from, (counts.get(from) ?? 0) + 1);
  return [...counts].sort(([, a], [, b]) => b - a).map(([from]) => from);
}
