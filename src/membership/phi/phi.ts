/**
 * Membership by accrual failure detection (Hayashibara, Defago, Yared and Katayama, 2004; Cassandra,
 * Akka). Each period, every node sends a heartbeat to every member. The receiver tracks the
 * intervals between each member's heartbeats and suspects the member when the suspicion level phi
 * reaches the threshold. A member that stays suspected for `removeTicks` is removed. A node that
 * learns of its own removal rejoins with a higher incarnation.
 */

import type { Address } from '../../host/base/address';
import type { Host, TimerId, TimerKind } from '../../host/host';
import type { Message } from '../../host/base/message';
import { HeartbeatBase, PERIOD } from '../heartbeat/heartbeat-base';
import { bytesForRows, type HeartbeatMessage, rowsThatFit } from '../heartbeat/heartbeat-messages';
import { ROW_WORDS, type Rows, RowWriter, widen } from '../heartbeat/rows';
import { firstIncarnationOfBoot } from '../core/incarnations';
import type { MembershipListener, MemberState } from '../core/membership';
import { type AccrualOptions, initialWindow, isSample, suspicionTimeout } from './accrual';
import type { ArrivalWindow } from './arrival-window';
import type { BeatMessage } from './phi-messages';

/** Parameters of the phi accrual membership protocol. */
export interface PhiOptions extends AccrualOptions {
  /** Seed nodes to join through. A node that is in this list starts a group on its own. */
  readonly introducers: readonly Address[];
  /** Ticks that a member stays suspected before it is removed. */
  readonly removeTicks: number;
  /** Ticks between join requests until the node receives a reply. */
  readonly joinRetryTicks: number;
  /** Ticks between requests for other nodes' views. If it is 0 or omitted, `removeTicks` applies. */
  readonly pullIntervalTicks?: number;
}

interface Member {
  readonly address: Address;
  incarnation: number;
  sequence: number;
  state: MemberState;
  /** Monotonic time of the last heartbeat. */
  heardAt: number;
  /** Monotonic time at which the current suspicion began; meaningful only while suspected. */
  suspectedAt: number;
  readonly intervals: ArrivalWindow;
  /** Timer for the next timeout check. Undefined once the member is removed. */
  timer: TimerId | undefined;
  /** Monotonic time at which `timer` fires. */
  dueAt: number;
}

/** The smallest usable message size limit. A join reply must fit at least one member. */
export const MIN_MESSAGE_BYTES = bytesForRows(1);
const TIMEOUT: TimerKind = { name: 'silence', layer: 'membership' };

export class Phi extends HeartbeatBase<PhiOptions> {
  private readonly others = new Map<Address, Member>();
  private readonly timeoutFor: (intervals: ArrivalWindow) => number;
  private readonly writer = new RowWriter();
  protected incarnation: number;
  protected heartbeat = 0;

  constructor(host: Host, options: PhiOptions, listener: MembershipListener) {
    super(host, options, listener);
    if (host.maxMessageBytes < MIN_MESSAGE_BYTES) {
      throw new RangeError(
        `the message size limit of ${host.maxMessageBytes} bytes is too small: the phi protocol needs at least ${MIN_MESSAGE_BYTES}`,
      );
    }
    this.incarnation = firstIncarnationOfBoot(host.boot);
    this.timeoutFor = suspicionTimeout(options);
  }

  stateOf(member: Address): MemberState | undefined {
    return member === this.host.self ? 'alive' : this.others.get(member)?.state;
  }

  incarnationOf(member: Address): number {
    return member === this.host.self ? this.incarnation : this.others.get(member)!.incarnation;
  }

  silenceOf(member: Address): number {
    const { heardAt, intervals } = this.others.get(member)!;
    // After a burst of delayed heartbeats, the timeout can expire before the next one is due.
    if (this.timeoutFor(intervals) <= this.options.periodTicks) return Infinity;
    return this.host.monotonicNow() - heardAt;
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
        this.introducers.inGroup = true;
        this.merge(from, message.rows);
        return true;
      default:
        return super.onMessage(from, received);
    }
  }

  onTimer(kind: TimerKind, data: number): void {
    if (kind === PERIOD) this.sendHeartbeats();
    else if (kind === TIMEOUT) this.checkTimeout(this.others.get(data)!);
    else this.contactIntroducers();
  }

  inspect(): unknown {
    return Array.from(this.others.values(), ({ address, state, incarnation, ...member }) => ({
      member: address,
      state,
      incarnation,
      heardAt: member.heardAt,
      limit: this.timeoutFor(member.intervals),
    }));
  }

  private sendHeartbeats(): void {
    this.host.setTimer(this.options.periodTicks, PERIOD);
    const { incarnation } = this;
    const beat: BeatMessage = { kind: 'beat', incarnation, sequence: ++this.heartbeat };
    this.sendToView(beat);
    this.probeRemovedNode(beat);
  }

  /**
   * Sends the heartbeat to one random removed member. Without this, two nodes that removed each
   * other during a partition would never communicate again.
   */
  private probeRemovedNode(beat: BeatMessage): void {
    const all = [...this.others.values()];
    const removed = all.filter(({ state }) => state === 'removed');
    if (removed.length === 0) return;
    this.host.send(removed[this.host.random.below(removed.length)]!.address, beat);
  }

  private onBeat(from: Address, incarnation: number, sequence: number): void {
    const member = this.others.get(from);
    if (member === undefined || incarnation > member.incarnation) {
      this.aliveNode(from, incarnation);
      this.others.get(from)!.sequence = sequence;
      this.resendHeartbeat(from);
      return;
    }
    if (incarnation < member.incarnation || sequence <= member.sequence) return;
    member.sequence = sequence;
    if (member.state === 'removed') this.notifyOfRemoval(from, incarnation);
    else this.recordHeartbeat(member);
  }

  private recordHeartbeat(member: Member): void {
    const now = this.host.monotonicNow();
    const interval = now - member.heardAt;
    const wasSuspected = member.state === 'suspected';
    if (isSample(this.options, interval, wasSuspected)) member.intervals.add(interval);
    if (wasSuspected) this.clearSuspicion(member);
    member.heardAt = now;
    // Reschedule the timeout check only if the deadline has moved earlier. If it has moved later,
    // the existing timer fires early and reschedules itself.
    const due = now + this.timeoutFor(member.intervals);
    if (due < member.dueAt) this.scheduleCheck(member, due);
  }

  /**
   * Suspects or removes the member if its deadline has passed, and otherwise reschedules the check.
   */
  private checkTimeout(member: Member): void {
    const now = this.host.monotonicNow();
    const limit = this.timeoutFor(member.intervals);
    if (member.state === 'alive' && now - member.heardAt >= limit) this.suspectNode(member);
    const isSuspected = member.state === 'suspected';
    const due = isSuspected
      ? member.suspectedAt + this.options.removeTicks
      : member.heardAt + limit;
    if (isSuspected && due <= now) this.removeNode(member);
    else this.scheduleCheck(member, due);
  }

  private scheduleCheck(member: Member, due: number): void {
    if (member.timer !== undefined) this.host.cancel(member.timer);
    member.timer = this.host.setTimer(due - this.host.monotonicNow(), TIMEOUT, member.address);
    member.dueAt = due;
  }

  /** Adds a new member, or resets the state of a known member that has a higher incarnation. */
  private aliveNode(address: Address, incarnation: number): void {
    const known = this.others.get(address);
    const isReturn = known !== undefined && known.state !== 'removed';
    if (known?.state === 'suspected') this.clearSuspicion(known);
    if (known?.timer !== undefined) this.host.cancel(known.timer);
    const intervals = initialWindow(this.options);
    const heardAt = this.host.monotonicNow();
    const member: Member = {
      address,
      incarnation,
      sequence: 0,
      state: 'alive',
      heardAt,
      suspectedAt: heardAt,
      intervals,
      timer: undefined,
      dueAt: heardAt,
    };
    this.others.set(address, member);
    this.scheduleCheck(member, heardAt + this.timeoutFor(intervals));
    const kind = isReturn ? 'returned' : 'joined';
    if (!isReturn) this.viewSize++;
    this.record({ kind, member: address, incarnation });
    this.listener[kind](address, incarnation);
  }

  private clearSuspicion(member: Member): void {
    member.state = 'alive';
    this.record({ kind: 'aliveAgain', member: member.address });
    this.listener.aliveAgain(member.address);
  }

  private suspectNode(member: Member): void {
    member.state = 'suspected';
    member.suspectedAt = this.host.monotonicNow();
    this.record({ kind: 'suspected', member: member.address });
    this.listener.suspected(member.address);
  }

  private removeNode(member: Member): void {
    this.removeFromView(member);
    this.record({ kind: 'removed', member: member.address, incarnation: member.incarnation });
    this.listener.removed(member.address);
  }

  /**
   * Removes a member that is leaving. Delayed heartbeats of the same incarnation cannot re-add it.
   */
  protected handleLeave(address: Address, incarnation: number): void {
    const member = this.others.get(address);
    if (member === undefined || member.state === 'removed') return;
    if (member.incarnation > incarnation) return;
    member.incarnation = incarnation;
    this.removeFromView(member);
    this.record({ kind: 'left', member: address, incarnation });
    this.listener.left(address);
  }

  private removeFromView(member: Member): void {
    if (member.timer !== undefined) this.host.cancel(member.timer);
    member.timer = undefined;
    member.state = 'removed';
    this.viewSize--;
  }

  /**
   * Returns the nodes to send join requests to: the seed nodes that are missing from the view, plus
   * one random member. That member's reply fills in any members that were missed because an earlier
   * join reply was lost.
   */
  protected override joinTargets(): Address[] {
    const targets = super.joinTargets();
    const members = [...this.members()].slice(1);
    if (members.length > 0) targets.push(members[this.host.random.below(members.length)]!);
    return targets;
  }

  protected handleJoin(from: Address, incarnation: number): void {
    const known = this.others.get(from);
    if (known === undefined || incarnation > known.incarnation) this.aliveNode(from, incarnation);
    else if (known.state === 'removed') this.notifyOfRemoval(from, known.incarnation);
    this.forEachChunk((rows) => {
      this.sendTo(from, { kind: 'joinReply', rows });
    });
  }

  /**
   * Handles a join reply by sending a heartbeat to each unknown member that it lists. Such a member
   * enters the view only when it responds. If joining nodes trusted the list instead, they would
   * keep re-adding dead members and spreading them to others.
   */
  private merge(from: Address, rows: Rows): void {
    const { words, start, end } = widen(rows);
    for (let i = start; i < end; i += ROW_WORDS) {
      const address = words[i]!;
      const reported = words[i + 1]!;
      const known = this.others.get(address);
      if (address === this.host.self) this.refuteIfNewer(reported);
      else if (known !== undefined && reported <= known.incarnation) continue;
      else if (address === from) this.aliveNode(address, reported);
      else this.resendHeartbeat(address);
    }
  }

  /** Resends the latest heartbeat. Receivers that already have it ignore the duplicate. */
  private resendHeartbeat(to: Address): void {
    const beat: BeatMessage = {
      kind: 'beat',
      incarnation: this.incarnation,
      sequence: this.heartbeat,
    };
    this.host.send(to, beat);
  }

  private refuteIfNewer(incarnation: number): void {
    if (incarnation > this.incarnation) this.refute(incarnation);
  }

  /** Splits the member list over as few messages as possible. */
  private forEachChunk(use: (rows: Rows) => void): void {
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
