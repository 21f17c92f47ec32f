/** Explains why an observer detected a failure late, or had not detected it when the run ended. */

import { type LifecycleEvent, messageTypeOf, type SimulationEvent } from '../../../history/event';
import type { EventView } from '../../../host/base/events';
import { parseAddress } from '../../../host/base/address';
import { protocolOf } from '../../../membership/protocols';
import { LivenessTracker } from './heartbeat-timeout';
import { probeSections } from './swim-suspicion';
import type { EventAnalysis, Explainer, ExplainContext } from '../types';
import type { DetectorTraits } from './detector-traits';
import { SuspicionTracker } from './suspicion-tracker';
import { durationOf, timeOf } from '../times';
import { describeEventWithTime } from '../format/describe-event';
import { describeDelay, marksOf } from '../network/message-fates';
import { MessageTracker, type TrackedMessage } from '../trace/message-tracker';
import { pluralize } from '../../../common/pluralize';

export class UndetectedFailureExplainer implements Explainer {
  private readonly liveness: LivenessTracker;
  /** Tracks suspicions of the failed node; undefined unless the protocol is SWIM-style. */
  private readonly suspicions: SuspicionTracker | undefined;
  /** The failed node's membership messages that had not arrived when it failed. */
  private readonly stragglers = new MessageTracker();
  private readonly member: number;

  /**
   * @param event the event in which the member went down
   * @param detection the event in which the observer finally suspected or removed the member
   */
  constructor(
    private readonly event: LifecycleEvent,
    private readonly observer: string,
    private readonly traits: DetectorTraits,
    private readonly detection?: SimulationEvent,
  ) {
    this.member = parseAddress(event.node)!;
    this.liveness = new LivenessTracker(observer, event.node, event.time, traits);
    if (traits.usesRefutation)
      this.suspicions = new SuspicionTracker(parseAddress(observer)!, this.member);
  }

  on(event: EventView, sendOrder: () => number): void {
    const { kind, id, node, cause } = event;
    this.liveness.on(event, sendOrder);
    this.suspicions?.on(event, sendOrder);
    if (kind === 'sent' && node === this.member && id < this.event.id) {
      if (this.traits.carriers.includes(messageTypeOf(event)))
        this.stragglers.track(event, sendOrder());
    } else if (kind === 'delivered' || kind === 'lost' || kind === 'dropped') {
      if (id < this.event.id) this.stragglers.all.delete(cause);
      else this.stragglers.recordFate(event);
    }
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { observer, event, liveness, detection } = this;
    const report = liveness.report(context);
    const first = this.suspicions?.firstAccuser;
    const late = this.lateArrivals(context);
    return {
      why: [this.describeOutcome(context), ...this.describeLateArrivals(late, context)].join(' '),
      parts: [
        ...report.parts,
        ...probeSections(first, first?.event.node === observer, event.node, context),
      ],
      marks: [...marksOf(late, { arrived: 3, failed: 3 }), ...report.marks],
      nodes: report.nodes,
      events: [...liveness.statusChanges, ...(detection ? [detection] : [])].map(({ id }) => id),
    };
  }

  private describeOutcome(context: ExplainContext): string {
    const { observer, event, detection } = this;
    const { membership, nodes } = context.scenario.cluster;
    const now = detection?.time ?? context.trace.now;
    if (detection !== undefined)
      return `${describeEventWithTime(detection, context)}, ${durationOf(now - event.time, context)} later.`;
    const isEnd = context.trace.lifecycles.of(this.member).at(-1)?.id === event.id;
    const end = isEnd ? context.scenario.durationTicks : now;
    const moment = `${isEnd ? 'When the run ended' : 'When it restarted'} at ${timeOf(end, context)}`;
    const limitTicks = protocolOf(membership).noticeTicks(membership, nodes);
    const elapsed = `${durationOf(end - event.time, context)} had passed`;
    const limit = `the protocol's declared limit of ${durationOf(limitTicks, context)}`;
    const noticed = this.liveness.statusChanges.findLast(
      ({ id, kind }, i, all) => id > event.id || (kind === 'suspected' && i === all.length - 1),
    );
    return [
      `${moment}, ${event.node} was still in ${observer}'s view.`,
      `${elapsed}, which ${end - event.time > limitTicks ? 'exceeds' : 'is within'} ${limit}.`,
      noticed === undefined
        ? `${observer} had not suspected ${event.node} since the failure.`
        : `${describeEventWithTime(noticed, context)}.`,
    ].join(' ');
  }

  /** Returns the delayed messages of the failed node that arrived after the failure, in order. */
  private lateArrivals(context: ExplainContext): TrackedMessage[] {
    return [...this.stragglers.all.values()]
      .filter(({ fate, to }) => {
        return fate === 'arrived' && (to === this.observer || !this.traits.usesDirectHeartbeats);
      })
      .filter((message) => describeDelay(message, context) !== '')
      .sort((a, b) => a.fateId - b.fateId);
  }

  private describeLateArrivals(late: readonly TrackedMessage[], context: ExplainContext): string[] {
    const last = late.at(-1);
    if (last === undefined) return [];
    const noun = this.traits.usesDirectHeartbeats ? 'heartbeat' : 'message';
    const { from, to, sentAt, fateAt } = last;
    return [
      `${pluralize(late.length, noun)} that ${from} had sent earlier arrived after it went down.`,
      `The last was sent at ${timeOf(sentAt, context)} and reached ${to} at ${timeOf(fateAt, context)} (${describeDelay(last, context)}).`,
    ];
  }
}
