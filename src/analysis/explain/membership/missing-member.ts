/**
 * Explains why a live member is missing from an observer's final view. It traces the messages
 * between the two since the removal, or since a later restart of either node.
 */

import { toSimulationEvent, type LifecycleEvent, type MemberEvent } from '../../../history/event';
import { type NodeName, parseAddress } from '../../../node/base/address';
import type { EventView } from '../../../node/base/events';
import type { EventAnalysis, Explainer, DiagramMark, ExplainContext } from '../types';
import { faultMarksOf, summarizeFates, marksOf } from '../network/message-fates';
import { type TrackedMessage, MessageTracker } from '../trace/message-tracker';
import { lastLifecycleMark } from '../format/node-state';
import { formatStepName } from '../trace/fault-steps';
import type { DetectorTraits } from './detector-traits';
import { StaleRestart } from './stale-restart';
import { eventTimeOf, timeOf } from '../format/times';

export class MissingMemberExplainer implements Explainer {
  /**
   * The event in which the observer last removed the member; undefined if it has added the member
   * back since.
   */
  private removal: MemberEvent | undefined;
  /** The incarnation with which the member last started. */
  private incarnation = 0;
  /** Messages sent by the member, and messages from the observer to the member. */
  private readonly messages = new MessageTracker();
  private readonly restart: StaleRestart | undefined;
  private readonly observerAddress: number;
  private readonly memberAddress: number;

  /** @param event the member's removal, or a later restart of the member or the observer */
  constructor(
    private readonly event: MemberEvent | LifecycleEvent,
    private readonly observer: NodeName,
    private readonly member: NodeName,
    { mayRestartStale }: DetectorTraits,
  ) {
    if (mayRestartStale) this.restart = new StaleRestart(member);
    this.observerAddress = parseAddress(observer)!;
    this.memberAddress = parseAddress(member)!;
  }

  on(event: EventView, sendOrder: () => number): void {
    const { kind, id, node, a } = event;
    this.restart?.on(event);
    if (kind === 'sent') {
      const isRelevant =
        node === this.memberAddress || (node === this.observerAddress && a === this.memberAddress);
      if (isRelevant && id > this.event.id) this.messages.track(event, sendOrder());
    } else if (kind === 'delivered' || kind === 'lost' || kind === 'dropped') {
      this.messages.recordFate(event);
    } else if (kind === 'joined' || kind === 'removed' || kind === 'left') this.onMember(event);
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { observer, member, event } = this;
    const { prefix, since } = this.findReconnectTime(context);
    const all = [...this.messages.all.values()];
    const later = all.filter(({ sentAt }) => sentAt >= since);
    const between = (from: string, to: string) =>
      later.filter((message) => message.from === from && message.to === to);
    const heard = between(member, observer);
    const asked = between(observer, member);
    const end = timeOf(context.scenario.durationTicks, context);
    return {
      why: `When the run ended at ${end}, ${member} was missing from ${observer}'s view. ${prefix}${this.reason(heard, asked, context)}.`,
      parts: [
        { title: 'Incarnations:', lines: this.restart?.describe(since, context) ?? [] },
        {
          title: `Messages since ${timeOf(since, context)}:`,
          lines: [
            formatTraffic(`${member} to ${observer}`, heard, context),
            formatTraffic(`${observer} to ${member}`, asked, context),
            ...(heard.length > 0
              ? []
              : [
                  formatTraffic(
                    `${member} to any node`,
                    later.filter(({ from }) => from === member),
                    context,
                  ),
                ]),
            ...(event.kind === 'removed'
              ? [`Use --event ${event.id} to explain the removal.`]
              : []),
          ],
        },
      ],
      marks: [
        ...this.removalMarks(),
        ...marksOf([...heard, ...asked], { arrived: 1, failed: 2 }),
        ...faultMarksOf(heard, context),
        ...[member, observer].flatMap((node) => lastLifecycleMark(node, context)),
      ],
      nodes: [observer, member],
    };
  }

  private removalMarks(): DiagramMark[] {
    const { observer: node, member, removal } = this;
    if (removal === undefined) return [];
    return [{ time: removal.time, node, text: `-${member.slice(1)}`, weight: 4 }];
  }

  private onMember(event: EventView): void {
    const data = event.data as { readonly member: number; readonly incarnation: number };
    if (data.member !== this.memberAddress) return;
    if (event.node === this.memberAddress) this.incarnation = data.incarnation;
    else if (event.node === this.observerAddress) {
      this.removal =
        event.kind === 'joined' ? undefined : (toSimulationEvent(event) as MemberEvent);
    }
  }

  /**
   * Returns the first tick at which the observer and the member could have reconnected. Normally
   * this is the tick of the event being explained. If a partition separated them and healed later,
   * it is the tick of the heal, and `prefix` is a phrase that says so.
   */
  private findReconnectTime(context: ExplainContext): {
    readonly prefix: string;
    readonly since: number;
  } {
    const { event } = this;
    const { changes } = context;
    const step = this.cutAt(event.id, changes);
    const healed = step && changes.healOf(step);
    if (healed === undefined || healed.time < event.time) return { prefix: '', since: event.time };
    const prefix = `After the partition (${formatStepName(step!)}) healed at ${timeOf(healed.time, context)}, `;
    return { prefix, since: healed.time };
  }

  /**
   * Returns the injected fault, if any, that was blocking messages from the member to the observer
   * at the time of the given event.
   */
  private cutAt(event: number, changes: ExplainContext['changes']) {
    const link = { from: this.memberAddress, to: this.observerAddress };
    const cut = changes.findLinkRule('cut', link, event);
    return cut?.rule.cut === true ? cut.step : undefined;
  }

  private reason(
    heard: readonly TrackedMessage[],
    asked: readonly TrackedMessage[],
    context: ExplainContext,
  ): string {
    const { observer, member, removal, incarnation } = this;
    const cut = this.cutAt(Infinity, context.changes);
    if (cut !== undefined)
      return `${member} was still partitioned from ${observer} (${formatStepName(cut)})`;
    const isHeard = heard.some(({ fate }) => fate === 'arrived');
    const isAsked = asked.some(({ fate }) => fate === 'arrived');
    if (heard.length + asked.length === 0)
      return `${observer} and ${member} never tried to contact each other`;
    if (!isHeard) return `${observer} received no messages from ${member}`;
    if (removal === undefined) return `${observer} heard from ${member} but did not add it`;
    if (!isAsked) {
      return `${member} never learned of its removal, because it received no messages from ${observer}`;
    }
    const removed = `${observer} had removed at ${eventTimeOf(removal, context)}`;
    return incarnation > removal.incarnation
      ? `${member}, which ${removed}, was not readmitted despite its higher incarnation`
      : `${member} was still using incarnation ${incarnation}, which ${removed}. A removed member can rejoin only with a higher incarnation`;
  }
}

function formatTraffic(
  what: string,
  messages: readonly TrackedMessage[],
  context: ExplainContext,
): string {
  const { length } = messages;
  if (length === 0) return `${what}: none sent.`;
  return `${what}: ${length} sent, ${summarizeFates(messages, context)}.`;
}
