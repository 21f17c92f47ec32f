/** Explains why an observer detected a failure late, or had not detected it when the run ended. */

import type { TimeLimit } from '../../analysis/checks/membership/detection-time';
import { type LifecycleEvent, messageTypeOf, type SimulationEvent } from '../../history/event';
import type { EventView } from '../../host/base/events';
import { type NodeName, parseAddress } from '../../host/base/address';
import { protocolOf } from '../../membership/protocols';
import { LivenessTracker } from './heartbeat-timeout';
import { probeSections } from './swim-suspicion';
import type { EventAnalysis, Explainer, ExplainContext } from '../model/types';
import type { DetectorTraits } from './detector-traits';
import { SuspicionTracker } from './suspicion-tracker';
import { durationOf, timeOf } from '../format/times';
import { describeEventWithTime } from '../format/describe-event';
import { marksOf } from '../network/message-fates';
import { MessageTracker } from '../trace/message-tracker';
import {
  describeDrift,
  describeOutage,
  describeSetbacks,
  notableSetbacks,
  type Setback,
} from './setbacks';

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
   * @param limit the limit that was missed, if the check has its own
   */
  constructor(
    private readonly event: LifecycleEvent,
    private readonly observer: NodeName,
    private readonly traits: DetectorTraits,
    private readonly detection?: SimulationEvent,
    private readonly limit?: TimeLimit,
  ) {
    this.member = parseAddress(event.node)!;
    this.liveness = new LivenessTracker(observer, event.node, event.time, traits);
    if (traits.usesRefutation)
      this.suspicions = new SuspicionTracker(parseAddress(observer)!, this.member);
  }

  on(event: EventView): void {
    const { kind, id, node, cause } = event;
    this.liveness.on(event);
    this.suspicions?.on(event);
    if (kind === 'sent' && node === this.member && id < this.event.id) {
      if (this.traits.carriers.includes(messageTypeOf(event))) this.stragglers.track(event);
    } else if (kind === 'delivered' || kind === 'lost' || kind === 'dropped') {
      if (id < this.event.id) this.stragglers.all.delete(cause);
      else this.stragglers.recordFate(event);
    }
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { observer, event, liveness, detection } = this;
    const first = this.suspicions?.firstAccuser;
    const late = this.lateArrivals(context);
    const withheld = liveness.describeWithheld(
      'News of the failure was held up:',
      observer,
      false,
      context,
    );
    const causes = [
      ...describeSetbacks(`${event.node} still seemed alive, because`, late, context),
      ...withheld,
      ...(withheld.length + late.length > 0 ? [] : describeOutage(observer, event.time, context)),
      ...describeDrift([observer], event.time, context),
    ];
    const why = [
      ...this.describeOutcome(context),
      ...(first && detection && first.event.id !== detection.id
        ? [
            `The first probe of ${event.node} failed after ${durationOf(Math.max(0, first.event.time - event.time), context)}.`,
          ]
        : []),
      ...(causes.length > 0 ? causes : liveness.describeTimeouts(context)),
    ];
    const report = liveness.report(context, why);
    return {
      why: why.join(' '),
      parts: [
        ...report.parts,
        ...probeSections(first, first?.event.node === observer, event.node, context),
      ],
      marks: [
        ...marksOf(
          late.map(({ message }) => message),
          { arrived: 3, failed: 3 },
        ),
        ...report.marks,
      ],
      nodes: report.nodes,
      events: [...liveness.statusChanges, ...(detection ? [detection] : [])].map(({ id }) => id),
    };
  }

  private describeOutcome(context: ExplainContext): string[] {
    const { observer, event, detection, limit } = this;
    const { membership, nodes } = context.scenario.cluster;
    const now = detection?.time ?? context.trace.now;
    if (detection !== undefined)
      return [
        `${describeEventWithTime(detection, context)}, ${durationOf(now - event.time, context)} later.`,
      ];
    const isDown = context.trace.lifecycles.of(this.member).at(-1)?.id === event.id;
    const isEnd = isDown && context.trace.nodes.isUp(parseAddress(observer)!);
    const end = isEnd ? context.scenario.durationTicks : now;
    const moment = `${isEnd ? 'When the run ended at' : isDown ? 'At' : 'When it restarted at'} ${timeOf(end, context)}`;
    const limitTicks = protocolOf(membership).noticeTicks(
      membership,
      nodes,
      context.scenario.tickMicros,
    );
    const elapsed = `${durationOf(end - event.time, context)} had passed`;
    const declared = `the protocol's declared limit of ${durationOf(limitTicks, context)}`;
    const noticed = this.liveness.statusChanges.findLast(
      ({ id, kind }, i, all) => id > event.id || (kind === 'suspected' && i === all.length - 1),
    );
    return [
      `${moment}, ${event.node} was still in ${observer}'s view.`,
      limit === undefined
        ? `${elapsed}, which ${end - event.time > limitTicks ? 'exceeds' : 'is within'} ${declared}.`
        : `${elapsed}, and the check allows ${durationOf(limit.atMost, context)} for ${limit.what}.`,
      noticed === undefined
        ? `${observer} had not suspected ${event.node} since the failure.`
        : `${describeEventWithTime(noticed, context)}.`,
      ...(noticed?.kind === 'suspected' && end - noticed.time > limitTicks
        ? ['That suspicion never ended, neither in a removal nor in a refutation.']
        : []),
    ];
  }

  /** Returns the delays of the signs of life that arrived after the failure. */
  private lateArrivals(context: ExplainContext): Setback[] {
    const { observer, event, traits } = this;
    const { newest } = this.liveness.signs;
    const isRelayed = newest !== undefined && newest.id > event.id && !traits.usesRefutation;
    const messages = [...this.stragglers.all.values(), ...(isRelayed ? [newest] : [])].filter(
      ({ fate, to }) => fate === 'arrived' && (to === observer || !traits.usesDirectHeartbeats),
    );
    return notableSetbacks(messages, context, traits.longTicks);
  }
}
