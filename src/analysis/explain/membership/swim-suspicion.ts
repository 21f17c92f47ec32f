/**
 * Explains why a SWIM-style failure detector suspected or removed a member: which probe failed, how
 * the suspicion reached the observer, and why no refutation arrived in time.
 */

import type { MemberEvent, SuspicionEvent } from '../../../history/event';
import { type NodeName, parseAddress } from '../../../host/base/address';
import type { EventView } from '../../../host/base/events';
import { LivenessTracker } from './heartbeat-timeout';
import type { EventAnalysis, Explainer, Section, ExplainContext } from '../types';
import { marksOf } from '../network/message-fates';
import type { DetectorTraits } from './detector-traits';
import { type SuspicionRecord, SuspicionTracker } from './suspicion-tracker';
import { durationOf } from '../times';
import { describeEventWithTime } from '../format/describe-event';
import type { DiagramMark } from '../diagram/model';

export class SwimSuspicionExplainer implements Explainer {
  private readonly suspicions: SuspicionTracker;
  /**
   * Tracks the messages sent since the observer began suspecting the member; undefined while the
   * observer has no such suspicion.
   */
  private liveness: LivenessTracker | undefined;
  /** The sender of the message that triggered the event; undefined if a timer triggered it. */
  private informant: NodeName | undefined;

  constructor(
    private readonly event: SuspicionEvent | MemberEvent,
    private readonly traits: DetectorTraits,
  ) {
    const { node, member } = event;
    this.suspicions = new SuspicionTracker(parseAddress(node)!, parseAddress(member)!);
  }

  on(event: EventView, sendOrder: () => number): void {
    const { suspicions } = this;
    const isTarget = event.id === this.event.id;
    if (isTarget) this.informant = suspicions.informant;
    if (isTarget && this.event.kind === 'removed') return;
    const before = suspicions.own;
    suspicions.on(event, sendOrder);
    const { own } = suspicions;
    if (own === before) this.liveness?.on(event, sendOrder);
    else {
      const { node, member } = this.event;
      this.liveness = own && new LivenessTracker(node, member, own.event.time, this.traits);
    }
  }

  analyze(context: ExplainContext): EventAnalysis {
    const analysis =
      this.event.kind === 'removed' ? this.explainRemoval(context) : this.explainSuspicion(context);
    const { own, first } = this.suspicions;
    const queueing = (own?.probe ?? first?.probe)?.describeQueueing(context) ?? [];
    return { ...analysis, why: [analysis.why, ...queueing].join(' ') };
  }

  private explainSuspicion(context: ExplainContext): EventAnalysis {
    const { informant, suspicions } = this;
    const { member } = this.event;
    const own = informant === undefined;
    return {
      why: own
        ? `${member} did not answer its probe in time.`
        : `It learned of the suspicion from ${informant}.`,
      parts: probeSections(own ? suspicions.own : suspicions.first, own, member, context),
      ...drawProbe(own ? suspicions.own : suspicions.first),
    };
  }

  private explainRemoval(context: ExplainContext): EventAnalysis {
    const { suspicions, event, liveness, informant } = this;
    const { own, first } = suspicions;
    const suspicion = own?.probe === undefined ? first : own;
    const livenessReport = liveness?.report(context) ?? { parts: [], marks: [], nodes: [] };
    const drawing = drawProbe(suspicion);
    const lines = [
      ...this.describeSuspicion(own, context),
      ...this.describeRefutations(own, context),
      ...livenessReport.parts.flatMap((part) => part.lines),
    ];
    const ticks = event.time - (own?.event.time ?? event.time);
    const refutation = liveness?.signs.hasRefutation === true ? 'A' : 'No';
    const timedOut = `${refutation} refutation reached ${event.node} during the ${durationOf(ticks, context)} that it suspected ${event.member}.`;
    return {
      why: informant === undefined ? timedOut : `It learned of the removal from ${informant}.`,
      parts: [
        { title: 'Failure detection', lines },
        ...probeSections(suspicion, suspicion === own, event.member, context),
      ],
      marks: [...drawing.marks, ...livenessReport.marks.filter(({ weight }) => weight > 1)],
      nodes: [...drawing.nodes, ...livenessReport.nodes],
    };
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
  return [{ title, lines: [...found, ...probe.lines(member, context)] }];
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
