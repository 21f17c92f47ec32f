/**
 * Tells a slow transfer from a lost one. A timeout cannot: if the data is waiting for a link, a CPU
 * or a disk, a retry only lengthens that queue. So a retry first sends a small probe through the
 * same queues. Once the probe has returned, whatever was sent before it has arrived or is lost.
 *
 * A probe is a `streamRequest` for a single token, which any peer answers at once. The token is
 * the time of the probe, and the answer repeats it.
 *
 * A slow peer gets only probes, however long its queue is. In exchange, a lost message costs one
 * more round trip than with a plain retry. A source that needs more than three retry intervals to
 * transmit one record still looks stalled. The receiver then also streams from the other replicas,
 * and may get a record from several of them.
 *
 * Answers that come late show that this node's own link is slow. Even small retries would then add
 * up to more than it can carry, so they need a probe too, and probes become rarer.
 */

import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import { knob } from '../../host/knob';
import type { StreamKeys, StreamRequest } from '../messages/store-messages';
import type { Replica } from '../replica/replica';

/** The stream number of a probe. No session has it. */
export const PROBE_STREAM = 0;

/** A retry of at most this many bytes costs little more than a probe, so it needs none. */
export const SMALL_RETRY_BYTES = knob('repairSmallRetryBytes', 4096, 1);

/** One late answer counts for at most this many retry intervals, because its cause may have passed. */
export const SLOW_PERIODS_MAX = 5;

/** The round trip of a record and its acknowledgment. */
export interface Acknowledgment {
  readonly sentAt: number;
  readonly at: number;
}

export class Backlog {
  /** The latest one from any peer, because all records leave through the same link. */
  acknowledgment: Acknowledgment = { sentAt: -Infinity, at: -Infinity };
  private readonly listeners: ((peer: Address) => void)[] = [];
  private readonly probedAt = new Map<Address, number>();
  /** When the latest probe that each peer has answered was sent. */
  private readonly drainedAt = new Map<Address, number>();
  private lateAt = -Infinity;
  /** Until when the latest overdue answer counts as evidence of a slow link. */
  private slowUntil = -Infinity;
  /** The number of answers to probes that are waiting for this node's disk. */
  private awaitingDisk = 0;
  /** A probe can overtake the messages of this many ticks before it, so it says nothing about them. */
  private readonly reorderTicks: number;

  constructor(
    private readonly host: Host,
    private readonly retryTicks: number,
    private readonly replica: Replica,
  ) {
    this.reorderTicks = retryTicks / 2;
  }

  /** Whether this node is still working through overdue answers, so that others may be behind them. */
  get isBehind(): boolean {
    return this.awaitingDisk > 0 || this.host.monotonicNow() - this.lateAt < this.retryTicks;
  }

  /** Whether a probe or a record has recently taken longer than a retry interval. */
  get isSlow(): boolean {
    return this.host.monotonicNow() < this.slowUntil;
  }

  /** Whether the latest acknowledgment took so long that the records behind it may still be queued. */
  get isAcknowledgmentLate(): boolean {
    return this.acknowledgment.at - this.acknowledgment.sentAt > this.reorderTicks;
  }

  /** Whether late acknowledgments are still arriving. */
  get isDraining(): boolean {
    const { sentAt, at } = this.acknowledgment;
    return this.isAcknowledgmentLate && this.host.monotonicNow() < this.patienceEnd(sentAt, at);
  }

  onAcknowledged(sentAt: number): void {
    this.acknowledgment = { sentAt, at: this.host.monotonicNow() };
    this.onRoundTrip(sentAt);
  }

  /** Called when this node has received data that it requested at the given time. */
  onDelivered(requestedAt: number): void {
    const now = this.host.monotonicNow();
    if (now - requestedAt > this.retryTicks) this.lateAt = now;
  }

  /** Whether the messages sent to a peer until the given time, and their answers, have left all queues. */
  hasDrained(peer: Address, sentAt: number): boolean {
    return sentAt + this.reorderTicks <= (this.drainedAt.get(peer) ?? -Infinity);
  }

  /** Sends a probe, unless it would be too early to settle `hasDrained`, or has just been sent. */
  probe(peer: Address, sentAt: number): void {
    const now = this.host.monotonicNow();
    if (now < Math.max(sentAt, this.probedAt.get(peer) ?? -Infinity) + this.reorderTicks) return;
    const probedAt = this.probedAt.get(peer) ?? -Infinity;
    const isUnanswered = probedAt > (this.drainedAt.get(peer) ?? -Infinity);
    if (this.isSlow && isUnanswered && now < probedAt + SLOW_PERIODS_MAX * this.retryTicks) return;
    this.probedAt.set(peer, now);
    const token = now >>> 0;
    const request: StreamRequest = {
      kind: 'streamRequest',
      epoch: 0,
      stream: PROBE_STREAM,
      partial: true,
      arcs: [{ first: token, last: token }],
    };
    this.host.send(peer, request);
  }

  /** Registers a function to call whenever a peer has answered a probe. */
  onDrained(listener: (peer: Address) => void): void {
    this.listeners.push(listener);
  }

  /** Handles the answer to a probe, once the records that arrived before it are stored. */
  onAnswer(peer: Address, { lists }: StreamKeys): void {
    const now = this.host.monotonicNow();
    // A peer with damaged files lists no range, so its answer counts for the latest probe.
    const sentAt = now - ((now - (lists[0]?.first ?? this.probedAt.get(peer) ?? now)) >>> 0);
    this.onRoundTrip(sentAt);
    this.awaitingDisk++;
    this.replica.afterWrites(() => {
      this.awaitingDisk--;
      if (sentAt <= (this.drainedAt.get(peer) ?? -Infinity)) return;
      this.drainedAt.set(peer, sentAt);
      for (const listener of this.listeners) listener(peer);
    });
  }

  private onRoundTrip(sentAt: number): void {
    const now = this.host.monotonicNow();
    if (now - sentAt > this.retryTicks) this.slowUntil = this.patienceEnd(sentAt, now);
  }

  /** Until when further answers can be expected, after one that took from `sentAt` to `at`. */
  private patienceEnd(sentAt: number, at: number): number {
    return at + Math.min(2 * (at - sentAt), SLOW_PERIODS_MAX * this.retryTicks);
  }
}
