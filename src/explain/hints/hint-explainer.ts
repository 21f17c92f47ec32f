/**
 * Explains a hinted handoff: which write the hint carries, the attempts to deliver it, and what
 * finally happened to it.
 */

import { type HintedEvent, type HintEndedEvent, messageTypeOf } from '../../history/event';
import { parseAddress } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { EventAnalysis, Explainer, ExplainContext } from '../model/types';
import { faultMarksOf, summarizeFates, marksOf } from '../network/message-fates';
import { describeHintEnd } from './describe-hints';
import type { TrackedHint } from './hint-tracker';
import { MessageTracker } from '../trace/message-tracker';
import { describeNodeState } from '../evidence/node-state';
import { durationOf, eventTimeOf, timeOf } from '../format/times';
import { describeOperation } from '../format/describe-event';
import { quoteValue } from '../../common/quote-value';
import type { OperationResultEvent } from '../../analysis/state/write-versions';

export class HintExplainer implements Explainer {
  private readonly copies = new MessageTracker();
  private readonly holder: number;
  private readonly replica: number;

  /** @param write the write that the hint carries, if known */
  constructor(
    private readonly event: HintedEvent | HintEndedEvent,
    private readonly hint: TrackedHint,
    private readonly write: OperationResultEvent | undefined,
  ) {
    this.holder = parseAddress(hint.node)!;
    this.replica = parseAddress(hint.home)!;
  }

  on(event: EventView): void {
    const { kind, id, node } = event;
    if (kind !== 'sent') {
      if (kind === 'delivered' || kind === 'lost' || kind === 'dropped')
        this.copies.recordFate(event);
    } else if (id > this.hint.id && node === this.holder && event.to === this.replica) {
      if (messageTypeOf(event) === 'copy') this.copies.track(event);
    }
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { hint, event } = this;
    const { node, home, time } = hint;
    const all = [...this.copies.all.values()];
    const isOver = event.kind !== 'hinted';
    const since = isOver ? [`${node} stored the hint at ${eventTimeOf(hint, context)}.`] : [];
    return {
      why: this.reason(context),
      parts: [
        {
          isPicture: true,
          title: 'Hinted handoff',
          lines: [
            ...this.describeWrite(),
            ...since,
            ...(isOver
              ? [this.describeDeliveryAttempts(context)]
              : [`${node} ${describeHintEnd(hint, context)}.`]),
          ],
        },
      ],
      marks: [
        ...(isOver ? [{ time, node, sign: 'hint', peer: home, weight: 4 } as const] : []),
        ...marksOf(all, { arrived: 2, failed: 2 }),
        ...faultMarksOf(all, context),
      ],
      nodes: [node, home],
    };
  }

  private reason({ scenario }: ExplainContext): string {
    const { home, time, version } = this.hint;
    const { graceTicks = Infinity } = scenario.cluster.store ?? {};
    if (this.event.kind === 'hintDelivered') return `${home} acknowledged the write.`;
    if (this.event.kind !== 'hintExpired') return '';
    if (version.timestamp + graceTicks > this.event.time)
      return `Either ${home} had left the ring or may have purged the key, or the grace period had ended by ${this.hint.node}'s clock.`;
    return `Hints expire with the tombstone grace period, ${durationOf(graceTicks, scenario)} after the write, and ${home} had not acknowledged this one since it was stored at ${timeOf(time, scenario)}.`;
  }

  private describeWrite(): string[] {
    const { write } = this;
    if (write === undefined) return [];
    const value = write.operation === 'delete' ? '' : ` with value ${quoteValue(write.value)}`;
    const owner = write.client === 0 ? 'the' : `client ${write.client}'s`;
    return [`The hint carries ${owner} ${describeOperation(write)}${value}.`];
  }

  private describeDeliveryAttempts(context: ExplainContext): string {
    const { node, home, time } = this.hint;
    const all = [...this.copies.all.values()];
    if (all.length === 0) {
      const rule = 'hints are sent only to nodes that are believed to be up';
      return `${node} never tried to deliver it: ${rule}. ${describeNodeState(home, context, time, this.event.id)}`;
    }
    const copies = all.length === 1 ? 'a copy' : `${all.length} copies`;
    return `${node} then sent ${copies} to ${home}: ${summarizeFates(all, context)}.`;
  }
}
