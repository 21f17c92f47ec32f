/**
 * The emulated network: delay, loss, duplication, reordering, capacity limits and per-link rules.
 * The network does not inspect payloads. It sees only each message's size, digest and type number.
 *
 * Whether a message arrives is decided when it is sent. The network checks, in this order: global
 * limits, losses that the scenario specifies, cut links, random loss, link capacity, and links on
 * which delivery is suspended. Later changes to a link do not affect messages already in flight.
 */

import { unwrap } from '../envelope';
import type { Delay, ZoneDelay } from './delay';
import {
  DROP_REASONS,
  type DropReason,
  type EventLog,
  KERNEL_EVENTS,
  type Service,
} from '../../host/base/events';
import { isClient } from '../../host/base/address';
import { isSegmentKind } from '../../host/base/segment';
import type { LinkGuarantees } from './link-guarantees';
import { LinkLoad } from './link-load';
import { LinkRules } from './link-rules';
import type { LinkRule, LinkSettings } from './links';
import type { FilteredMessage } from './message-filter';
import { isRandomized, MessageRandomness } from './message-randomness';
import type { RandomRoot } from '../random';
import { SendOrder } from './send-order';
import { HostWaits } from './transits/host-waits';
import { MessageTransit } from './transits/message-transit';

/** The course's size limit. Without a limit, the built-in protocols split their lists at this size. */
export const COURSE_MESSAGE_BYTES = 3983;

/** Network settings for all links. */
export interface NetworkOptions {
  /** Message latency. A variable latency reorders messages on a link. */
  readonly delay: Delay;
  /** Message latency between hosts in different zones. Default: `delay`. */
  readonly zoneDelay?: ZoneDelay;
  /** With `local`, a host's messages to itself have no delay, loss or limit. Default: `network`. */
  readonly selfMessages?: 'network' | 'local';
  /**
   * Whether a process that has ended closes its connections and refuses new ones. Default: false,
   * so that its clients and peers wait for their timeouts.
   */
  readonly refuseConnections?: boolean;
  /**
   * Random message loss: the probability from 0 to 1, and the first and last tick in which it
   * applies.
   */
  readonly loss?: {
    readonly probability: number;
    readonly firstTick: number;
    readonly lastTick: number;
  };
  /**
   * The fraction of messages that are delivered twice, from 0 to 1. The duplicate has its own
   * delay, and is not created if the link or the network is at capacity.
   */
  readonly duplicate?: number;
  /** Fraction of messages delayed twice so that later ones overtake them, from 0 to 1. */
  readonly reorder?: number;
  /** Maximum messages in flight on one directed link. Further messages are dropped. */
  readonly linkCapacity?: number;
  /**
   * The maximum message size in bytes. Larger messages are dropped, unless they can be fragmented.
   * Default: no limit.
   */
  readonly maxMessageBytes?: number;
  /** Whether that limit applies to the requests, replies and datagrams of plug-ins. Default: true. */
  readonly limitRequests?: boolean;
  /** With `shared`, `localhost` reaches whichever machine listens on the port. Default: `own`. */
  readonly localhost?: 'own' | 'shared';
  /** Whether the TCP reads of plug-ins are split at random. Default: true. */
  readonly splitReads?: boolean;
  /**
   * The maximum number of messages in flight on all links, including messages queued on suspended
   * links. Further messages are dropped.
   */
  readonly maxInFlight: number;
}

/**
 * A message with its size, digest and type. Valid only during `send`, because the object is reused.
 */
export interface Parcel extends FilteredMessage {
  readonly content: unknown;
  /** The message size in bytes, as reported in traffic statistics. */
  readonly bytes: number;
  /** The size compared with `maxMessageBytes`, if it differs from `bytes`. */
  readonly encodedBytes?: number;
  /** Whether an oversized message is fragmented. Its fragments arrive together or not at all. */
  readonly isDivisible?: boolean;
  /** Whether `limitRequests` decides if it has a size limit. */
  readonly isRequest?: boolean;
  readonly type: number;
  readonly digestLow: number;
  readonly digestHigh: number;
}

/**
 * Network totals. `sent` plus `duplicated` equals the messages delivered, lost, dropped or in
 * flight, except that a message of an unknown kind counts as both delivered and dropped.
 */
export interface NetworkCounts {
  sent: number;
  /** The number of extra messages created by duplication. */
  duplicated: number;
  delivered: number;
  /** The number of messages lost at random or by a scenario's `lose` step. */
  lost: number;
  /** Total encoded size of all sent messages. */
  bytes: number;
  /**
   * The number of dropped messages by reason, such as a limit, a partition or a receiver that was
   * down.
   */
  readonly dropped: Record<DropReason, number>;
}

/** A kind of message that was dropped for its size, and the size of the largest one. */
export interface Oversized {
  readonly kind: string;
  readonly bytes: number;
}

/** Message types are numbered below this. */
export const TYPES = 256;
/** No rule that names kinds of message applies to a reset. */
const RESET: FilteredMessage = { kind: '' };

/** `sentId` is the ID of the `sent` event. It is given only if the message has a time of arrival. */
type MessageVisitor = (from: number, to: number, content: unknown, sentId?: number) => void;

/** The services that the kernel provides to the network. */
export interface Transport {
  /** Returns a node's current boot number. A message sent now is delivered only to that boot. */
  bootOf(node: number): number;
  /** Schedules a delivery after `ticks`. */
  scheduleDelivery(
    from: number,
    to: number,
    boot: number,
    type: number,
    content: unknown,
    sentId: number,
    ticks: number,
    bytes: number,
  ): void;
  /** Visits every scheduled, undelivered message, in no particular order. */
  forEachInFlight(visit: MessageVisitor): void;
}

/** A message that is waiting because a link rule with `hold` has suspended delivery on its link. */
interface HeldMessage {
  readonly from: number;
  readonly to: number;
  readonly boot: number;
  readonly parcel: Parcel;
  readonly sentId: number;
  readonly time: number;
  readonly order: number;
  readonly transit: MessageTransit | undefined;
}

export class EmulNet {
  readonly oversized = new Map<string, Oversized>();
  readonly counts: NetworkCounts = {
    sent: 0,
    duplicated: 0,
    delivered: 0,
    lost: 0,
    bytes: 0,
    dropped: {
      'too large': 0,
      'network full': 0,
      'nobody there': 0,
      'unknown kind': 0,
      cut: 0,
      'link full': 0,
      'mailbox full': 0,
      'queue full': 0,
    },
  };
  /** The number of messages that each node has sent, starting with n1. */
  readonly sentByNode: Float64Array;
  private inFlight = 0;
  /** The number of messages sent, by message type: first by all hosts, then by clients alone. */
  private readonly sentOfType = new Float64Array(2 * TYPES);
  private readonly bytesOfType = new Float64Array(2 * TYPES);
  private readonly order = new SendOrder();
  private readonly draws: MessageRandomness;
  private readonly rules = new LinkRules();
  /** The default link settings for ticks in which `options.loss` does not apply. */
  private readonly lossless: LinkSettings;
  private readonly lossy: LinkSettings;
  /**
   * The delay of every message on a default link, if that delay is constant and the link has no
   * duplication, reordering or capacity limit. Otherwise 0, which disables the fast path for
   * sending.
   */
  private fastPathTicks: number;
  /**
   * Individual messages that the scenario specifies to be lost, keyed by the tick in which they are
   * sent. Each has the ID of its step.
   */
  private readonly plannedLosses = new Map<number, Map<string, string | undefined>>();
  /** When each sender will have transmitted its messages on links with a limited bandwidth. */
  private readonly busyUntil = new Map<number, number>();
  private held: HeldMessage[] = [];
  /**
   * The number of messages in flight on each link. Tracked only once some link has a capacity
   * limit.
   */
  private load: LinkLoad | undefined;
  /** Undefined unless transits are recorded. */
  private hostWaits: Map<number, HostWaits> | undefined;

  /**
   * @param nodes the number of nodes, whose addresses start at 1
   * @param hasLinks returns true for the addresses of clients and other endpoints that are not nodes
   */
  constructor(
    private readonly options: NetworkOptions,
    private readonly nodes: number,
    random: RandomRoot,
    private readonly log: EventLog,
    private readonly transport: Transport,
    private readonly hasLinks: (address: number) => boolean = () => false,
    private readonly guarantees?: LinkGuarantees,
  ) {
    this.sentByNode = new Float64Array(nodes);
    this.draws = new MessageRandomness(random);
    const { delay, loss, duplicate = 0, reorder = 0, linkCapacity: capacity = Infinity } = options;
    this.lossless = {
      delay,
      loss: 0,
      duplicate,
      reorder,
      capacity,
      bandwidth: Infinity,
      cut: false,
      hold: false,
    };
    this.lossy = { ...this.lossless, loss: loss?.probability ?? 0 };
    if (capacity !== Infinity) this.load = new LinkLoad();
    const isPlain = capacity === Infinity && !isRandomized(this.lossless) && !guarantees;
    this.fastPathTicks = isPlain && delay.distribution === 'constant' ? delay.ticks : 0;
  }

  /** Gives each later `sent` event a `transit`. This changes no event. */
  recordTransits(): void {
    this.hostWaits ??= new Map();
    this.fastPathTicks = 0;
  }

  /** Returns the record of a host's waits, or undefined unless transits are recorded. */
  waitsAt(host: number): HostWaits | undefined {
    if (this.hostWaits?.has(host) === false) this.hostWaits.set(host, new HostWaits());
    return this.hostWaits?.get(host);
  }

  /** Adds a named link rule. Throws if a rule with this name exists. */
  addRule(name: string, rule: LinkRule): void {
    this.rules.add(name, rule);
    if (rule.capacity !== undefined) this.load ??= this.countLoad();
    this.releaseHeld(rule);
  }

  /**
   * Removes a link rule. If the rule had suspended delivery, the queued messages are sent, unless
   * another rule still suspends their link. Throws if no rule has this name.
   */
  removeRule(name: string): void {
    this.releaseHeld(this.rules.remove(name));
  }

  /** Whether the named rule has matched any message. */
  hasMatched(name: string): boolean {
    return this.rules.hasMatched(name);
  }

  /**
   * Marks one future message to be lost, regardless of link rules. Of the messages that `from`
   * sends to `to` in tick `time`, it selects the one at index `order`. Throws if that tick has
   * passed.
   */
  lose(from: number, to: number, time: number, order: number, step?: string): void {
    if (time < this.log.time) {
      throw new RangeError(`cannot lose a message of tick ${time}: it is tick ${this.log.time}`);
    }
    const inTick = this.plannedLosses.getOrInsertComputed(time, () => new Map());
    inTick.set(nameOf(from, to, order), step);
  }

  /** Whether a message that was selected with `lose` has been sent and lost. */
  isLost(from: number, to: number, time: number, order: number): boolean {
    return this.plannedLosses.get(time)?.has(nameOf(from, to, order)) === false;
  }

  /**
   * Sends a message, deciding immediately whether it is lost and when it arrives. After that, it is
   * dropped only if the receiver is down or has restarted.
   */
  send(from: number, to: number, parcel: Parcel): void {
    const { bytes, type, content } = parcel;
    const transit = this.hostWaits && this.beginTransit(from, to, parcel);
    const sentId = this.log.emit(
      KERNEL_EVENTS.sent,
      from,
      to,
      bytes,
      type,
      unwrap(content),
      parcel.digestLow,
      parcel.digestHigh,
    );
    this.counts.sent++;
    this.counts.bytes += bytes;
    this.sentOfType[type]!++;
    this.bytesOfType[type]! += bytes;
    if (from <= this.nodes) this.sentByNode[from - 1]!++;
    else if (isClient(from)) {
      this.sentOfType[TYPES + type]!++;
      this.bytesOfType[TYPES + type]! += bytes;
    }
    const exists = (to >= 1 && to <= this.nodes) || this.hasLinks(to);
    // Assign a sequence number even to a message that is dropped, so that an overloaded network
    // does not change the random decisions for other messages.
    if (exists) this.order.add(from, to, this.log.time);
    if (from === to && this.options.selfMessages === 'local') {
      this.enter(from, to);
      const boot = this.transport.bootOf(to);
      this.transport.scheduleDelivery(from, to, boot, type, content, sentId, 0, bytes);
    } else if (this.partsOf(parcel) > 1 && parcel.isDivisible !== true) {
      const { kind, encodedBytes = bytes } = parcel;
      if (encodedBytes > (this.oversized.get(kind)?.bytes ?? 0))
        this.oversized.set(kind, { kind, bytes: encodedBytes });
      this.drop('too large', from, to, type, sentId);
    } else if (this.inFlight >= this.options.maxInFlight) {
      this.drop('network full', from, to, type, sentId);
    } else if (!exists) this.drop('nobody there', from, to, type, sentId);
    else this.accept(from, to, parcel, sentId, transit);
  }

  /**
   * Returns the delay of a connection's reset, or undefined if the link lets nothing through. Partial
   * loss does not stop a reset, because TCP repeats it.
   */
  resetDelayOf(from: number, to: number): Delay | undefined {
    const { cut, hold, loss, delay } = this.linkOf(from, to, RESET);
    return cut || hold || loss === 1 ? undefined : delay;
  }

  /**
   * Whether a link now cuts, holds or loses all messages of a kind. Unlike `linkOf`, this does not
   * count as a use of its rules.
   */
  isBlocked(from: number, to: number, kind: string): boolean {
    const ruleFor = (setting: 'cut' | 'hold' | 'loss') =>
      this.rules.deciding(setting, from, to, { kind })[0];
    const { loss } = ruleFor('loss') ?? this.defaultLink;
    return loss === 1 || (ruleFor('cut') ?? ruleFor('hold')) !== undefined;
  }

  private beginTransit(from: number, to: number, parcel: Parcel): MessageTransit {
    const { kind, name = kind, operations } = parcel;
    const transit = new MessageTransit(
      this.log.time,
      this.waitsAt(from)!,
      this.waitsAt(to)!,
      this.transport.bootOf(to),
      (setting) => this.rules.deciding(setting, from, to, { kind, name, operations }),
    );
    this.log.attach(transit);
    return transit;
  }

  /** Counts another copy of a message in flight. */
  countDuplicate(from: number, to: number): void {
    this.counts.duplicated++;
    this.enter(from, to);
  }

  /** Records the delivery of a message that has left the network, and returns its event id. */
  recordDelivery(
    from: number,
    to: number,
    type: number,
    sentId: number,
    service?: Service,
  ): number {
    this.counts.delivered++;
    this.log.cause = sentId;
    return this.log.emit(KERNEL_EVENTS.delivered, to, from, sentId, type, service, 0, 0);
  }

  /** Drops a message on arrival, for example because the receiver is down. */
  purge(
    from: number,
    to: number,
    type: number,
    sentId: number,
    reason: DropReason = 'nobody there',
  ): void {
    this.leave(from, to);
    this.drop(reason, from, to, type, sentId);
  }

  /** Visits each message that has been sent but not delivered, including those that are held. */
  forEachUndelivered(visit: MessageVisitor): void {
    this.transport.forEachInFlight(visit);
    for (const { from, to, parcel } of this.held) visit(from, to, parcel.content);
  }

  /** Drops the held messages that a sender sent before an event, if they are of this kind. */
  dropHeld(sender: number, kind: string, beforeId: number): void {
    const isDropped = ({ from, parcel, sentId }: HeldMessage) =>
      from === sender && parcel.kind === kind && sentId < beforeId;
    const dropped = this.held.filter(isDropped);
    this.held = this.held.filter((message) => !isDropped(message));
    for (const { from, to, parcel, sentId } of dropped)
      this.purge(from, to, parcel.type, sentId, 'cut');
  }

  sentByClients(type: number): { readonly sent: number; readonly bytes: number } {
    return this.sentOf(TYPES + type);
  }

  sentOf(type: number): { readonly sent: number; readonly bytes: number } {
    return { sent: this.sentOfType[type]!, bytes: this.bytesOfType[type]! };
  }

  /**
   * Applies the link's settings to a sent message. The message is discarded if packet loss hits it
   * or the link is cut or full, buffered if the link is on hold, and otherwise scheduled for
   * delivery.
   */
  private accept(
    from: number,
    to: number,
    parcel: Parcel,
    sentId: number,
    transit: MessageTransit | undefined,
  ): void {
    const { time } = this.log;
    const { type, content, bytes } = parcel;
    const link = this.linkOf(from, to, parcel);
    if (link === this.lossless && this.fastPathTicks > 0 && this.plannedLosses.size === 0) {
      this.enter(from, to);
      const boot = this.transport.bootOf(to);
      this.transport.scheduleDelivery(
        from,
        to,
        boot,
        type,
        content,
        sentId,
        this.fastPathTicks,
        bytes,
      );
      return;
    }
    const inTick = this.plannedLosses.size === 0 ? undefined : this.plannedLosses.get(time);
    const isCounted = isRandomized(link) || link.hold || inTick !== undefined;
    const order = isCounted ? this.order.ofLast() : 0;
    if (inTick?.has(nameOf(from, to, order)) === true) {
      transit?.loseTo(inTick.get(nameOf(from, to, order)));
      inTick.delete(nameOf(from, to, order));
      this.loseNow(from, to, type, sentId);
    } else if (link.cut) {
      transit?.discard('cut', link);
      this.drop('cut', from, to, type, sentId);
    } else if (this.draws.isLost(link, from, to, time, order, this.partsOf(parcel))) {
      transit?.discard('loss', link);
      this.loseNow(from, to, type, sentId);
    } else if (this.isFull(link, from, to)) {
      transit?.discard('capacity', link);
      this.drop('link full', from, to, type, sentId);
    } else {
      this.enter(from, to);
      const boot = this.transport.bootOf(to);
      if (link.hold)
        this.hold({ from, to, boot, parcel: { ...parcel }, sentId, time, order, transit });
      else this.depart(link, from, to, boot, parcel, sentId, time, order, transit);
    }
  }

  /** Schedules the delivery of a message, and of a second copy if the link duplicates it. */
  private depart(
    link: LinkSettings,
    from: number,
    to: number,
    boot: number,
    { kind, type, content, bytes }: Parcel,
    sentId: number,
    time: number,
    order: number,
    transit: MessageTransit | undefined,
  ): void {
    const { draws, transport } = this;
    const sendTicks = this.transmit(link, from, to, bytes, transit);
    const linkTicks = sendTicks + draws.ticks(link, from, to, time, order);
    const ticks = this.delayOf(from, to, kind, linkTicks);
    transit?.depart(this.log.time, sendTicks, [
      sendTicks + draws.ticks({ ...link, reorder: 0 }, from, to, time, order),
      linkTicks,
      ticks,
    ]);
    transport.scheduleDelivery(from, to, boot, type, content, sentId, ticks, bytes);
    if (!draws.isDuplicated(link, from, to, time, order)) return;
    if (this.inFlight >= this.options.maxInFlight || this.isFull(link, from, to)) return;
    this.countDuplicate(from, to);
    const drawnTicks = sendTicks + draws.copyTicks(link, from, to, time, order);
    const copyTicks = this.delayOf(from, to, kind, drawnTicks);
    transit?.duplicate(this.log.time + copyTicks);
    transport.scheduleDelivery(from, to, boot, type, content, sentId, copyTicks, bytes);
  }

  private delayOf(from: number, to: number, kind: string, ticks: number): number {
    return this.guarantees?.delayOf(from, to, kind, this.log.time, ticks) ?? ticks;
  }

  private hold(message: HeldMessage): void {
    this.held.push(message);
    message.transit?.hold(this.log.time);
    this.guarantees?.noteHeld(message.from, message.to, message.parcel.kind);
  }

  /** Returns the whole ticks until a message has left its sender. */
  private transmit(
    { bandwidth }: LinkSettings,
    from: number,
    to: number,
    bytes: number,
    transit: MessageTransit | undefined,
  ): number {
    if (bandwidth === Infinity || from === to) return 0;
    const { time } = this.log;
    const ticks = (1_000 * bytes) / bandwidth;
    const sentAt = Math.max(time, this.busyUntil.get(from) ?? 0) + ticks;
    transit?.transmit(sentAt, ticks);
    this.busyUntil.set(from, sentAt);
    return Math.floor(sentAt - time);
  }

  /** Sends the queued messages whose links are no longer suspended, in their original order. */
  private releaseHeld(changed: Partial<LinkSettings>): void {
    if (changed.hold === undefined && (changed.cut === undefined || !this.guarantees)) return;
    this.guarantees?.clearHeld();
    const waiting = this.held;
    this.held = [];
    for (const message of waiting) {
      const { from, to, boot, parcel, sentId, time, order, transit } = message;
      const link = this.linkOf(from, to, parcel);
      if (link.hold) this.hold(message);
      else this.depart(link, from, to, boot, parcel, sentId, time, order, transit);
    }
  }

  private partsOf({ kind, bytes, encodedBytes = bytes, isRequest }: Parcel): number {
    const { maxMessageBytes = Infinity, limitRequests } = this.options;
    if (encodedBytes <= maxMessageBytes || (isRequest === true && limitRequests === false))
      return 1;
    // TCP would retransmit only the parts that were lost.
    return isSegmentKind(kind) ? 1 : Math.ceil(encodedBytes / maxMessageBytes);
  }

  private get defaultLink(): LinkSettings {
    const { loss } = this.options;
    const { time } = this.log;
    const isCalm = loss === undefined || time < loss.firstTick || time > loss.lastTick;
    return isCalm ? this.lossless : this.lossy;
  }

  private linkOf(from: number, to: number, message: FilteredMessage): LinkSettings {
    const link = this.rules.applyTo(this.defaultLink, from, to, message);
    return this.guarantees?.settingsOf(link, from, to, message.kind) ?? link;
  }

  private isFull(link: LinkSettings, from: number, to: number): boolean {
    return this.load !== undefined && this.load.of(from, to) >= link.capacity;
  }

  private enter(from: number, to: number): void {
    this.inFlight++;
    this.load?.add(from, to);
  }

  /** Frees the capacity that a message in flight has used. */
  leave(from: number, to: number): void {
    this.inFlight--;
    this.load?.remove(from, to);
  }

  /** Counts the messages already in flight on each link, when a capacity limit is first applied. */
  private countLoad(): LinkLoad {
    const load = new LinkLoad();
    this.forEachUndelivered((from, to) => {
      load.add(from, to);
    });
    return load;
  }

  private loseNow(from: number, to: number, type: number, sentId: number): void {
    this.counts.lost++;
    this.emitCausedBy(sentId, KERNEL_EVENTS.lost, from, to, sentId, type);
  }

  /** Records the drop of a message that is not in flight. */
  drop(reason: DropReason, from: number, to: number, type: number, sentId: number): void {
    this.counts.dropped[reason]++;
    const number = DROP_REASONS.indexOf(reason);
    this.emitCausedBy(sentId, KERNEL_EVENTS.dropped, from, to, number, type);
  }

  private emitCausedBy(
    sentId: number,
    kind: number,
    node: number,
    a: number,
    b: number,
    c: number,
  ): void {
    const handling = this.log.cause;
    this.log.cause = sentId;
    this.log.emit(kind, node, a, b, c, undefined, 0, 0);
    this.log.cause = handling;
  }
}

/** Returns a key that identifies a message among those sent in the same tick. */
function nameOf(from: number, to: number, order: number): string {
  return `${from} ${to} ${order}`;
}
