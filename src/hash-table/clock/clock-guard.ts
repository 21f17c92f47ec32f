/**
 * The clock guard detects a wrong wall clock before it can damage data.
 *
 * The guard describes each wall clock by its base: the clock's reading minus this node's monotonic
 * clock. A base changes only when the wall clock jumps or drifts. The guard probes peers to find
 * the cluster's base, and checks every local clock reading against it, so a jump is detected before
 * the wrong time is used. A node with a skewed clock computes the time from the cluster's base, so
 * it can still serve reads and act as a replica.
 */

import type { Address } from '../../host/base/address';
import type { Host, TimerId } from '../../host/host';
import { Timer } from '../../host/timer';
import { RoundTrips } from './round-trips';
import type { StoreClock } from './wall-clock';
import type { ClockMessage, ClockProbe, ClockReply, ClockState } from './clock-messages';
import { recordEvent } from '../../host/base/events';
import { knob } from '../../host/knob';

export interface ClockGuardOptions {
  readonly maxOffsetTicks: number;
  readonly writeQuorum: number;
}

export interface ClockGuardView {
  /**
   * Returns all ring owners except this node, including those that are down. Returns undefined
   * until the ring is known.
   */
  peers(): readonly Address[] | undefined;
  isUp(peer: Address): boolean;
  zoneOf(peer: Address): string | undefined;
  /** Called when the local wall clock is confirmed to agree with the cluster's. */
  trusted(): void;
}

/** The result of comparing a node's wall clock with its peers' clocks. */
export interface ClockStatus {
  readonly state: ClockState;
  /**
   * How far the local wall clock is ahead of the cluster's time, in ticks. Negative if it is
   * behind, and 0 if unknown.
   */
  readonly offsetTicks: number;
}

interface Sample {
  readonly base: number;
  readonly isTrusted: boolean;
  readonly round: number;
}

/** The maximum number of peers whose clocks are probed, which bounds traffic in large clusters. */
const VOTERS_MAX = knob('clockVoters', 6, 2, 'causesErrors');
/**
 * How many times peers' clocks are probed in each period of `maxOffsetTicks`. Probes are more
 * frequent while the local clock is not trusted.
 */
const ROUNDS = { trusted: 10, untrusted: 50 };
const SAMPLE_LIFETIME_ROUNDS = 3;
/**
 * The number of probe rounds for which a starting node waits for a majority of nodes to confirm its
 * clock. After that, agreement among W nodes is enough.
 */
const BOOT_ROUNDS = 10;

export function probeIntervalTicks(maxOffsetTicks: number, clock: keyof typeof ROUNDS): number {
  return Math.ceil(maxOffsetTicks / ROUNDS[clock]);
}

export class ClockGuard implements StoreClock {
  readonly roundTrips = new RoundTrips(
    () => new Map(this.voters?.map((peer) => [peer, this.view.zoneOf(peer)])),
  );
  private state: ClockState = 'unchecked';
  /**
   * The cluster's wall-clock time minus this node's monotonic clock. Undefined until peers have
   * confirmed or corrected the local clock.
   */
  private clusterBase: number | undefined;
  private voters: readonly Address[] | undefined;
  private readonly samples = new Map<Address, Sample>();
  /**
   * The monotonic time at which the local clock last became skewed. Replies to probes sent before
   * this time are ignored, because the peers' clocks may have jumped too.
   */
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
      // A single node has no peers to compare with, so it accepts the jump of its clock.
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
    // Call `now` for its side effect: it updates the state if the wall clock has jumped.
    this.now();
    return this.state;
  }

  /**
   * Returns the clock's state and offset. Has no side effects, so that monitoring a simulation does
   * not change it.
   */
  status(): ClockStatus {
    const base = this.clusterBase ?? median(basesOf([...this.samples.values()]));
    return { state: this.state, offsetTicks: base === undefined ? 0 : this.localBase() - base };
  }

  /**
   * Reselects the peers whose clocks are probed. Called when the ring changes or a peer comes up.
   */
  onPeersChanged(): void {
    this.chooseVoters();
    this.evaluate();
    if (this.state !== 'ok') this.probe();
  }

  onProbe(from: Address, { sentAt, boot }: ClockProbe): void {
    const wall = this.host.wallNow();
    const state = this.currentState();
    // Do not reply if the wall clock is negative, because the message cannot encode that.
    if (wall >= 0) this.send(from, { kind: 'clockReply', sentAt, boot, wall, state });
  }

  private readonly nextRound = new Timer('clockProbe', () => {
    this.timer = undefined;
    if (this.voters !== undefined) this.round++;
    this.chooseVoters();
    this.evaluate();
    this.probe();
    const clock = this.state === 'ok' ? 'trusted' : 'untrusted';
    this.schedule(probeIntervalTicks(this.options.maxOffsetTicks, clock));
  });

  onReply(from: Address, { sentAt, boot, wall, state }: ClockReply): void {
    const roundTrip = this.host.monotonicNow() - sentAt;
    const isCurrent = boot === this.host.boot && sentAt >= this.skewedAt;
    if (isCurrent) this.roundTrips.observe(from, roundTrip);
    // Discard slow replies, because the measured offset can be wrong by half the round-trip time.
    const isPrecise = 2 * roundTrip <= this.options.maxOffsetTicks;
    if (!isCurrent || !isPrecise || this.voters?.includes(from) !== true) return;
    const base = wall - sentAt - Math.floor(roundTrip / 2);
    this.samples.set(from, { base, isTrusted: state === 'ok', round: this.round });
    this.evaluate();
  }

  /**
   * Selects the peers whose clocks are probed. Prefers peers that are up, and then those that
   * follow this node in address order, which spreads the load.
   */
  private chooseVoters(): void {
    const rank = (peer: Address) => (this.view.isUp(peer) ? 0 : 2) + Number(peer < this.host.self);
    const peers = this.view.peers();
    this.voters =
      peers &&
      [...peers].sort((a, b) => rank(a) - rank(b) || a - b).slice(0, VOTERS_MAX.on(this.host));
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
    // Only peers that trust their own clocks can vote against the local clock.
    const trusted = basesOf(samples.filter((sample) => sample.isTrusted));
    const against = trusted.filter((base) => !this.agree(base, local));

    if (2 * agreeing.length > this.voters.length + 1) this.clusterBase = median(agreeing);
    else if (2 * against.length > this.voters.length) this.clusterBase = median(against);
    else if (isDisputed && this.awaitsVotes()) return;
    else if (!isTrusted && trusted.length > 0) this.clusterBase = median(trusted);
    else if (!isDisputed && this.mayBootWith(agreeing.length)) this.clusterBase ??= local;

    if (this.clusterBase !== undefined) {
      this.enter(this.agree(local, this.clusterBase) ? 'ok' : 'skewed');
    } else if (isDisputed) this.enter('skewed');
  }

  /** Whether a starting node waits for more replies, which may outvote a peer whose own clock is wrong. */
  private awaitsVotes(): boolean {
    const isStarting = this.state === 'unchecked' && this.round < BOOT_ROUNDS;
    return isStarting && this.samples.size < this.voters!.length;
  }

  /**
   * Whether a starting node may trust its clock although no majority has confirmed it. It may if W
   * nodes agree after `BOOT_ROUNDS` rounds. The caller checks that no peer disagrees.
   */
  private mayBootWith(agreeing: number): boolean {
    return this.round >= BOOT_ROUNDS && agreeing >= this.options.writeQuorum;
  }

  private enter(state: 'ok' | 'skewed'): void {
    const before = this.state;
    if (state === before) return;
    this.state = state;
    if (state === 'ok') {
      if (before === 'skewed') recordEvent(this.host, { kind: 'clockRecovered' });
      this.view.trusted();
      return;
    }
    const { offsetTicks } = this.status();
    const direction = offsetTicks > 0 ? 'ahead' : 'behind';
    recordEvent(this.host, { kind: 'clockSkewed', direction, ticks: Math.abs(offsetTicks) });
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
    this.timer = this.host.setTimer(delay, this.nextRound);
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
}

function basesOf(samples: readonly Sample[]): number[] {
  return samples.map(({ base }) => base);
}

/**
 * Returns the median of the clock values, or the lower middle value if their number is even. The
 * lower one is safer: a slow clock only delays expiry, while a fast one deletes keys early.
 */
function median(values: readonly number[]): number | undefined {
  return [...values].sort((a, b) => a - b)[(values.length - 1) >> 1];
}
