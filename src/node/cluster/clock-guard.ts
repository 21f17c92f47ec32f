/**
 * The clock guard keeps a wrong wall clock from damaging data.
 *
 * Every clock is represented by its base: its reading minus this node's monotonic clock. A base
 * changes only when a clock steps or drifts. Probes establish the cluster's base, and every reading
 * of the local clock is compared with it, so a step is caught before its first use. A skewed node
 * keeps time by the cluster's base, which lets it go on serving reads and acting as a replica.
 */

import type { Address } from '../address';
import type { Host, TimerId, TimerKind } from '../host';
import type { Message } from '../message';
import type { StoreClock } from '../store/wall-clock';
import type { ClockEvent, ClockMessage, ClockReply, ClockState } from './clock-messages';

export interface ClockGuardOptions {
  readonly maxOffsetTicks: number;
  readonly writeQuorum: number;
}

export interface ClockGuardView {
  /** The other ring owners, up or down; undefined while the ring is not known. */
  peers(): readonly Address[] | undefined;
  isUp(peer: Address): boolean;
  /** Whether a peer runs a version that does not answer probes. */
  isLegacy(peer: Address): boolean;
  /** Called whenever the clock becomes trusted. */
  trusted(): void;
}

/** The clock guard's verdict on a node's wall clock. */
export interface ClockStatus {
  readonly state: ClockState;
  /** Local wall clock minus the cluster's; 0 if unknown. */
  readonly offsetTicks: number;
}

interface Sample {
  readonly base: number;
  readonly isTrusted: boolean;
  readonly round: number;
}

const PROBE: TimerKind = { name: 'clockProbe', layer: 'store' };
/** Bounds probe traffic in large clusters. */
const VOTERS_MAX = 6;
/** Probe rounds per `maxOffsetTicks`. */
const ROUNDS = { trusted: 10, untrusted: 50 };
const SAMPLE_LIFETIME_ROUNDS = 3;
/** A booting node waits this long for a majority before it settles for a write quorum. */
const BOOT_ROUNDS = 10;

export class ClockGuard implements StoreClock {
  private state: ClockState = 'unchecked';
  /** Undefined until peers have confirmed or corrected the local clock. */
  private clusterBase: number | undefined;
  private voters: readonly Address[] | undefined;
  private readonly samples = new Map<Address, Sample>();
  /** Replies to earlier probes may describe clocks that have stepped together with this one. */
  private skewedAt = 0;
  private round = 0;
  private timer: TimerId | undefined;

  constructor(
    private readonly host: Host,
    private readonly options: ClockGuardOptions,
    private readonly view: ClockGuardView,
  ) {}

  start(): void {
    this.schedule(0);
  }

  now(): number {
    const wall = this.host.wallNow();
    if (this.clusterBase === undefined) return wall;
    const estimate = this.host.monotonicNow() + this.clusterBase;
    if (this.agree(wall, estimate)) return wall;
    if (this.voters?.length === 0) {
      // A single node has nothing to check a step against.
      this.clusterBase = this.localBase();
      return wall;
    }
    this.enter('skewed');
    return estimate;
  }

  isKnown(): boolean {
    return this.clusterBase !== undefined;
  }

  isTrusted(): boolean {
    return this.currentState() === 'ok';
  }

  currentState(): ClockState {
    // Reading the clock detects a step.
    this.now();
    return this.state;
  }

  /** Has no side effects, so that watching a simulation does not change it. */
  status(): ClockStatus {
    const base = this.clusterBase ?? median(basesOf([...this.samples.values()]));
    return { state: this.state, offsetTicks: base === undefined ? 0 : this.localBase() - base };
  }

  /** The ring has changed, or a peer has come up. */
  onPeersChanged(): void {
    this.chooseVoters();
    this.evaluate();
    if (this.state !== 'ok') this.probe();
  }

  /** Returns false for a message that is not the guard's. */
  onMessage(from: Address, received: Message): boolean {
    const message = received as ClockMessage;
    switch (message.kind) {
      case 'clockProbe': {
        const wall = this.host.wallNow();
        const state = this.currentState();
        // A time before the epoch cannot be encoded.
        if (wall >= 0) this.send(from, { ...message, kind: 'clockReply', wall, state });
        return true;
      }
      case 'clockReply':
        this.onReply(from, message);
        return true;
      default:
        return false;
    }
  }

  /** Returns false for a timer that is not the guard's. */
  onTimer(kind: TimerKind): boolean {
    if (kind !== PROBE) return false;
    this.timer = undefined;
    if (this.voters !== undefined) this.round++;
    this.chooseVoters();
    this.evaluate();
    this.probe();
    const rounds = this.state === 'ok' ? ROUNDS.trusted : ROUNDS.untrusted;
    this.schedule(Math.ceil(this.options.maxOffsetTicks / rounds));
    return true;
  }

  private onReply(from: Address, { sentAt, boot, wall, state }: ClockReply): void {
    const roundTrip = this.host.monotonicNow() - sentAt;
    const isCurrent = boot === this.host.boot && sentAt >= this.skewedAt;
    // The error of a sample is up to half of its round trip.
    const isPrecise = 2 * roundTrip <= this.options.maxOffsetTicks;
    if (!isCurrent || !isPrecise || this.voters?.includes(from) !== true) return;
    const base = wall - sentAt - Math.floor(roundTrip / 2);
    this.samples.set(from, { base, isTrusted: state === 'ok', round: this.round });
    this.evaluate();
  }

  /** Prefers peers that are up, and then the successors of this node, which spreads the load. */
  private chooseVoters(): void {
    const rank = (peer: Address) => (this.view.isUp(peer) ? 0 : 2) + Number(peer < this.host.self);
    const peers = this.view.peers();
    this.voters =
      peers && [...peers].sort((a, b) => rank(a) - rank(b) || a - b).slice(0, VOTERS_MAX);
    for (const [peer, { round }] of this.samples) {
      const isFresh = this.round - round <= SAMPLE_LIFETIME_ROUNDS;
      if (!isFresh || this.voters?.includes(peer) !== true) this.samples.delete(peer);
    }
  }

  private evaluate(): void {
    if (this.voters === undefined) return;
    const isTrusted = this.isTrusted();
    const local = this.localBase();
    const samples = [...this.samples.values()];
    const agreeing = [local, ...basesOf(samples).filter((base) => this.agree(base, local))];
    const isDisputed = agreeing.length <= samples.length;
    // A peer that distrusts its own clock cannot outvote this one.
    const trusted = basesOf(samples.filter((sample) => sample.isTrusted));
    const against = trusted.filter((base) => !this.agree(base, local));

    if (2 * agreeing.length > this.voters.length + 1) this.clusterBase = median(agreeing);
    else if (2 * against.length > this.voters.length) this.clusterBase = median(against);
    else if (!isTrusted && trusted.length > 0) this.clusterBase = median(trusted);
    else if (!isDisputed && this.mayBootWith(agreeing.length)) this.clusterBase ??= local;

    if (this.clusterBase !== undefined) {
      this.enter(this.agree(local, this.clusterBase) ? 'ok' : 'skewed');
    } else if (isDisputed) this.enter('skewed');
  }

  /** Whether to accept an undisputed clock at boot, because a majority may never reply. */
  private mayBootWith(agreeing: number): boolean {
    if (this.round >= BOOT_ROUNDS && agreeing >= this.options.writeQuorum) return true;
    return this.voters!.some((peer) => this.view.isLegacy(peer));
  }

  private enter(state: 'ok' | 'skewed'): void {
    const before = this.state;
    if (state === before) return;
    this.state = state;
    if (state === 'ok') {
      if (before === 'skewed') this.record({ kind: 'clockRecovered' });
      this.view.trusted();
      return;
    }
    const { offsetTicks } = this.status();
    const direction = offsetTicks > 0 ? 'ahead' : 'behind';
    this.record({ kind: 'clockSkewed', direction, ticks: Math.abs(offsetTicks) });
    if (before !== 'ok') return;
    this.samples.clear();
    this.skewedAt = this.host.monotonicNow();
    this.schedule(0);
  }

  private probe(): void {
    const { boot } = this.host;
    const sentAt = this.host.monotonicNow();
    for (const peer of this.voters ?? []) this.send(peer, { kind: 'clockProbe', sentAt, boot });
  }

  private schedule(delay: number): void {
    if (this.timer !== undefined) this.host.cancel(this.timer);
    this.timer = this.host.setTimer(delay, PROBE);
  }

  private localBase(): number {
    return this.host.wallNow() - this.host.monotonicNow();
  }

  private agree(a: number, b: number): boolean {
    return Math.abs(a - b) <= this.options.maxOffsetTicks;
  }

  private send(to: Address, message: ClockMessage): void {
    this.host.send(to, message);
  }

  private record(event: ClockEvent): void {
    this.host.record(event);
  }
}

function basesOf(samples: readonly Sample[]): number[] {
  return samples.map(({ base }) => base);
}

/** The lower median: a slow clock only delays expiry, while a fast one deletes keys early. */
function median(values: readonly number[]): number | undefined {
  return [...values].sort((a, b) => a - b)[(values.length - 1) >> 1];
}
