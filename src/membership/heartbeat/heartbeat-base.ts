/** The join, leave and rejoin rules shared by gossiped heartbeats and phi accrual detection. */

import type { Address } from '../../host/base/address';
import type { Host, TimerKind } from '../../host/host';
import type { Message } from '../../host/base/message';
import { Introducers, type IntroducerOptions } from './introducers';
import type { HeartbeatMessage } from './heartbeat-messages';
import { INCARNATION_MAX } from '../core/incarnations';
import type { Membership, MembershipListener, MemberState, View } from '../core/membership';
import type { MembershipEvent } from '../core/membership-events';

/** Timer for the next heartbeat period. Subclasses restart it each time it fires. */
export const PERIOD: TimerKind = { name: 'period', layer: 'membership' };

export abstract class HeartbeatBase<
  Options extends IntroducerOptions & { readonly periodTicks: number },
>
  implements Membership, View
{
  protected readonly introducers: Introducers;
  /** Number of alive or suspected members. Always at least 1, because it includes this node. */
  protected viewSize = 1;
  /** This node's incarnation. It never decreases within a boot. */
  protected abstract incarnation: number;
  /** This node's heartbeat counter, incremented once per period. */
  protected abstract readonly heartbeat: number;

  constructor(
    protected readonly host: Host,
    protected readonly options: Options,
    protected readonly listener: MembershipListener,
  ) {
    this.introducers = new Introducers(host, options);
  }

  abstract stateOf(member: Address): MemberState | undefined;
  abstract members(): Iterable<Address>;
  abstract onTimer(kind: TimerKind, data: number): void;
  abstract inspect(): unknown;

  get view(): View {
    return this;
  }

  get size(): number {
    return this.viewSize;
  }

  start(): void {
    const { host, incarnation } = this;
    this.introducers.recordStart();
    this.record({ kind: 'joined', member: host.self, incarnation });
    this.listener.joined(host.self, incarnation);
    this.contactIntroducers();
    host.setTimer(this.options.periodTicks, PERIOD);
  }

  leave(): void {
    const { host, incarnation } = this;
    for (const member of this.members()) {
      if (member !== host.self) this.sendTo(member, { kind: 'leaving', incarnation });
    }
  }

  /**
   * Handles the messages that both heartbeat protocols share. Subclasses call it for any message
   * kind that they do not handle themselves.
   */
  onMessage(from: Address, received: Message): boolean {
    const message = received as HeartbeatMessage;
    switch (message.kind) {
      case 'joinRequest':
        this.handleJoin(from, message.incarnation, message.heartbeat);
        return true;
      case 'removalNotice':
        if (this.refute(message.incarnation)) this.requestJoin(from);
        return true;
      case 'leaving':
        this.handleLeave(from, message.incarnation);
        return true;
      default:
        return false;
    }
  }

  protected abstract handleJoin(from: Address, incarnation: number, heartbeat: number): void;
  protected abstract handleLeave(member: Address, incarnation: number): void;

  /** Sends a join request to each node in `joinTargets`, and schedules the next attempt. */
  protected contactIntroducers(): void {
    for (const target of this.joinTargets()) this.requestJoin(target);
    this.introducers.scheduleRetry();
  }

  protected joinTargets(): Address[] {
    return this.introducers.missingFrom(this);
  }

  /**
   * Refutes a peer's report about this node by raising the local incarnation above the reported one.
   * @returns false if the report is outdated or the incarnation is already at its maximum
   */
  protected refute(incarnation: number): boolean {
    if (incarnation < this.incarnation || incarnation === INCARNATION_MAX) return false;
    this.incarnation = incarnation + 1;
    return true;
  }

  protected requestJoin(member: Address): void {
    const { incarnation, heartbeat } = this;
    this.sendTo(member, { kind: 'joinRequest', incarnation, heartbeat });
  }

  protected notifyOfRemoval(member: Address, incarnation: number): void {
    this.sendTo(member, { kind: 'removalNotice', incarnation });
  }

  protected sendTo(to: Address, message: HeartbeatMessage): void {
    this.host.send(to, message);
  }

  protected record(event: MembershipEvent): void {
    this.host.record(event);
  }
}
