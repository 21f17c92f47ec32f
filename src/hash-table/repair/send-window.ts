/**
 * Flow control for the records that streaming and repair send to one peer. The peer acknowledges a
 * record once it has stored it, so the window follows the slowest of its link, CPU and disk.
 */

import type { Address } from '../../host/base/address';
import type { Host } from '../../host/host';
import { knob } from '../../host/knob';
import type { Version } from '../../host/stored-record';
import { covers, isSameVersion, valuesLength } from '../data/record';
import type { KeyVersion, StabilizationMessage } from '../messages/store-messages';
import { type Backlog, SMALL_RETRY_BYTES } from './backlog';
import type { Throttle } from './throttle';

export type Copy = Extract<StabilizationMessage, { kind: 'copy' }>;

/** What a record costs besides its value, so that the window also bounds the number of messages. */
const OVERHEAD_BYTES = 256;
/** The first and smallest window. It has room for a page of small records. */
const WINDOW_BYTES_MIN = knob('repairMinWindowBytes', 320 * 1024, 1);
/** The largest window. It bounds the memory used by the send buffer. */
const WINDOW_BYTES_MAX = knob('repairMaxWindowBytes', 48 * 1024 * 1024, 64);
/** The room for requested values, until acknowledgments show that the link can carry more. */
const SLOW_START_BYTES = 16 * 1024;
/** That room grows while records queue for at most one round trip and this many times `targetTicks`. */
const SLOW_START_TARGETS = 10;

interface Unacknowledged {
  readonly version: Version;
  readonly bytes: number;
  readonly sentAt: number;
  /** The value of `SendWindow.delivered` at that time. */
  readonly delivered: number;
  /** Whether the window was empty at that time. */
  readonly isFirst: boolean;
}

export class SendWindow {
  /** By key, in the order of sending. */
  private readonly inFlight = new Map<string, Unacknowledged>();
  private bytes = 0;
  /** The bytes that the peer has acknowledged so far. */
  private delivered = 0;
  /** The bytes that the peer can store within `targetTicks`, at its measured rate. */
  private capacity = 0;
  private slowStartBytes = SLOW_START_BYTES;
  /** The latest round trip of a record that did not queue behind others of this window. */
  private baseTicks = 0;
  /** How many records the next probe may give up without evidence that they are lost. */
  private doubtfulMax = 1;

  /** @param targetTicks how long a record should take to be acknowledged, at most */
  constructor(
    private readonly host: Host,
    private readonly peer: Address,
    private readonly targetTicks: number,
    private readonly backlog: Backlog,
    private readonly throttle: Throttle,
  ) {}

  get hasRoom(): boolean {
    const limit = Math.max(this.capacity, WINDOW_BYTES_MIN.on(this.host));
    return this.bytes < Math.min(limit, WINDOW_BYTES_MAX.on(this.host));
  }

  /**
   * Requested records also observe a slow start, because a full window to each peer would delay the
   * heartbeats on a slow link. Hints do not, because anti-entropy would then fetch their keys too.
   */
  get hasRoomForRequested(): boolean {
    const valueBytes = this.bytes - OVERHEAD_BYTES * this.inFlight.size;
    return this.hasRoom && valueBytes < Math.max(this.capacity, this.slowStartBytes);
  }

  /** Sends a record, unless it may still be on its way. Returns whether it was sent. */
  send(copy: Copy): boolean {
    const { key, record } = copy;
    const earlier = this.inFlight.get(key);
    const isRepeated = earlier !== undefined && isSameVersion(earlier.version, record.version);
    if (isRepeated && (this.bytes > SMALL_RETRY_BYTES.on(this.host) || this.backlog.isDraining))
      return false;
    this.release(key);
    const bytes = OVERHEAD_BYTES + valuesLength(record);
    const sentAt = this.host.monotonicNow();
    const { delivered } = this;
    const isFirst = this.bytes === 0;
    this.inFlight.set(key, { version: record.version, bytes, sentAt, delivered, isFirst });
    this.bytes += bytes;
    this.throttle.onSent(key, record);
    this.host.send(this.peer, copy);
    return true;
  }

  /** Returns whether this acknowledges a record in flight. */
  onHeld({ key, version }: KeyVersion): boolean {
    const sent = this.inFlight.get(key);
    if (sent === undefined || !covers(version, sent.version)) return false;
    this.release(key);
    this.backlog.onAcknowledged(sent.sentAt);
    this.doubtfulMax = 1;
    this.delivered += sent.bytes;
    const ticks = Math.max(1, this.host.monotonicNow() - sent.sentAt);
    if (sent.isFirst) this.baseTicks = ticks;
    if (ticks <= 2 * this.baseTicks + SLOW_START_TARGETS * this.targetTicks)
      this.slowStartBytes += sent.bytes;
    const measured = ((this.delivered - sent.delivered) * this.targetTicks) / ticks;
    // A low rate without a delay shows only that there was little to send.
    this.capacity = ticks > this.targetTicks ? measured : Math.max(this.capacity, measured);
    return true;
  }

  /** Finds out whether the oldest records in flight are lost. Call it when a record has to wait. */
  probe(): void {
    const [oldest] = this.inFlight.values();
    if (oldest !== undefined) this.backlog.probe(this.peer, oldest.sentAt);
  }

  /**
   * Gives up the records that a probe has passed, because they were lost or refused. A link may let
   * small messages overtake records, though. So unless acknowledgments show that the link has moved
   * past a record, only the newest are given up, like TCP's tail loss probe, and twice as many the
   * next time. An acknowledgment of those then decides about the others.
   */
  onDrained(): void {
    const { backlog } = this;
    const latest = backlog.acknowledgment;
    const doubtful: string[] = [];
    for (const [key, { sentAt }] of this.inFlight) {
      if (!backlog.hasDrained(this.peer, sentAt)) break;
      const isPassed =
        sentAt < latest.sentAt || (sentAt <= latest.at && !backlog.isAcknowledgmentLate);
      if (isPassed) this.release(key);
      else doubtful.push(key);
    }
    if (doubtful.length === 0 || backlog.isDraining) return;
    for (const key of doubtful.slice(-this.doubtfulMax)) this.release(key);
    this.doubtfulMax = 2 * Math.min(this.doubtfulMax, doubtful.length);
  }

  private release(key: string): void {
    this.bytes -= this.inFlight.get(key)?.bytes ?? 0;
    this.inFlight.delete(key);
  }
}
