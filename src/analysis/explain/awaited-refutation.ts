/**
 * Explains why a SWIM-style failure detector suspected or removed a member: which probe failed, how
 * the suspicion reached the observer, and why no refutation arrived in time.
 */

import type { MemberEvent, SuspicionEvent } from '../../history/event';
import { type NodeName, parseAddress } from '../../node/address';
import type { EventView } from '../../node/events';
import { News } from './awaited-news';
import type { Awaited, Explainer, Mark, Part, Context } from './explained';
import { marksOf } from './fates';
import type { NewsWords } from './news-words';
import { type Accusation, Suspicions } from './suspicions';
import { durationOf } from './times';
import { inWords } from './words';

export class AwaitedRefutation implements Explainer {
  private readonly suspicions: Suspicions;
  /** Tracks messages since the observer began suspecting the member; undefined if it does not. */
  private news: News | undefined;
  /** The sender of the message that triggered the event; undefined if a timer triggered it. */
  private teller: NodeName | undefined;

  constructor(
    private readonly event: SuspicionEvent | MemberEvent,
    private readonly words: NewsWords,
  ) {
    const { node, member } = event;
    this.suspicions = new Suspicions(parseAddress(node)!, parseAddress(member)!);
  }

  on(event: EventView, sendOrder: () => number): void {
    const { suspicions } = this;
    const isIt = event.id === this.event.id;
    if (isIt) this.teller = suspicions.teller;
    if (isIt && this.event.kind === 'removed') return;
    const before = suspicions.own;
    suspicions.on(event, sendOrder);
    const { own } = suspicions;
    if (own === before) this.news?.on(event, sendOrder);
    else {
      const { node, member } = this.event;
      this.news = own && new News(node, member, own.event.time, this.words);
    }
  }

  awaited(context: Context): Awaited {
    return this.event.kind === 'removed' ? this.ofRemoval(context) : this.ofSuspicion(context);
  }

  private ofSuspicion(context: Context): Awaited {
    const { teller, suspicions } = this;
    const { member } = this.event;
    const own = teller === undefined;
    return {
      why: own
        ? `${member} did not answer its probe in time.`
        : `It learned of the suspicion from ${teller}.`,
      parts: partsOf(own ? suspicions.own : suspicions.first, own, member, context),
      ...drawn(own ? suspicions.own : suspicions.first),
    };
  }

  private ofRemoval(context: Context): Awaited {
    const { suspicions, event, news, teller } = this;
    const { own, first } = suspicions;
    const accusation = own?.probe === undefined ? first : own;
    const told = news?.told(context) ?? { parts: [], marks: [], nodes: [] };
    const drawing = drawn(accusation);
    const lines = [
      ...this.suspicionInWords(own, context),
      ...(teller === undefined ? [] : this.removalInWords(context)),
      ...this.refutationsInWords(own, context),
      ...told.parts.flatMap((part) => part.lines),
    ];
    const ticks = event.time - (own?.event.time ?? event.time);
    const inTime = `No refutation reached ${event.node} during the ${durationOf(ticks, context)} that it suspected ${event.member}.`;
    return {
      why: teller === undefined ? inTime : `It learned of the removal from ${teller}.`,
      parts: [
        { title: 'Failure detection:', lines },
        ...partsOf(accusation, accusation === own, event.member, context),
      ],
      marks: [...drawing.marks, ...told.marks.filter(({ weight }) => weight > 1)],
      nodes: [...drawing.nodes, ...told.nodes],
    };
  }

  private suspicionInWords(own: Accusation | undefined, context: Context): string[] {
    if (own === undefined)
      return [`${this.event.node} had not suspected ${this.event.member} before.`];
    const how =
      own.teller === undefined
        ? 'after its own probe failed'
        : `based on gossip from ${own.teller}`;
    return [`${inWords(own.event, context)}, ${how}.`];
  }

  private removalInWords(context: Context): string[] {
    const { firstRemoval } = this.suspicions;
    if (firstRemoval === undefined) return [];
    return [`${inWords(firstRemoval, context)} and was the first node to do so.`];
  }

  private refutationsInWords(own: Accusation | undefined, context: Context): string[] {
    const { refutations } = this.suspicions;
    if (refutations.length > 0) {
      return refutations.map((event) => `${inWords(event, context)}, after a refutation.`);
    }
    return own === undefined
      ? []
      : [`No node cleared its suspicion of ${this.event.member} after that.`];
  }
}

/** Builds the section about the failed probe that started a suspicion. */
export function partsOf(
  accusation: Accusation | undefined,
  isOwn: boolean,
  member: string,
  context: Context,
): Part[] {
  if (accusation?.probe === undefined) return [];
  const { event, probe } = accusation;
  const found = isOwn
    ? []
    : [
        `${inWords(event, context)}, after its own probe failed. This is the oldest unrefuted suspicion.`,
      ];
  const title = isOwn ? 'Failed probe:' : 'Origin of the suspicion:';
  return [{ title, lines: [...found, ...probe.lines(member, context)] }];
}

/** Returns the diagram marks and the nodes of the failed probe. */
function drawn(accusation: Accusation | undefined): Pick<Awaited, 'marks' | 'nodes'> {
  if (accusation?.probe === undefined) return { marks: [], nodes: [] };
  const { event, probe } = accusation;
  const { time, node, member } = event;
  const suspected: Mark = { time, node, text: `?${member.slice(1)}`, weight: 3 };
  const messages = probe.all;
  return {
    marks: [suspected, ...marksOf(messages, { arrived: 2, failed: 3 })],
    nodes: [node, member, ...messages.map(({ to }) => to)],
  };
}
