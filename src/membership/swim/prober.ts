/**
 * SWIM's failure detector (sections 3 and 4.3). Each period it pings one member, visiting all
 * members in random order before repeating any. If the ack times out, it asks k helpers to ping the
 * member indirectly. If no ack arrives by the end of the period, the member is suspected. Lifeguard
 * also pings the member over a reliable channel during the indirect probe.
 */

import type { Address } from '../../host/base/address';
import type { TimerId, TimerKind } from '../../host/host';
import { applyDelta, scaleTimeout } from './awareness';
import type { Gossip } from './gossip';
import type { MemberStates } from './member-states';
import { ALIVE, isInView, SUSPECT } from './table/members';
import { Permutation } from './table/permutation';
import { ReliablePing } from './reliable-ping';
import { sampleOthers, type SwimNode } from './swim-node';

/** Timer that ends one SWIM protocol period and starts the next probe. */
export const PROBE: TimerKind = { name: 'probe', layer: 'membership' };
/** Timer that starts an indirect probe if the direct ping has not been acknowledged. */
export const PROBE_TIMEOUT: TimerKind = { name: 'help', layer: 'membership' };

const NO_TARGET = -1;
const SEQUENCES = 0x1_0000_0000;

export class Prober {
  /** The sequence number of the latest probe. */
  sequence = 0;
  private isRunning = false;
  /** The order in which members are probed. */
  private round: Permutation | undefined;
  /** Index of the member being probed, or NO_TARGET. At most one probe is in flight. */
  private target = NO_TARGET;
  /** The target's incarnation when it was pinged. */
  private incarnation = 0;
  private deadline = 0;
  private timeoutTimer: TimerId = 0;
  /**
   * The members asked to probe indirectly that have not sent a nack yet. Undefined if no nacks are
   * expected.
   */
  private helpers: Address[] | undefined;
  private reliable: ReliablePing | undefined;
  private lastSequence = 0;
  /** Lifeguard's local health score, from 0 (healthy) to `awarenessMax - 1`. */
  private healthScore = 0;

  constructor(
    private readonly node: SwimNode,
    private readonly states: MemberStates,
    private readonly gossip: Gossip,
  ) {}

  /**
   * Starts periodic probing after a random delay. Does nothing if probing is already running or the
   * view has no other members.
   */
  start(): void {
    const { host, options, members } = this.node;
    if (this.isRunning || members.viewSize < 2) return;
    this.isRunning = true;
    host.setTimer(1 + host.random.below(options.probeIntervalTicks), PROBE);
  }

  /** Pings a node outside the view to find out whether it is alive. */
  ping(outsider: Address): void {
    const sequence = this.nextSequence();
    this.node.send(outsider, { kind: 'ping', sequence, updates: this.gossip.take() });
  }

  /**
   * Fails the current probe if it is still unanswered, and starts the next one. If Lifeguard has
   * extended the current probe's deadline, waits for that deadline first.
   */
  onProbeTimer(): void {
    const { host } = this.node;
    if (this.target !== NO_TARGET) {
      const left = this.deadline - host.monotonicNow();
      if (left > 0) {
        host.setTimer(left, PROBE);
        return;
      }
      this.failProbe();
    }
    this.target = this.nextTarget();
    this.isRunning = this.target !== NO_TARGET;
    if (this.isRunning) this.probeNode();
  }

  /** Asks other members to ping the target, because the direct ping timed out. */
  onProbeTimeout(): void {
    const { node, target, sequence } = this;
    const { host, options, members } = node;
    const member = members.addressAt(target);
    const isHelper = (state: number, index: number) => state === ALIVE && index !== target;
    const helpers = sampleOthers(node, options.indirectChecks, isHelper).map((index) =>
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

  /** Completes the current probe. Returns false if the ack belongs to a different ping. */
  onAck(sequence: number): boolean {
    if (this.target === NO_TARGET || sequence !== this.sequence) return false;
    this.adjustHealthScore(-1);
    this.endProbe();
    return true;
  }

  /**
   * Handles a nack from an indirect probe. It shows that the sender is reachable, although the
   * target did not respond.
   */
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

  /** Adjusts the health score. A positive delta means worse health and longer probe deadlines. */
  adjustHealthScore(delta: number): void {
    this.healthScore = applyDelta(this.healthScore, delta, this.node.options.awarenessMax);
  }

  /** Returns a new sequence number for a ping. Probes and all other pings share one counter. */
  nextSequence(): number {
    this.lastSequence = (this.lastSequence + 1) % SEQUENCES;
    return this.lastSequence;
  }

  /** Returns the age of the unanswered probe of the member at `index`, or 0 if there is none. */
  silenceOf(index: number): number {
    if (this.target !== index) return 0;
    const { host, options } = this.node;
    const began = this.deadline - scaleTimeout(options.probeIntervalTicks, this.healthScore);
    return host.monotonicNow() - began + 1;
  }

  /** Warms the CPU cache; see `Reactor.prefetch`. */
  prefetch(): number {
    return this.target + this.lastSequence + (this.round?.size ?? 0);
  }

  private probeNode(): void {
    const { host, options, members, selfIndex } = this.node;
    const { target } = this;
    this.deadline =
      host.monotonicNow() + scaleTimeout(options.probeIntervalTicks, this.healthScore);
    this.sequence = this.nextSequence();
    this.incarnation = members.incarnationAt(target);
    this.timeoutTimer = host.setTimer(options.probeTimeoutTicks, PROBE_TIMEOUT);
    host.setTimer(options.probeIntervalTicks, PROBE);
    const isBuddy = options.buddy && members.stateAt(target) === SUSPECT;
    // A restarted node includes its own state in every probe, in case the target missed the gossip
    // about the restart.
    const about = isBuddy ? target : host.boot > 1 ? selfIndex : NO_TARGET;
    const updates = about === NO_TARGET ? this.gossip.take() : this.gossip.takeWith(about);
    this.node.send(members.addressAt(target), { kind: 'ping', sequence: this.sequence, updates });
  }

  /**
   * Marks the target of a failed probe as suspected. Also worsens this node's health score: by one
   * for each expected nack that did not arrive, or by one if no nacks were expected.
   */
  private failProbe(): void {
    const { host, members } = this.node;
    const { target, incarnation, helpers } = this;
    this.adjustHealthScore(helpers === undefined ? 1 : helpers.length);
    this.endProbe();
    const member = members.addressAt(target);
    this.states.suspectNode({ state: SUSPECT, member, incarnation, accuser: host.self });
  }

  private endProbe(): void {
    this.node.host.cancel(this.timeoutTimer);
    this.target = NO_TARGET;
    this.helpers = undefined;
    this.reliable?.end();
    this.reliable = undefined;
  }

  /** Returns the index of the next member to probe, or NO_TARGET if this node is alone. */
  private nextTarget(): number {
    const { host, members, selfIndex } = this.node;
    if (members.viewSize < 2) return NO_TARGET;
    for (;;) {
      const index = this.round?.next() ?? NO_TARGET;
      if (index === NO_TARGET) this.round = new Permutation(members.size, host.random);
      else if (index < members.size && index !== selfIndex && isInView(members.stateAt(index))) {
        return index;
      }
    }
  }
}
