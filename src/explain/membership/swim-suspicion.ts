/**
 * Explains why a SWIM-style failure detector suspected or removed a member: which probe failed, how
 * the suspicion reached the observer, and why no refutation arrived in time.
 */

import type { MemberEvent, SuspicionEvent } from '../../history/event';
import { type NodeName, parseAddress } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { LivenessTracker } from './heartbeat-timeout';
import type { EventAnalysis, Explainer, Section, ExplainContext } from '../model/types';
import { marksOf } from '../network/message-fates';
import type { DetectorTraits } from './detector-traits';
import { describeDrift } from './setbacks';
import { type SuspicionRecord, SuspicionTracker } from './suspicion-tracker';
import { durationOf } from '../format/times';
import { describeEventWithTime } from '../format/describe-event';
import type { DiagramMark } from '../diagram/model';

export class SwimSuspicionExplainer implements Explainer {
  private readonly suspicions: SuspicionTracker;
  /** Reports on the messages since the observer began suspecting the member. */
  private readonly liveness: LivenessTracker;
  /** The sender of the message that triggered the event; undefined if a timer triggered it. */
  private informant: NodeName | undefined;

  constructor(
    private readonly event: SuspicionEvent | MemberEvent,
    traits: DetectorTraits,
  ) {
    const { node, member } = event;
    this.suspicions = new SuspicionTracker(parseAddress(node)!, parseAddress(member)!);
    this.liveness = new LivenessTracker(node, member, Infinity, traits);
  }

  on(event: EventView): void {
    const { suspicions } = this;
    const isTarget = event.id === this.event.id;
    if (isTarget) this.informant = suspicions.informant;
    if (isTarget && this.event.kind === 'removed') return;
    const before = suspicions.own;
    suspicions.on(event);
    const { own } = suspicions;
    if (own === before) this.liveness.on(event);
    else this.liveness.beginAt(own?.event.time ?? Infinity);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { suspicions, event, informant, liveness } = this;
    const { node, member } = event;
    const { own } = suspicions;
    const origin = own?.probe === undefined ? (suspicions.first ?? suspicions.firstAccuser) : own;
    const began = origin?.probe?.all[0]?.sentAt ?? event.time;
    const causes = [
      ...(origin?.probe?.describeFailure(origin.event, context) ?? []),
      ...describeDrift([origin?.event.node ?? node], began, context),
    ];
    const parts = probeSections(origin, origin === own, member, context);
    const drawing = drawProbe(origin);
    const isRemoval = event.kind === 'removed';
    const learned = `It learned of the ${isRemoval ? 'removal' : 'suspicion'} from ${informant!}.`;
    if (!isRemoval) {
      const what = informant ? learned : `${member} did not answer its probe in time.`;
      return { why: [what, ...causes].join(' '), parts, ...drawing };
    }
    const ticks = durationOf(event.time - (own?.event.time ?? event.time), context);
    const timedOut = `No refutation reached ${node} during the ${ticks} that it suspected ${member}.`;
    const why = [informant ? learned : timedOut, ...causes, ...this.describeSilence(context)];
    const report = own ? liveness.report(context, why) : { parts: [], marks: [], nodes: [] };
    const lines = [
      ...this.describeSuspicion(own, context),
      ...this.describeRefutations(own, context),
      ...report.parts.flatMap((part) => part.lines),
    ];
    return {
      why: why.join(' '),
      parts: [{ title: 'Failure detection', lines }, ...parts],
      marks: [...drawing.marks, ...report.marks.filter(({ weight }) => weight > 1)],
      nodes: [...drawing.nodes, ...report.nodes],
    };
  }

  /** Says why the member's refutation did not spread, or why it made none. */
  private describeSilence(context: ExplainContext): string[] {
    const { liveness, event } = this;
    const { node, member } = event;
    if (!liveness.signs.isRefuted)
      return liveness.describeWithheld(
        `${member} did not learn of the suspicion:`,
        member,
        false,
        context,
      );
    const withheld = liveness.describeWithheld(`${member} refuted it, but`, node, true, context);
    return withheld.length > 0
      ? withheld
      : [`${member} refuted it, but gossip had not brought that to ${node}.`];
  }

  private describeSuspicion(own: SuspicionRecord | undefined, context: ExplainContext): string[] {
    if (own === undefined)
      return [`${this.event.node} did not suspect ${this.event.member} at that time.`];
    const how =
      own.informant === undefined
        ? 'after its own probe failed'
        : `based on gossip from ${own.informant}`;
    return [`${describeEventWithTime(own.event, context)}, ${how}.`];
  }

  private describeRefutations(own: SuspicionRecord | undefined, context: ExplainContext): string[] {
    const { refutations } = this.suspicions;
    if (refutations.length > 0) {
      return refutations.map((event) => `${describeEventWithTime(event, context)}.`);
    }
    return own === undefined
      ? []
      : [`No node cleared its suspicion of ${this.event.member} after that.`];
  }
}

/** Builds the section about the failed probe that started a suspicion. */
export function probeSections(
  suspicion: SuspicionRecord | undefined,
  isOwn: boolean,
  member: string,
  context: ExplainContext,
): Section[] {
  if (suspicion?.probe === undefined) return [];
  const { event, probe } = suspicion;
  const found = isOwn
    ? []
    : [
        `${describeEventWithTime(event, context)}, after its own probe failed. This is the oldest unrefuted suspicion.`,
      ];
  const title = isOwn ? 'Failed probe' : 'Origin of the suspicion';
  return [{ isPicture: true, title, lines: [...found, ...probe.lines(member, context)] }];
}

/** Returns the diagram entries and the nodes of the failed probe. */
function drawProbe(suspicion: SuspicionRecord | undefined): Pick<EventAnalysis, 'marks' | 'nodes'> {
  if (suspicion?.probe === undefined) return { marks: [], nodes: [] };
  const { event, probe } = suspicion;
  const { time, node, member } = event;
  const suspected: DiagramMark = { time, node, sign: 'suspected', peer: member, weight: 3 };
  const messages = probe.all;
  return {
    marks: [suspected, ...marksOf(messages, { arrived: 2, failed: 3 })],
    nodes: [node, member, ...messages.map(({ to }) => to)],
  };
}
