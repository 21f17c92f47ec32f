/**
 * Explains why a live member is missing from an observer's final view. It traces the messages
 * between the two since the removal, or since a later restart of either node.
 */

import type { LifecycleEvent, MemberEvent } from '../../history/event';
import { type Address, type NodeName, nodeName, parseAddress } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import { PROTOCOLS } from '../../membership/protocols';
import type { EventAnalysis, Explainer, ExplainContext } from '../model/types';
import { faultMarksOf, summarizeFates, marksOf } from '../network/message-fates';
import { type TrackedMessage, MessageTracker } from '../trace/message-tracker';
import { lastLifecycleMark } from '../evidence/node-state';
import type { DetectorTraits } from './detector-traits';
import { describeExclusion, Exclusions } from './exclusions';
import { describeSetbacks, notableSetbacks, type Setback } from './setbacks';
import { StaleRestart } from './stale-restart';
import { timeOf } from '../format/times';
import { joinWithAnd } from '../../common/join-with-and';
import type { DiagramMark } from '../diagram/model';

export class MissingMemberExplainer implements Explainer {
  private readonly ofMember: Exclusions;
  private readonly ofObserver: Exclusions;
  /** Messages sent by the member, and messages from the observer to the member. */
  private readonly messages = new MessageTracker();
  /** The introducers that the member has asked since it last started or added a peer. */
  private readonly introducers = new Set<Address>();
  /** For each of the two that has not added the other since it last started, when that was. */
  private readonly strangerSince = new Map<Address, number>();
  private readonly restart: StaleRestart | undefined;
  private readonly observerAddress: number;
  private readonly memberAddress: number;

  /**
   * @param event the member's removal, or a later restart of the member or the observer
   * @param removalReason the sentences that explain that removal, or an empty string
   */
  constructor(
    private readonly event: MemberEvent | LifecycleEvent,
    private readonly observer: NodeName,
    private readonly member: NodeName,
    { mayRestartStale }: DetectorTraits,
    private readonly removalReason: string,
  ) {
    if (mayRestartStale) this.restart = new StaleRestart(member);
    this.ofMember = new Exclusions(member);
    this.ofObserver = new Exclusions(observer);
    this.observerAddress = parseAddress(observer)!;
    this.memberAddress = parseAddress(member)!;
  }

  on(event: EventView): void {
    const { kind, id, node } = event;
    for (const tracker of [this.restart, this.ofMember, this.ofObserver]) tracker?.on(event);
    if (node === this.memberAddress || node === this.observerAddress) {
      const other = node === this.memberAddress ? this.observerAddress : this.memberAddress;
      if (kind === 'started') this.strangerSince.set(node, event.time);
      else if (kind === 'joined' && event.data.member === other) this.strangerSince.delete(node);
    }
    if (kind === 'sent') {
      const isRelevant =
        node === this.memberAddress ||
        (node === this.observerAddress && event.to === this.memberAddress);
      if (isRelevant && id > this.event.id) this.messages.track(event);
    } else if (kind === 'delivered' || kind === 'lost' || kind === 'dropped') {
      this.messages.recordFate(event);
    } else if (node === this.memberAddress) {
      if (kind === 'joinTried') this.introducers.add(event.data.introducer);
      else if (kind === 'started' || (kind === 'joined' && event.data.member !== node))
        this.introducers.clear();
    }
  }

  analyze(context: ExplainContext): EventAnalysis {
    const { observer, member, event } = this;
    const missing = `When the run ended at ${timeOf(context.scenario.durationTicks, context)}, ${member} was missing from`;
    if (observer === member) {
      const why = `${missing} its own view. ${this.describeOwnAbsence(context)}`;
      return { why, parts: [], marks: [], nodes: [member] };
    }
    const since = event.time;
    const later = [...this.messages.all.values()];
    const between = (from: string, to: string) =>
      later.filter((message) => message.from === from && message.to === to);
    const heard = between(member, observer);
    const asked = between(observer, member);
    const [isHeard, isAsked] = [heard, asked].map((all) =>
      all.some(({ fate }) => fate === 'arrived'),
    );
    const setbacks = [...finalSetbacks(heard, context), ...finalSetbacks(asked, context)];
    const isBlocked = setbacks.some(({ steps }) => steps.length > 0);
    const last = Math.max(0, ...setbacks.map(({ message }) => message.sentAt));
    const reason = this.reason(isHeard!, isAsked!, heard.length + asked.length === 0);
    return {
      why: [
        ...this.describeFailedJoin(context),
        ...(isBlocked ? [] : [this.removalReason]),
        `${missing} ${observer}'s view.`,
        ...(isBlocked && isHeard! ? [] : [`${reason}.`]),
        ...describeSetbacks(
          `In their last attempts, until ${timeOf(last, context)},`,
          setbacks,
          context,
        ),
        ...(heard.length + asked.length === 0 ? this.describeStrangers(context) : []),
        ...this.describeObstacles(isHeard! && !isBlocked, context),
      ]
        .filter(Boolean)
        .join(' '),
      parts: [
        {
          role: 'origin',
          isPicture: true,
          title: 'The removal',
          lines: isBlocked && this.removalReason ? [this.removalReason] : [],
        },
        { title: 'Incarnations', lines: this.restart?.describe(since, context) ?? [] },
        {
          title: `Messages since ${timeOf(since, context)}`,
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
              ? [{ before: 'Use ', event: event.id, after: ' to explain the removal.' }]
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

  private describeFailedJoin(context: ExplainContext): string[] {
    const { event, member, introducers } = this;
    if (event.kind !== 'started' || event.node !== member || introducers.size === 0) return [];
    const names: string[] = Array.from(introducers, nodeName);
    const sent = [...this.messages.all.values()].filter(({ to }) => names.includes(to));
    const whom = `its introducer${names.length === 1 ? '' : 's'} ${joinWithAnd(names)}`;
    const setbacks = notableSetbacks(sent, context, Infinity);
    const found = describeSetbacks(`It asked ${whom}, but`, setbacks, context);
    return ['It never joined the cluster.', ...found];
  }

  private describeStrangers(context: ExplainContext): string[] {
    const facts = Array.from(this.strangerSince, ([node, time]) => {
      const other = node === this.memberAddress ? this.observer : this.member;
      return `${nodeName(node)} has not had ${other} in its view since it started at ${timeOf(time, context)}.`;
    });
    const isBuiltIn = PROTOCOLS.has(context.scenario.cluster.membership.protocol);
    const rule = 'A node contacts only its introducers and the members that it has heard of.';
    return facts.length === 2 && isBuiltIn ? [...facts, rule] : facts;
  }

  private removalMarks(): DiagramMark[] {
    const { observer: node, member } = this;
    const removal = this.ofMember.byNode.get(node);
    if (removal === undefined) return [];
    return [{ time: removal.time, node, sign: 'removed', peer: member, weight: 4 }];
  }

  private describeOwnAbsence(context: ExplainContext): string {
    const removal = this.ofMember.byNode.get(this.member);
    if (removal !== undefined) return describeExclusion(removal, context);
    return 'It had not joined a group since it started.';
  }

  /** Describes the removals between the two nodes, and the settings that keep them apart. */
  private describeObstacles(areInContact: boolean, context: ExplainContext): string[] {
    const { observer, member, event } = this;
    const { membership, preset } = context.scenario.cluster;
    const { introducers, protocol } = membership;
    const removals = [
      this.ofMember.byNode.get(observer),
      this.ofObserver.byNode.get(member),
    ].flatMap((each) => each ?? []);
    const facts = removals
      .filter(({ id }) => id !== event.id)
      .map((removal) => describeExclusion(removal, context));
    if (areInContact)
      return removals.length === 0
        ? []
        : [...facts, 'A member can rejoin only with a higher incarnation.'];
    const isFinal = PROTOCOLS.has(protocol) && 'heal' in membership && membership.heal === false;
    if (isFinal && removals.some(({ kind }) => kind === 'removed'))
      facts.push('Reconnection to removed members is off (`heal: false`).');
    // A production node joins through the peers that it has saved.
    const usesIntroducers = event.kind === 'started' && preset === undefined;
    if (usesIntroducers && introducers.length === 1 && introducers[0] === parseAddress(event.node))
      facts.unshift(`${event.node} is the only introducer, so it had no node to join through.`);
    return facts;
  }

  private reason(isHeard: boolean, isAsked: boolean, isSilent: boolean): string {
    const { observer, member, messages } = this;
    if (messages.leftOut > 0) return `${messages.leftOut} later messages were not tracked`;
    if (isSilent) return `${observer} and ${member} did not try to contact each other`;
    if (!isHeard) return `${observer} received no messages from ${member}`;
    return `${observer} heard from ${member}${isAsked ? ' but did not add it' : `, but ${member} received no messages from ${observer}`}`;
  }
}

/** Returns the setbacks of the messages since the last one that arrived. */
function finalSetbacks(messages: readonly TrackedMessage[], context: ExplainContext): Setback[] {
  const last = messages.findLastIndex(({ fate }) => fate === 'arrived');
  return notableSetbacks(messages.slice(last + 1), context, Infinity);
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
