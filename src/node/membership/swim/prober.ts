/**
 * SWIM's failure detector (SWIM, 3 and 4.3): each period one member is pinged, all in a random
 * order before any again. If no ack comes in time, k helpers ping it too (`indirect-ping.ts`), and if none has an
 * answer by the end of the period it is suspected. With Lifeguard's rules it is meanwhile pinged over a reliable
 * channel, too (`reliable-ping.ts`).
 */

import type { Address } from '../../address';
import type { TimerId, TimerKind } from '../../host';
import { applyDelta, scaleTimeout } from './awareness';
import type { Gossip } from './gossip';
import type { MemberStates } from './member-states';
import { ALIVE, isIncluded, SUSPECT } from './members';
import { Permutation } from './permutation';
import { ReliablePing } from './reliable-ping';
import { drawOthers, type SwimNode } from './swim-node';

/** Begins a period, and ends the one before. */
export const PROBE: TimerKind = { name: 'probe', layer: 'membership' };
/** Asks helpers. */
export const HELP: TimerKind = { name: 'help', layer: 'membership' };

const NOBODY = -1;
const SEQUENCES = 0x1_0000_0000;

export class Prober {
  private isRunning = false;
  /** The order in which members are probed. */
  private round: Permutation | undefined;
  /** The member that has not answered yet, by index, or NOBODY; and the number of its ping. */
  private target = NOBODY;
  private sequence = 0;
  /** The target's incarnation when it was pinged. */
  private incarnation = 0;
  private deadline = 0;
  private helpTimer: TimerId = 0;
  /** The helpers that still owe a nack; undefined where none was asked for one. */
  private helpers: Address[] | undefined;
  private reliable: ReliablePing | undefined;
  private lastSequence = 0;
  /** How badly this node does: see `awareness.ts`. */
  private healthScore = 0;

  constructor(
    private readonly node: SwimNode,
    private readonly states: MemberStates,
    private readonly gossip: Gossip,
  ) {}

  /** Begins to probe, at a phase of its own, if there is somebody and it has not begun. */
  start(): void {
    const { host, options, members } = this.node;
    if (this.isRunning || members.included < 2) return;
    this.isRunning = true;
    host.setTimer(1 + host.random.below(options.probeIntervalTicks), PROBE);
  }

  /** Pings a node that is not in the view: if it lives, its ack says so. */
  ping(outsider: Address): void {
    const sequence = this.nextSequence();
    this.node.send(outsider, { kind: 'ping', sequence, updates: this.gossip.take() });
  }

  /** A period begins, unless poor health stretches the one before. */
  onProbeTimer(): void {
    const { host } = this.node;
    if (this.target !== NOBODY) {
      const left = this.deadline - host.monotonicNow();
      if (left > 0) {
        host.setTimer(left, PROBE);
        return;
      }
      this.fail();
    }
    this.target = this.nextTarget();
    this.isRunning = this.target !== NOBODY;
    if (this.isRunning) this.begin();
  }

  /** No ack came in time: others are asked to ping the target. */
  onHelpTimer(): void {
    const { node, target, sequence } = this;
    const { host, options, members } = node;
    const member = members.addressAt(target);
    const isHelper = (state: number, index: number) => state === ALIVE && index !== target;
    const helpers = drawOthers(node, options.indirectChecks, isHelper).map((index) =>
      members.addressAt(index),
    );
    for (const helper of helpers) {
      const updates = this.gossip.take();
      node.send(helper, { kind: 'pingRequest', sequence, target: member, updates });
    }
    if (options.nacks && helpers.length > 0) this.helpers = helpers;
    if (options.reliablePingTicks === 0) return;
    this.reliable = new ReliablePing(host, member, sequence, options.reliablePingTicks);
  }

  /** Returns false for the ack of another ping. */
  onAck(sequence: number): boolean {
    if (this.target === NOBODY || sequence !== this.sequence) return false;
    this.changeHealth(-1);
    this.end();
    return true;
  }

  /** A helper had no answer either. */
  onNack(from: Address, sequence: number): void {
    if (sequence !== this.sequence) return;
    this.helpers = this.helpers?.filter((helper) => helper !== from);
  }

  onConnected(sequence: number): void {
    this.reliable?.onConnected(sequence);
  }

  onResendTimer(): void {
    this.reliable?.onResendTimer();
  }

  /** This node does better, for a change below 0, or worse: it waits so much longer for acks. */
  changeHealth(delta: number): void {
    this.healthScore = applyDelta(this.healthScore, delta, this.node.options.awarenessMax);
  }

  /** A number for a ping that this node sends, be it for a probe or not. */
  nextSequence(): number {
    this.lastSequence = (this.lastSequence + 1) % SEQUENCES;
    return this.lastSequence;
  }

  /** Something to look at before the node's next event. */
  prefetch(): number {
    return this.target + this.lastSequence + (this.round?.size ?? 0);
  }

  private begin(): void {
    const { host, options, members, selfIndex } = this.node;
    const { target } = this;
    this.deadline =
      host.monotonicNow() + scaleTimeout(options.probeIntervalTicks, this.healthScore);
    this.sequence = this.nextSequence();
    this.incarnation = members.incarnationAt(target);
    this.helpTimer = host.setTimer(options.probeTimeoutTicks, HELP);
    host.setTimer(options.probeIntervalTicks, PROBE);
    const isBuddy = options.buddy && members.stateAt(target) === SUSPECT;
    // News of a restart may miss somebody, who would go on to know the earlier life.
    const about = isBuddy ? target : host.boot > 1 ? selfIndex : NOBODY;
    const updates = about === NOBODY ? this.gossip.take() : this.gossip.takeWith(about);
    this.node.send(members.addressAt(target), { kind: 'ping', sequence: this.sequence, updates });
  }

  /** Nobody had an answer from the target: it is suspected, and this node doubts itself. */
  private fail(): void {
    const { host, members } = this.node;
    const { target, incarnation, helpers } = this;
    this.changeHealth(helpers === undefined ? 1 : helpers.length);
    this.end();
    const member = members.addressAt(target);
    this.states.suspect({ state: SUSPECT, member, incarnation, accuser: host.self });
  }

  private end(): void {
    this.node.host.cancel(this.helpTimer);
    this.target = NOBODY;
    this.helpers = undefined;
    this.reliable?.end();
    this.reliable = undefined;
  }

  /** The next member of the round that is in the view, by index; NOBODY where this node is alone. */
  private nextTarget(): number {
    const { host, members, selfIndex } = this.node;
    if (members.included < 2) return NOBODY;
    for (;;) {
      const index = this.round?.next() ?? NOBODY;
      if (index === NOBODY) this.round = new Permutation(members.size, host.random);
      else if (index < members.size && index !== selfIndex && isIncluded(members.stateAt(index))) {
        return index;
      }
    }
  }
}
