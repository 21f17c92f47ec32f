/**
 * SWIM (Das, Gupta and Motivala, 2002) with optional Lifeguard extensions (Dadgar, Phillips and
 * Currey, 2018), following memberlist. The load per member is constant, and membership updates are
 * piggybacked on probe messages.
 *
 * This class connects the components and dispatches messages and timers to them:
 * - `MemberStates` applies updates, with `refute` and `SuspicionTimer`.
 * - `Prober` detects failures. `handlePing` and `IndirectPings` respond to other nodes' probes.
 * - `Gossip` disseminates updates, and `PushPull` repairs the ones that gossip missed.
 * - `JoinManager` contacts seed nodes and heals partitions.
 */

import type { Audit } from '../../host/base/audit';
import type { Address } from '../../host/base/address';
import type { Host, TimerKind } from '../../host/host';
import type { Message } from '../../host/base/message';
import { firstIncarnationOfBoot } from '../core/incarnations';
import type { Membership, MembershipListener, View } from '../core/membership';
import type { MembershipEvent } from '../core/membership-events';
import { Gossip, GOSSIP } from './gossip';
import { IndirectPings, RELAY } from './indirect-ping';
import { CONTACT, JoinManager, missingIntroducers } from './join-manager';
import { MemberColumns } from './table/member-columns';
import { MemberStates } from './member-states';
import { MemberView } from './table/member-view';
import { DEAD, isInView, LEFT, type Members, stateOf, UNKNOWN } from './table/members';
import { PROBE_TIMEOUT, PROBE, Prober } from './prober';
import { PUSH_PULL, PushPull, SYNC_RETRY } from './push-pull';
import { RESEND } from './reliable-ping';
import { SUSPICION } from './suspicion-timer';
import { MIN_MESSAGE_BYTES, type SwimMessage } from './swim-messages';
import { sampleOthers, type SwimNode } from './swim-node';
import type { SwimOptions } from './swim-options';
import { prependUpdate } from './table/updates';

export class Swim implements Membership, SwimNode {
  readonly selfIndex: number;
  private readonly gossip: Gossip;
  private readonly states: MemberStates;
  private readonly prober: Prober;
  private readonly isConverged: boolean;
  /**
   * Handles indirect probes for other nodes. It is created on first use, like the two components
   * below, because most nodes of a large, stable cluster never need it.
   */
  private lazyIndirectPings: IndirectPings | undefined;
  private lazyPushPull: PushPull | undefined;
  private lazyJoining: JoinManager | undefined;

  /**
   * @param members the initial member table, empty by default. The listener receives no `joined`
   * calls for members that are already in it.
   */
  constructor(
    readonly host: Host,
    readonly options: SwimOptions,
    readonly listener: MembershipListener,
    readonly members: Members = new MemberColumns(),
  ) {
    if (host.maxMessageBytes < MIN_MESSAGE_BYTES) {
      throw new RangeError(
        `the message size limit of ${host.maxMessageBytes} bytes is too small: SWIM needs at least ${MIN_MESSAGE_BYTES}`,
      );
    }
    const incarnation = firstIncarnationOfBoot(host.boot);
    this.isConverged = members.viewSize > 0;
    const known = members.find(host.self);
    this.selfIndex = known < 0 ? members.add(host.self, incarnation) : known;
    this.gossip = new Gossip(this);
    this.states = new MemberStates(this, this.gossip);
    this.prober = new Prober(this, this.states, this.gossip);
  }

  get view(): View {
    return new MemberView(this.members, this.prober, this.gossip.hasUpdates);
  }

  start(): void {
    if (this.isConverged) {
      this.record({ kind: 'knewAll', members: this.members.viewSize });
      if (missingIntroducers(this, true).length > 0) this.joining.setTimer();
    } else this.joining.start();
    this.onJoined();
  }

  /** Announces the departure to `retransmitLimit` random members, which gossip it to the rest. */
  leave(): void {
    const { host, members, selfIndex } = this;
    const incarnation = members.incarnationAt(selfIndex);
    const updates = prependUpdate({ state: LEFT, member: host.self, incarnation, accuser: 0 });
    for (const index of sampleOthers(this, this.gossip.retransmitLimit, isInView)) {
      this.send(members.addressAt(index), { kind: 'news', updates });
    }
  }

  onMessage(from: Address, received: Message): boolean {
    const message = received as SwimMessage;
    switch (message.kind) {
      case 'ping':
        this.states.applyUpdates(from, message.updates);
        handlePing(this, this.gossip, from, message.sequence);
        return true;
      case 'ack':
        this.states.applyUpdates(from, message.updates);
        this.onAck(from, message.sequence);
        return true;
      case 'pingRequest':
        this.states.applyUpdates(from, message.updates);
        this.indirectPings.onRequest(from, message.sequence, message.target);
        return true;
      case 'nack':
        this.prober.onNack(from, message.sequence);
        return true;
      case 'connect':
        this.send(from, { kind: 'connected', sequence: message.sequence });
        return true;
      case 'connected':
        this.prober.onConnected(message.sequence);
        return true;
      case 'news':
        this.states.applyUpdates(from, message.updates);
        return true;
      case 'pushPull':
        this.pushPull.onRequest(from, message);
        return true;
      case 'pushPullReply':
        this.pushPull.onReply(from, message);
        return true;
      default:
        return false;
    }
  }

  onTimer(kind: TimerKind, data: number): void {
    switch (kind) {
      case PROBE:
        this.prober.onProbeTimer();
        return;
      case PROBE_TIMEOUT:
        this.prober.onProbeTimeout();
        return;
      case SUSPICION:
        this.states.onSuspicionTimer();
        return;
      case RELAY:
        this.indirectPings.onTimer(data);
        return;
      case RESEND:
        this.prober.onResendTimer();
        return;
      case GOSSIP:
        this.gossip.onTimer();
        return;
      case PUSH_PULL:
        this.pushPull.onTimer();
        return;
      case SYNC_RETRY:
        this.pushPull.onRetryTimer();
        return;
      case CONTACT:
        this.joining.onTimer();
    }
  }

  prefetch(): number {
    return this.members.size + this.gossip.prefetch() + this.prober.prefetch();
  }

  inspect(): unknown {
    return new MemberView(this.members).inspect();
  }

  audit(audit: Audit): void {
    const { members, options } = this;
    const states = Array.from({ length: members.size }, (_, index) => members.stateAt(index));
    audit.require(
      states.filter(isInView).length === members.viewSize &&
        states.filter((state) => state === DEAD).length === this.states.deadCount,
      'memberCountsMatchTable',
    );
    const slowestTicks = options.probeIntervalTicks * options.awarenessMax;
    if (members.viewSize > 1)
      audit.requireEnd(slowestTicks, 'probesContinue', this.prober.sequence);
  }

  send(to: Address, message: SwimMessage): void {
    this.host.send(to, message);
  }

  record(event: MembershipEvent): void {
    this.host.record(event);
  }

  onJoined(): void {
    this.prober.start();
    if (this.options.pushPullIntervalTicks > 0) this.pushPull.start();
  }

  onRemoved(): void {
    this.joining.onRemoved();
  }

  onRefuted(): void {
    this.prober.adjustHealthScore(1);
  }

  onNonMemberSeen(from: Address): void {
    this.joining.onNonMemberSeen(from);
  }

  private get indirectPings(): IndirectPings {
    this.lazyIndirectPings ??= new IndirectPings(this, this.prober, this.gossip);
    return this.lazyIndirectPings;
  }

  private get pushPull(): PushPull {
    this.lazyPushPull ??= new PushPull(this, this.states);
    return this.lazyPushPull;
  }

  private get joining(): JoinManager {
    const { states, prober, pushPull, isConverged } = this;
    this.lazyJoining ??= new JoinManager(this, states, prober, pushPull, isConverged);
    return this.lazyJoining;
  }

  /**
   * Dispatches an ack, which may answer a probe, an indirect ping, or a ping to a node outside the
   * view.
   */
  private onAck(from: Address, sequence: number): void {
    if (this.prober.onAck(sequence) || this.indirectPings.onAck(sequence)) return;
    if (!isInView(stateOf(this.members, from))) this.onNonMemberSeen(from);
  }
}

/** Responds to a ping with an ack that carries piggybacked updates. */
function handlePing(node: SwimNode, gossip: Gossip, from: Address, sequence: number): void {
  const { members } = node;
  const state = stateOf(members, from);
  // If the sender is marked dead, tell it so that it can refute.
  const updates = state === DEAD ? gossip.takeWith(members.find(from)) : gossip.take();
  node.send(from, { kind: 'ack', sequence, updates });
  if (state === UNKNOWN || state === LEFT) node.onNonMemberSeen(from);
}
