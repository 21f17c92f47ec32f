/**
 * Explains why a heartbeat-based failure detector suspected or removed a member. With gossip, any
 * message to the observer could have carried a newer heartbeat, so all of them are reported.
 */

import {
  eventOf,
  type MemberEvent,
  type SimulationEvent,
  type SuspicionEvent,
  typeOf,
} from '../../history/event';
import { parseAddress } from '../../node/address';
import type { EventView } from '../../node/events';
import type { Awaited, Explainer, Mark, Context } from './explained';
import { blameOf, fatesInWords, marksOf } from './fates';
import { type FollowedMessage, FollowedMessages } from './messages';
import type { NewsWords } from './news-words';
import { lastOfLife, stateInWords } from './node-state';
import { timeOf } from './times';
import { inWords } from './words';

/** Diagram symbols for the changes in a member's status at the observer. */
const NOTICES: Readonly<Record<string, string>> = {
  suspected: '?',
  aliveAgain: '+',
  joined: '+',
  returned: '+',
};
/** With direct heartbeats, these events restart the silent period. */
const ENTRANCES = ['joined', 'returned'];
const NOTICES_KEPT = 3;

/** Tracks the messages that could have shown an observer that a member was alive. */
export class News {
  /** The most recent changes in the member's status at the observer, oldest first. */
  readonly noticed: SimulationEvent[] = [];
  /** The tick at which the silent period began. */
  since: number;
  private messages = new FollowedMessages();
  private readonly observerAddress: number;
  private readonly memberAddress: number;

  /**
   * @param from the start of the silent period; with direct heartbeats, each arrival moves it
   * forward
   */
  constructor(
    readonly observer: string,
    readonly member: string,
    from: number,
    private readonly words: NewsWords,
  ) {
    this.since = from;
    this.observerAddress = parseAddress(observer)!;
    this.memberAddress = parseAddress(member)!;
  }

  on(event: EventView, sendOrder: () => number): void {
    const { kind, time, node } = event;
    if (time < this.since) return;
    if (kind === 'sent') {
      if (this.isCarrier(event)) this.messages.follow(event, sendOrder());
    } else if (kind === 'delivered' || kind === 'lost' || kind === 'dropped') {
      const message = this.messages.decide(event);
      if (this.words.isFirstHand && message?.fate === 'arrived') this.beginAt(time);
    } else if (node === this.observerAddress && kind in NOTICES) this.onNotice(event);
  }

  /** Reports what happened to the tracked messages. */
  told(context: Context): Omit<Awaited, 'why'> {
    const { since, observer, member } = this;
    const all = [...this.messages.all.values()];
    const toObserver = all.filter(({ to }) => to === observer);
    const ofMember = all.filter(({ from }) => from === member);
    const toMember = all.filter(({ to }) => to === member);
    const direct = toObserver.filter(({ from }) => from === member);
    const span = `since ${timeOf(since, context)}`;
    const said = (some: readonly FollowedMessage[], what: string) =>
      sentence(some.length, what, fatesInWords(some, context));
    const { isFirstHand, isRefuted, limits } = this.words;
    const noticed = this.noticed.map((event) => `${inWords(event, context)}.`);
    const lines = [
      stateInWords(member, context, since),
      stateInWords(observer, context, since),
      ...(isRefuted ? [`${said(toMember, `to ${member} ${span}`)}.`] : []),
      ...(isFirstHand
        ? []
        : [
            `${said(toObserver, `to ${observer} ${span}`)}.${this.newsless(toObserver)}`,
            `${said(ofMember, `by ${member} ${span}`)}.`,
          ]),
      `${said(direct, `directly from ${member} to ${observer}${isFirstHand ? ` ${span}` : ''}`)}.`,
      ...noticed,
      ...(limits === '' ? [] : [limits]),
      ...(this.messages.leftOut > 0
        ? [`${this.messages.leftOut} further messages were not tracked.`]
        : []),
    ];
    return {
      parts: [{ title: 'Failure detection:', lines }],
      marks: [
        ...marksOfNotices(this.noticed),
        ...marksOfNews(all, direct, context),
        ...[member, observer].flatMap((node) => lastOfLife(node, context)),
      ],
      nodes: [observer, member, ...sendersOf(toObserver)],
    };
  }

  private isCarrier(event: EventView): boolean {
    const { a, node } = event;
    const { observerAddress, memberAddress } = this;
    const { carriers, isFirstHand, isRefuted } = this.words;
    if (!carriers.includes(typeOf(event))) return false;
    if (isFirstHand) return a === observerAddress && node === memberAddress;
    return a === observerAddress || node === memberAddress || (isRefuted && a === memberAddress);
  }

  /** Restarts the silent period and discards the messages tracked so far. */
  private beginAt(time: number): void {
    this.since = time;
    this.messages = new FollowedMessages();
  }

  private newsless(messages: readonly FollowedMessage[]): string {
    if (!messages.some(({ fate }) => fate === 'arrived')) return '';
    return this.words.isRefuted
      ? ' None carried a refutation.'
      : ` None carried a newer heartbeat for ${this.member}.`;
  }

  private onNotice(event: EventView): void {
    const { member } = event.data as { readonly member: number };
    if (member !== this.memberAddress) return;
    if (this.words.isFirstHand && ENTRANCES.includes(event.kind)) this.beginAt(event.time);
    this.noticed.push(eventOf(event));
    if (this.noticed.length > NOTICES_KEPT) this.noticed.shift();
  }
}

export class AwaitedNews implements Explainer {
  private readonly news: News;

  /** @param since the tick at which the silent period began, at the earliest */
  constructor(
    private readonly event: SuspicionEvent | MemberEvent,
    since: number,
    words: NewsWords,
  ) {
    this.news = new News(event.node, event.member, since, words);
  }

  on(event: EventView, sendOrder: () => number): void {
    if (event.id !== this.event.id) this.news.on(event, sendOrder);
  }

  awaited(context: Context): Awaited {
    const { since } = this.news;
    const { node, member } = this.event;
    const why = `${node} had seen no new heartbeat from ${member} since ${timeOf(since, context)}.`;
    return { why, ...this.news.told(context) };
  }
}

/** Marks messages, giving the most weight to undelivered ones from the member to the observer. */
function marksOfNews(
  all: readonly FollowedMessage[],
  direct: readonly FollowedMessage[],
  context: Context,
): Mark[] {
  const others = all.filter((message) => !direct.includes(message));
  return [
    ...marksOf(others, { arrived: 1, failed: 2 }),
    ...marksOf(direct, { arrived: 2, failed: 3 }),
    ...blameOf(direct, context).filter(({ text }) => text === 'CUT'),
  ];
}

function marksOfNotices(noticed: readonly SimulationEvent[]): Mark[] {
  return noticed.flatMap((event) => {
    if (!('member' in event)) return [];
    const text = `${NOTICES[event.kind] ?? ''}${event.member.slice(1)}`;
    return [{ time: event.time, node: event.node, text, weight: 3 }];
  });
}

function sentence(count: number, what: string, fates: string): string {
  if (count === 0) return `No messages were sent ${what}`;
  return `${count} message${count === 1 ? ' was' : 's were'} sent ${what}: ${fates}`;
}

/** Returns the senders of these messages, most frequent first. */
function sendersOf(messages: readonly FollowedMessage[]): string[] {
  const counts = new Map<string, number>();
  for (const { from } of messages) counts.set(from, (counts.get(from) ?? 0) + 1);
  return [...counts].sort(([, a], [, b]) => b - a).map(([from]) => from);
}
