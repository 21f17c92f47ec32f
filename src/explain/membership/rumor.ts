/** Traces a rumor about one member back through the nodes that passed it on, to its source. */

import { type MemberEvent, type SuspicionEvent, toSimulationEvent } from '../../history/event';
import { type Address, type NodeName, nodeName, parseAddress } from '../../host/base/address';
import { type EventView, hasKind } from '../../host/base/events';
import { ALIVE } from '../../membership/swim/table/members';
import { UPDATE_WORDS, updateAt, type Updates } from '../../membership/swim/table/updates';
import { describeEventWithTime } from '../format/describe-event';
import { joinWithAnd } from '../../common/join-with-and';
import { eventTimeOf, type Moment } from '../format/times';
import type { Line, EventAnalysis, ExplainContext, Explainer } from '../model/types';

/** A change in one node's opinion of the member. */
interface Opinion {
  readonly event: MemberEvent | SuspicionEvent;
  /** The sender of the message that caused the change; undefined if a timer caused it. */
  readonly informant: NodeName | undefined;
  /** The informant's own opinion when it sent that message, if that opinion agrees. */
  readonly source: Opinion | undefined;
}

const OPINIONS = ['suspected', 'removed', 'left', 'joined', 'returned', 'aliveAgain'] as const;
const UP_KINDS = ['joined', 'returned', 'aliveAgain'];
/** Opinions kept per node. Older ones matter only for a message that was delayed for that long. */
const OPINIONS_MAX = 8;

/** Adds the source of what an observer believes about a member to another explainer's findings. */
export class RumorExplainer implements Explainer {
  /** Each node's latest opinions of the member, oldest first. */
  private readonly opinions = new Map<Address, Opinion[]>();
  /** The latest message delivery. `sent` is the ID of the event that sent the message. */
  private delivery = { id: 0, from: 0, sent: 0 };
  /** The member's highest incarnation, and the event in which the member first announced it. */
  private latest: (Moment & { readonly incarnation: number }) | undefined;
  /** ID of the event in which the member went down; Infinity while it is up. */
  private failure = Infinity;
  private readonly address: Address;

  constructor(
    private readonly inner: Explainer,
    private readonly observer: NodeName,
    private readonly member: NodeName,
  ) {
    this.address = parseAddress(member)!;
  }

  on(event: EventView): void {
    this.inner.on(event);
    const { kind, id, node } = event;
    if (kind === 'delivered') this.delivery = { id, from: event.from, sent: event.cause };
    else if (hasKind(event, OPINIONS)) {
      if (event.data.member === this.address) this.onOpinion(event);
    } else if (node === this.address) {
      if (kind === 'sent') this.onSentByMember(event);
      else if (kind === 'started') this.failure = Infinity;
      else if (kind === 'crashed' || kind === 'stopped') this.failure = id;
    }
  }

  analyze(context: ExplainContext): EventAnalysis {
    const found = this.inner.analyze(context);
    const own = this.opinions.get(parseAddress(this.observer)!) ?? [];
    const latest = own.at(-1);
    const accusation = latest !== undefined && !isUp(latest) ? pathTo(latest, 0) : [];
    const isRumor = accusation.length > 1;
    const why = [
      found.why,
      ...(isRumor ? this.describeStaleness(accusation[0]!.event, context) : []),
      ...this.describeRevival(pathTo(own.findLast(isUp), this.failure), context),
    ];
    const lines = isRumor ? this.describeAccusation(accusation, context) : [];
    return {
      ...found,
      why: why.join(' ').trim(),
      parts: [
        { role: 'origin', isPicture: true, title: 'Source of the rumor', lines },
        ...found.parts,
      ],
    };
  }

  /** Describes the suspicion or removal that started a rumor, and how the rumor spread. */
  private describeAccusation(path: readonly Opinion[], context: ExplainContext): Line[] {
    const { event: origin } = path[0]!;
    return [
      {
        before: `${describeEventWithTime(origin, context)}. Use `,
        event: origin.id,
        after: ' for the reason.',
      },
      `The rumor traveled from ${origin.node} to ${this.observer}${describeRelays(path.slice(1, -1))}.`,
    ];
  }

  /** Names the node that reported the member as alive after the member had gone down. */
  private describeRevival(path: readonly Opinion[], context: ExplainContext): string[] {
    const informant = path[0]?.informant;
    if (informant === undefined) return [];
    const { member } = this;
    const source =
      informant === member
        ? `a message that ${member} had sent earlier`
        : `${informant}, which still listed ${member} as alive`;
    const revival = describeEventWithTime(path.at(-1)!.event, context);
    return [
      `After ${member} went down, ${revival}. That stale rumor came${describeRelays(path.slice(0, -1))} from ${source}.`,
    ];
  }

  /** Reports a rumor as stale if the member had since refuted it or restarted. */
  private describeStaleness(origin: Opinion['event'], context: ExplainContext): string[] {
    const { member, latest } = this;
    if (latest === undefined) return [];
    const isStale =
      'incarnation' in origin ? origin.incarnation < latest.incarnation : origin.id < latest.id;
    if (!isStale) return [];
    const about = 'incarnation' in origin ? ` and concerned incarnation ${origin.incarnation}` : '';
    return [
      `The rumor was stale: it began at ${origin.node}${about}, but ${member} had announced incarnation ${latest.incarnation} at ${eventTimeOf(latest, context)}.`,
    ];
  }

  private onOpinion(view: EventView<(typeof OPINIONS)[number]>): void {
    const { delivery } = this;
    const event = toSimulationEvent(view);
    const isReported = view.cause === delivery.id && delivery.id > 0;
    const senderOpinions = isReported ? this.opinions.get(delivery.from) : undefined;
    const source = senderOpinions?.findLast((each) => each.event.id < delivery.sent);
    const agrees = source !== undefined && isUp(source) === UP_KINDS.includes(event.kind);
    const earlier = this.opinions.get(view.node)?.slice(1 - OPINIONS_MAX) ?? [];
    const informant = isReported ? nodeName(delivery.from) : undefined;
    this.opinions.set(view.node, [
      ...earlier,
      { event, informant, source: agrees ? source : undefined },
    ]);
  }

  /** Reads the member's incarnation from its SWIM updates, because no event records a refutation. */
  private onSentByMember({ id, time, data }: EventView<'sent'>): void {
    const { updates } = data as { readonly updates?: Updates };
    if (updates === undefined) return;
    for (let at = updates.start; at < updates.end; at += UPDATE_WORDS) {
      const { state, member, incarnation } = updateAt(updates.words, at);
      const isRaised = incarnation > (this.latest?.incarnation ?? 0);
      if (member === this.address && state === ALIVE && isRaised)
        this.latest = { id, time, incarnation };
    }
  }
}

function isUp({ event }: Opinion): boolean {
  return UP_KINDS.includes(event.kind);
}

/** Returns an opinion and those that led to it, source first, back to the event `after`. */
function pathTo(last: Opinion | undefined, after: number): Opinion[] {
  const path: Opinion[] = [];
  for (let each = last; each !== undefined && each.event.id > after; each = each.source)
    path.unshift(each);
  return path;
}

/** Returns text such as ` through n2 and n3`, or an empty string if there are no relays. */
function describeRelays(relays: readonly Opinion[]): string {
  const names = relays.map(({ event }) => event.node);
  return names.length === 0 ? '' : ` through ${joinWithAnd(names)}`;
}
