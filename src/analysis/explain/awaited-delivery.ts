/** Explains a hint: which write it carries, the attempts to deliver it and how it ended. */

import { type HintedEvent, type HintEndedEvent, typeOf } from '../../history/event';
import { parseAddress } from '../../node/address';
import type { EventView } from '../../node/events';
import type { Awaited, Explainer, Context } from './explained';
import { blameOf, fatesInWords, marksOf } from './fates';
import { endInWords, hintSign } from './hint-words';
import type { KeptHint } from './kept-hints';
import { FollowedMessages } from './messages';
import { stateInWords } from './node-state';
import { durationOf, eventTimeOf, timeOf } from './times';
import { operationOf, quoted } from './words';
import type { Told } from './write-versions';

export class AwaitedDelivery implements Explainer {
  private readonly copies = new FollowedMessages();
  private readonly keeper: number;
  private readonly replica: number;

  /** @param write the write that the hint carries, if known */
  constructor(
    private readonly event: HintedEvent | HintEndedEvent,
    private readonly hint: KeptHint,
    private readonly write: Told | undefined,
  ) {
    this.keeper = parseAddress(hint.node)!;
    this.replica = parseAddress(hint.home)!;
  }

  on(event: EventView, sendOrder: () => number): void {
    const { kind, id, node, a } = event;
    if (kind !== 'sent') {
      if (kind === 'delivered' || kind === 'lost' || kind === 'dropped') this.copies.decide(event);
    } else if (id > this.hint.id && node === this.keeper && a === this.replica) {
      if (typeOf(event) === 'copy') this.copies.follow(event, sendOrder());
    }
  }

  awaited(context: Context): Awaited {
    const { hint, event } = this;
    const { node, home, time } = hint;
    const all = [...this.copies.all.values()];
    const isOver = event.kind !== 'hinted';
    const since = isOver ? [`${node} stored the hint at ${eventTimeOf(hint, context)}.`] : [];
    return {
      why: this.reason(context),
      parts: [
        {
          title: 'Hinted handoff:',
          lines: [
            ...this.writeInWords(),
            ...since,
            ...(isOver ? [this.copiesInWords(context)] : [`${node} ${endInWords(hint, context)}.`]),
          ],
        },
      ],
      marks: [
        ...(isOver ? [{ time, node, text: hintSign(home), weight: 4 as const }] : []),
        ...marksOf(all, { arrived: 2, failed: 2 }),
        ...blameOf(all, context),
      ],
      nodes: [node, home],
    };
  }

  private reason({ scenario }: Context): string {
    const { home, time, version } = this.hint;
    const { graceTicks = Infinity } = scenario.cluster.store ?? {};
    if (this.event.kind === 'hintDelivered') return `${home} acknowledged the write.`;
    if (this.event.kind !== 'hintExpired') return '';
    if (version.timestamp + graceTicks > this.event.time) return `${home} had left the ring.`;
    return `Hints expire with the tombstone grace period, ${durationOf(graceTicks, scenario)} after the write, and ${home} had not acknowledged this one since it was stored at ${timeOf(time, scenario)}.`;
  }

  private writeInWords(): string[] {
    const { write } = this;
    if (write === undefined) return [];
    const value = write.operation === 'delete' ? '' : ` with value ${quoted(write.value)}`;
    const owner = write.client === 0 ? 'the' : `client ${write.client}'s`;
    return [`The hint carries ${owner} ${operationOf(write)}${value}.`];
  }

  private copiesInWords(context: Context): string {
    const { node, home, time } = this.hint;
    const all = [...this.copies.all.values()];
    if (all.length === 0) {
      const rule = 'hints are sent only to nodes that are believed to be up';
      return `${node} never tried to deliver it: ${rule}. ${stateInWords(home, context, time)}`;
    }
    const copies = all.length === 1 ? 'a copy' : `${all.length} copies`;
    return `${node} then sent ${copies} to ${home}: ${fatesInWords(all, context)}.`;
  }
}
