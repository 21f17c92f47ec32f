/**
 * Traces one SWIM probe: the direct ping and, if its ack is late, the indirect pings through helper
 * nodes. A message belongs to the probe if its causal chain leads back to the probe's timer.
 */

import { maxBy } from '../../common/max-by';
import { messageTypeOf } from '../../history/event';
import { type Address, nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';
import type { ExplainContext } from '../model/types';
import { describeFate } from '../network/message-fates';
import { joinWithAnd } from '../../common/join-with-and';
import { type TrackedMessage, MessageTracker } from '../trace/message-tracker';
import { isInnocent } from '../network/obstacles';
import { idSuffix, type Moment, timeOf } from '../format/times';
import { describeSetbacks, setbacksOf } from './setbacks';

/** A sequence of messages, each sent in response to the previous one. */
type Trail = TrackedMessage[];

export class ProbeTrace {
  /**
   * The message sequences of the probe: first the direct ping and ack, then for each helper node
   * its ping request, ping, ack and forwarded ack.
   */
  private readonly trails: Trail[] = [];
  /** True once a direct or forwarded ack has reached the observer. */
  isAnswered = false;
  private readonly messages = new MessageTracker();
  /** Id of the timer event that starts the indirect pings. */
  private helpId = 0;
  /**
   * Maps the ID of each `delivered` event to the message sequence that contains the delivered
   * message.
   */
  private readonly arrivals = new Map<number, Trail>();

  /**
   * @param observer the probing node
   * @param root id of the timer event that started the probe
   */
  constructor(
    readonly observer: Address,
    private readonly root: number,
  ) {}

  get all(): readonly TrackedMessage[] {
    return this.trails.flat();
  }

  on(event: EventView): void {
    const { kind, id, cause } = event;
    if (kind === 'timer') {
      if (event.data === 'help' && cause === this.root) this.helpId = id;
    } else if (kind === 'sent') this.onSent(event);
    else if (kind === 'delivered' || kind === 'lost' || kind === 'dropped') {
      const message = this.messages.recordFate(event);
      if (message?.fate !== 'arrived') return;
      this.arrivals.set(
        id,
        this.trails.find((trail) => trail.includes(message))!,
      );
      this.isAnswered ||= message.type === 'ack' && message.to === nodeName(this.observer);
    }
  }

  /**
   * Describes what lost or delayed each of the probe's paths.
   * @param failure the suspicion, after which nothing is a reason for it
   */
  describeFailure(failure: Moment, context: ExplainContext): string[] {
    const setbacks = this.trails.flatMap((trail) => {
      const all = trail
        .filter(({ id }) => id < failure.id)
        .flatMap((message) => setbacksOf(message, failure.time));
      // A path that an innocent step has ended says nothing about its other hops.
      const isLost = all.some(({ ticks }) => ticks === Infinity);
      const own = isLost ? all : all.filter((each) => !isInnocent(each, context));
      const longest = maxBy(own, ({ ticks }) => ticks);
      const injected = maxBy(
        own.filter(({ steps }) => steps.length > 0),
        ({ ticks }) => ticks,
      );
      return (isLost ? longest : (injected ?? longest)) ?? [];
    });
    return describeSetbacks('In the probe that failed,', setbacks, context);
  }

  /** Describes the direct ping and each indirect ping on a line of its own. */
  lines(member: string, context: ExplainContext): string[] {
    const [direct = [], ...helped] = this.trails;
    const [ping] = direct;
    if (ping === undefined) return [];
    const observer = nodeName(this.observer);
    const pinged = `${observer} pinged ${member} at ${timeOf(ping.sentAt, context)}`;
    const lines = [
      `${pinged}${idSuffix(`event ${ping.id}`, context)}: ${describeTrail(direct, member, context)}.`,
    ];
    if (helped.length === 0) return [...lines, `${observer} requested no indirect pings.`];
    const requests = helped.map(([request]) => request!);
    const names = joinWithAnd(requests.map(({ to }) => to));
    return [
      ...lines,
      `At ${timeOf(requests[0]!.sentAt, context)}, ${observer} asked ${names} to ping ${member} on its behalf:`,
      ...helped.map((trail) => `  ${trail[0]!.to}: ${describeTrail(trail, member, context)}.`),
    ];
  }

  private onSent(event: EventView<'sent'>): void {
    const trail = this.trailOf(event);
    if (trail === undefined) return;
    const message = this.messages.track(event);
    if (message !== undefined) trail.push(message);
  }

  private trailOf(event: EventView<'sent'>): Trail | undefined {
    const { cause, node } = event;
    const type = messageTypeOf(event);
    const isBegin =
      type === 'pingRequest'
        ? cause === this.helpId
        : type === 'ping' && cause === this.root && node === this.observer;
    if (isBegin) {
      const trail: Trail = [];
      this.trails.push(trail);
      return trail;
    }
    return type === 'ping' || type === 'ack' ? this.arrivals.get(cause) : undefined;
  }
}

/**
 * Describes the messages of one direct or indirect ping: `the request arrived at 83 ms; its ping
 * was lost at 83 ms (1% network loss)`.
 */
function describeTrail(trail: Trail, member: string, context: ExplainContext): string {
  const hops = trail.map((message, i) => {
    const { type, from } = message;
    const whose = from === member ? `${member}'s ack` : 'the forwarded ack';
    const ping = i === 0 ? 'the ping' : 'its ping';
    const what = type === 'pingRequest' ? 'the request' : type === 'ping' ? ping : whose;
    return `${what} ${describeFate(message, context)}`;
  });
  const last = trail.at(-1)!;
  const isSilent = last.fate === 'arrived' && last.type !== 'ack';
  return hops.join('; ') + (isSilent ? ' but was not answered' : '');
}
