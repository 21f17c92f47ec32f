/** Counts the messages between some nodes that a fault step held or delayed during an interval. */

import { pluralize } from '../../common/pluralize';
import { messageTypeOf } from '../../history/event';
import type { Address } from '../../host/base/address';
import { type EventSink, type EventView, type ViewFor, eventKey } from '../../host/base/events';
import type { Transit } from '../../host/base/transit';
import { protocolOf } from '../../membership/protocols';
import { formatStepName } from '../../analysis/state/fault-steps';
import { joinWithAnd } from '../../common/join-with-and';
import { blamedStep, isInnocent, totalsOf } from '../network/obstacles';
import { durationOf } from '../format/times';
import type { ExplainContext } from '../model/types';

interface InFlight {
  /** The message's key or, for a reply, the key of its request. */
  readonly key: string | undefined;
  readonly type: string;
  /** Undefined if the message is irrelevant. */
  readonly transit: Transit | undefined;
}

class Tally {
  readonly types = new Set<string>();
  count = 0;
  inFlight = 0;
  longestTicks = 0;
}

export class HeldMessages implements EventSink {
  readonly kinds = ['sent', 'delivered', 'lost', 'dropped'] as const;
  readonly needsTransits = true;
  isOver = false;
  private readonly inFlight = new Map<number, InFlight>();
  /** By the words for what a step did. */
  private readonly tallies = new Map<string, Tally>();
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
    return [...this.tallies].map(([action, { types, count, inFlight, longestTicks }]) => {
      const what = `${pluralize(count, 'message')} (${joinWithAnd([...types])})`;
      const end =
        inFlight === 0
          ? ` for up to ${durationOf(longestTicks, context)}`
          : `, of which ${inFlight === count ? 'none had' : `${inFlight} had not`} arrived`;
      return `The ${action} ${what}${end}.`;
    });
  }

  private onSent(event: EventView<'sent'>): void {
    const { id, node: from, to, cause, transit } = event;
    const type = messageTypeOf(event);
    if (this.ignoredTypes.includes(type)) return;
    const key = eventKey(event) ?? (cause === this.delivery?.id ? this.delivery.key : undefined);
    const isOnKey = this.key === undefined || (key ?? this.key) === this.key;
    const isRelevant = isOnKey && this.isInvolved(from) && this.isInvolved(to);
    this.inFlight.set(id, { key, type, transit: isRelevant ? transit : undefined });
  }

  private count({ transit, type }: InFlight, now: number, isInFlight: boolean): void {
    const [wait] = totalsOf(transit?.waitsUntil(now) ?? []);
    const id = blamedStep(wait, this.context);
    if (!wait || id === undefined || isInnocent(wait, this.context)) return;
    // The outages and the section on overload cover the waits at a node.
    if (wait.place === 'pause' || wait.place === 'cpu') return;
    const action = `${formatStepName({ id })} ${wait.place === 'hold' ? 'held' : 'delayed'}`;
    const tally = this.tallies.get(action) ?? new Tally();
    this.tallies.set(action, tally);
    tally.types.add(type);
    tally.count++;
    tally.inFlight += Number(isInFlight);
    tally.longestTicks = Math.max(tally.longestTicks, wait.ticks);
  }
}
