/**
 * Membership by accrual failure detection (Hayashibara, Defago, Yared and Katayama, 2004; Cassandra,
 * Akka). Every node sends its heartbeat to every member once a period, and learns from the intervals
 * at which those of each member come how long a silence is too long: when its suspicion level phi
 * reaches the threshold, the member is suspected, and some time after that removed. A node that hears
 * it was removed returns under a newer incarnation.
 */

import type { Address } from '../../address';
import type { Host, TimerId, TimerKind } from '../../host';
import type { Message } from '../../message';
import { HeartbeatBase, PERIOD } from '../heartbeat-base';
import {
  bytesForRows,
  type HeartbeatMessage,
  ROW_WORDS,
  type Rows,
  rowsThatFit,
  RowWriter,
} from '../heartbeat-messages';
import { firstOfBoot } from '../incarnations';
import type { MembershipListener, MemberState } from '../membership';
import { type AccrualOptions, firstIntervals, isSample, silenceLimit } from './accrual';
import type { Intervals } from './intervals';
import type { BeatMessage } from './phi-messages';

/** The parameters of accrual detection. */
export interface PhiOptions extends AccrualOptions {
  /** Contact addresses; a node that is one of them starts a group by itself. */
  readonly introducers: readonly Address[];
  /** Ticks that a member is suspected until it is removed. */
  readonly removeTicks: number;
  /** Ticks between two requests to join while none was answered. */
  readonly joinRetryTicks: number;
}

interface Member {
  readonly address: Address;
  incarnation: number;
  sequence: number;
  state: MemberState;
  /** When it was heard of last. */
  heardAt: number;
  /** When it was suspected. */
  suspectedAt: number;
  readonly intervals: Intervals;
  /** Looks at it when its silence may be too long; undefined once it is removed. */
  look: TimerId | undefined;
  /** When that is due. */
  dueAt: number;
}

/** Of a message about a member. */
export const LEAST_MESSAGE_BYTES = bytesForRows(1);
const SILENCE: TimerKind = { name: 'silence', layer: 'membership' };

export class Phi extends HeartbeatBase<PhiOptions> {
  private readonly others = new Map<Address, Member>();
  private readonly limitOf: (intervals: Intervals) => number;
  private readonly writer = new RowWriter();
  protected incarnation: number;
  protected heartbeat = 0;

  constructor(host: Host, options: PhiOptions, listener: MembershipListener) {
    super(host, options, listener);
    if (host.maxMessageBytes < LEAST_MESSAGE_BYTES) {
      throw new RangeError(`a message of ${host.maxMessageBytes} bytes does not hold a row`);
    }
    this.incarnation = firstOfBoot(host.boot);
    this.limitOf = silenceLimit(options);
  }

  stateOf(member: Address): MemberState | undefined {
    return member === this.host.self ? 'alive' : this.others.get(member)?.state;
  }

  *members(): Iterable<Address> {
    yield this.host.self;
    for (const { address, state } of this.others.values()) if (state !== 'removed') yield address;
  }

  override onMessage(from: Address, received: Message): boolean {
    const message = received as BeatMessage | HeartbeatMessage;
    switch (message.kind) {
      case 'beat':
        this.onBeat(from, message.incarnation, message.sequence);
        return true;
      case 'joinReply':
        this.contact.inGroup = true;
        this.merge(from, message.rows);
        return true;
      default:
        return super.onMessage(from, received);
    }
  }

  onTimer(kind: TimerKind, data: number): void {
    if (kind === PERIOD) this.beat();
    else if (kind === SILENCE) this.lookAt(this.others.get(data)!);
    else this.contactIntroducers();
  }

  inspect(): unknown {
    return Array.from(this.others.values(), ({ address, state, incarnation, ...member }) => ({
      member: address,
      state,
      incarnation,
      heardAt: member.heardAt,
      limit: this.limitOf(member.intervals),
    }));
  }

  private beat(): void {
    this.host.setTimer(this.options.periodTicks, PERIOD);
    const { incarnation } = this;
    const beat: BeatMessage = { kind: 'beat', incarnation, sequence: ++this.heartbeat };
    this.sendToView(beat);
    this.tellOneRemoved(beat);
  }

  /**
   * One that was removed is told that this node is there. Where two have removed each other, as after a
   * partition, nothing else would pass between them.
   */
  private tellOneRemoved(beat: BeatMessage): void {
    const all = [...this.others.values()];
    const removed = all.filter(({ state }) => state === 'removed');
    if (removed.length === 0) return;
    this.host.send(removed[this.host.random.below(removed.length)]!.address, beat);
  }

  private onBeat(from: Address, incarnation: number, sequence: number): void {
    const member = this.others.get(from);
    if (member === undefined || incarnation > member.incarnation) {
      this.hearOf(from, incarnation);
      this.others.get(from)!.sequence = sequence;
      this.showItself(from);
      return;
    }
    if (incarnation < member.incarnation || sequence <= member.sequence) return;
    member.sequence = sequence;
    if (member.state === 'removed') this.notifyOfRemoval(from, incarnation);
    else this.hear(member);
  }

  private hear(member: Member): void {
    const now = this.host.monotonicNow();
    const interval = now - member.heardAt;
    const wasSuspected = member.state === 'suspected';
    if (isSample(this.options, interval, wasSuspected)) member.intervals.add(interval);
    if (wasSuspected) this.tellAliveAgain(member);
    member.heardAt = now;
    // Mostly the time of the next look has moved on, and it is set anew when it comes.
    const due = now + this.limitOf(member.intervals);
    if (due < member.dueAt) this.awaitSilence(member, due);
  }

  /** Its silence was too long for what was known when this was set: is it still? */
  private lookAt(member: Member): void {
    const now = this.host.monotonicNow();
    const limit = this.limitOf(member.intervals);
    if (member.state === 'alive' && now - member.heardAt >= limit) this.suspect(member);
    const isSuspected = member.state === 'suspected';
    const due = isSuspected
      ? member.suspectedAt + this.options.removeTicks
      : member.heardAt + limit;
    if (isSuspected && due <= now) this.remove(member);
    else this.awaitSilence(member, due);
  }

  private awaitSilence(member: Member, due: number): void {
    if (member.look !== undefined) this.host.cancel(member.look);
    member.look = this.host.setTimer(due - this.host.monotonicNow(), SILENCE, member.address);
    member.dueAt = due;
  }

  /** A member that is new, or alive under an incarnation that is news. */
  private hearOf(address: Address, incarnation: number): void {
    const known = this.others.get(address);
    const isReturn = known !== undefined && known.state !== 'removed';
    if (known?.state === 'suspected') this.tellAliveAgain(known);
    if (known?.look !== undefined) this.host.cancel(known.look);
    const intervals = firstIntervals(this.options);
    const heardAt = this.host.monotonicNow();
    const member: Member = {
      address,
      incarnation,
      sequence: 0,
      state: 'alive',
      heardAt,
      suspectedAt: heardAt,
      intervals,
      look: undefined,
      dueAt: heardAt,
    };
    this.others.set(address, member);
    this.awaitSilence(member, heardAt + this.limitOf(intervals));
    const kind = isReturn ? 'returned' : 'joined';
    if (!isReturn) this.viewSize++;
    this.record({ kind, member: address, incarnation });
    this.listener[kind](address, incarnation);
  }

  private tellAliveAgain(member: Member): void {
    member.state = 'alive';
    this.record({ kind: 'aliveAgain', member: member.address });
    this.listener.aliveAgain(member.address);
  }

  private suspect(member: Member): void {
    member.state = 'suspected';
    member.suspectedAt = this.host.monotonicNow();
    this.record({ kind: 'suspected', member: member.address });
    this.listener.suspected(member.address);
  }

  private remove(member: Member): void {
    this.takeOut(member);
    this.record({ kind: 'removed', member: member.address, incarnation: member.incarnation });
    this.listener.removed(member.address);
  }

  /** A member goes: what it said before never brings it back. */
  protected handleLeave(address: Address, incarnation: number): void {
    const member = this.others.get(address);
    if (member === undefined || member.state === 'removed') return;
    if (member.incarnation > incarnation) return;
    member.incarnation = incarnation;
    this.takeOut(member);
    this.record({ kind: 'left', member: address, incarnation });
    this.listener.left(address);
  }

  private takeOut(member: Member): void {
    if (member.look !== undefined) this.host.cancel(member.look);
    member.look = undefined;
    member.state = 'removed';
    this.viewSize--;
  }

  /** Adds one random member, whose reply makes up for any lost part of an earlier reply. */
  protected override joinTargets(): Address[] {
    const targets = super.joinTargets();
    const members = [...this.members()].slice(1);
    if (members.length > 0) targets.push(members[this.host.random.below(members.length)]!);
    return targets;
  }

  protected handleJoin(from: Address, incarnation: number): void {
    const known = this.others.get(from);
    if (known === undefined || incarnation > known.incarnation) this.hearOf(from, incarnation);
    else if (known.state === 'removed') this.notifyOfRemoval(from, known.incarnation);
    this.forEachPart((rows) => {
      this.sendTo(from, { kind: 'joinReply', rows });
    });
  }

  /**
   * Another's view says to whom this node has to show itself. Who lives answers, and only its own
   * heartbeat brings it into the view: taken at another's word, a dead member would be new again to
   * each newcomer, and to those that ask this one.
   */
  private merge(from: Address, { words, start, end }: Rows): void {
    for (let i = start; i < end; i += ROW_WORDS) {
      const address = words[i]!;
      const told = words[i + 1]!;
      const known = this.others.get(address);
      if (address === this.host.self) this.outliveIfNewer(told);
      else if (known !== undefined && told <= known.incarnation) continue;
      else if (address === from) this.hearOf(address, told);
      else this.showItself(address);
    }
  }

  /** Sends the latest heartbeat, which is none to those that had it. */
  private showItself(to: Address): void {
    const beat: BeatMessage = {
      kind: 'beat',
      incarnation: this.incarnation,
      sequence: this.heartbeat,
    };
    this.host.send(to, beat);
  }

  private outliveIfNewer(incarnation: number): void {
    if (incarnation > this.incarnation) this.refute(incarnation);
  }

  /** Cuts the view into as few messages as hold it. */
  private forEachPart(use: (rows: Rows) => void): void {
    const capacity = rowsThatFit(this.host.maxMessageBytes);
    const members = [...this.members()];
    for (let first = 0; first < members.length; first += capacity) {
      const part = members.slice(first, first + capacity);
      this.writer.begin(part.length);
      for (const member of part) {
        const other = this.others.get(member);
        this.writer.add(member, other?.incarnation ?? this.incarnation, other?.sequence ?? 0);
      }
      use(this.writer.finish());
    }
  }

  private sendToView(beat: BeatMessage): void {
    for (const { address, state } of this.others.values()) {
      if (state !== 'removed') this.host.send(address, beat);
    }
  }
}
