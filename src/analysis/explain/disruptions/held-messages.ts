/** Counts the messages between some nodes that a fault step held or delayed during an interval. */

import { messageTypeOf } from '../../../history/event';
import type { Address } from '../../../host/base/address';
import { type EventSink, type EventView, type ViewFor, eventKey } from '../../../host/base/events';
import { protocolOf } from '../../../membership/protocols';
import type { ResolvedFault } from '../../../scenario/model/fault-plan';
import { joinWithAnd } from '../format/join-with-and';
import { durationOf } from '../times';
import { formatStepName } from '../../state/fault-steps';
import type { ExplainContext } from '../types';
import { pluralize } from '../../../common/pluralize';

interface InFlight {
  /** The message's key or, for a reply, the key of its request. */
  readonly key: string | undefined;
  readonly type: string;
  readonly sentAt: number;
  /** The step that holds or delays the message, if the message is relevant. */
  readonly step: ResolvedFault | undefined;
}

interface Tally {
  readonly types: Set<string>;
  count: number;
  inFlight: number;
  longestTicks: number;
}

export class HeldMessages implements EventSink {
  readonly kinds = ['sent', 'delivered', 'lost', 'dropped'] as const;
  isOver = false;
  private readonly inFlight = new Map<number, InFlight>();
  private readonly tallies = new Map<ResolvedFault, Tally>();
  private delivery: { readonly id: number; readonly key: string | undefined } | undefined;
  private readonly ignoredTypes: readonly string[];

  /** @param key if given, membership messages and messages about other keys are ignored */
  constructor(
    private readonly context: ExplainContext,
    private readonly isInvolved: (node: Address) => boolean,
    private readonly key: string | undefined,
    private readonly since: number,
  ) {
    const { messages } = protocolOf(context.scenario.cluster.membership);
    this.ignoredTypes = key === undefined ? [] : messages.kinds().map(({ name }) => name);
  }

  on(event: ViewFor<HeldMessages>): void {
    this.isOver ||= event.id > this.context.trace.last;
    if (this.isOver) return;
    if (event.kind === 'sent') {
      this.onSent(event);
      return;
    }
    const message = this.inFlight.get(event.cause);
    this.inFlight.delete(event.cause);
    if (message === undefined || event.kind !== 'delivered') return;
    this.delivery = { id: event.id, key: message.key };
    if (event.time >= this.since) this.count(message, event.time, false);
  }

  /** Returns one sentence per fault step. Call it once, after the replay. */
  finish(): string[] {
    const { context } = this;
    for (const message of this.inFlight.values()) this.count(message, context.trace.now, true);
    return [...this.tallies].map(([step, { types, count, inFlight, longestTicks }]) => {
      const verb = 'link' in step && step.link.hold === true ? 'held' : 'delayed';
      const what = `${pluralize(count, 'message')} (${joinWithAnd([...types])})`;
      const end =
        inFlight === 0
          ? ` for up to ${durationOf(longestTicks, context)}`
          : `, of which ${inFlight === count ? 'none had' : `${inFlight} had not`} arrived`;
      return `The ${formatStepName(step)} ${verb} ${what}${end}.`;
    });
  }

  private onSent(event: EventView<'sent'>): void {
    const { id, node: from, to, time, cause } = event;
    const type = messageTypeOf(event);
    if (this.ignoredTypes.includes(type)) return;
    const key = eventKey(event) ?? (cause === this.delivery?.id ? this.delivery.key : undefined);
    const isOnKey = this.key === undefined || (key ?? this.key) === this.key;
    const isRelevant = isOnKey && this.isInvolved(from) && this.isInvolved(to);
    const step = isRelevant
      ? this.context.changes.findHoldOrDelay({ from, to, kind: type }, id)
      : undefined;
    this.inFlight.set(id, { key, type, sentAt: time, step });
  }

  private count({ step, type, sentAt }: InFlight, now: number, isInFlight: boolean): void {
    if (step === undefined) return;
    const tally = this.tallies.get(step) ?? {
      types: new Set(),
      count: 0,
      inFlight: 0,
      longestTicks: 0,
    };
    this.tallies.set(step, tally);
    tally.types.add(type);
    tally.count++;
    tally.inFlight += Number(isInFlight);
    tally.longestTicks = Math.max(tally.longestTicks, now - sentAt);
  }
}
