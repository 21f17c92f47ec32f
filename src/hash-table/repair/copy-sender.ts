/**
 * Sends the records that a peer has requested, as its send window and the throttle allow. Only the
 * keys wait, and a record is read when it is sent. Nothing is retried here, because the peer repeats
 * its requests.
 */

import type { Version } from '../../host/stored-record';
import { covers } from '../data/record';
import type { KeyVersion } from '../messages/store-messages';
import type { Replica } from '../replica/replica';
import type { SendWindow } from './send-window';
import type { Throttle } from './throttle';

/** Keys in the order of their requests, each with the `generation` of its latest `want`. */
type Requests = Map<string, number | undefined>;

/** Returns whether a record must not be copied yet. If so, it calls `resume` once that has changed. */
export type Withholder = (version: Version, resume: () => void) => boolean;

export class CopySender {
  private readonly queued: Requests = new Map();
  /** Requests for records in flight. They are served if those records turn out to be lost. */
  private readonly repeated: Requests = new Map();
  private readonly withheld: Requests = new Map();
  /** Answers the peer's latest probe, which is waiting behind throttled records. */
  private answerProbe: (() => void) | undefined;

  constructor(
    readonly window: SendWindow,
    private readonly replica: Replica,
    private readonly withholds: Withholder,
    private readonly throttle: Throttle,
  ) {}

  get hasQueue(): boolean {
    return this.queued.size > 0;
  }

  get isThrottled(): boolean {
    return this.throttle.isWaiting(this.onTurn);
  }

  /** Keeps a probe from overtaking throttled records, which the peer would then take for lost. */
  afterThrottle(answerProbe: () => void): void {
    if (this.isThrottled) this.answerProbe = answerProbe;
    else answerProbe();
  }

  onWant(keys: readonly string[], generation: number | undefined): void {
    for (const key of keys) this.queued.set(key, generation);
    this.sendQueued();
    if (this.queued.size + this.repeated.size > 0) this.window.probe();
  }

  onHeld(entries: readonly KeyVersion[]): void {
    for (const entry of entries) {
      if (!this.window.onHeld(entry)) continue;
      this.repeated.delete(entry.key);
      const stored = this.queued.has(entry.key) ? this.replica.peek(entry.key) : undefined;
      if (stored !== undefined && covers(entry.version, stored.version))
        this.queued.delete(entry.key);
    }
    this.sendQueued();
  }

  onDrained(): void {
    this.window.onDrained();
    for (const [key, generation] of this.repeated) this.queued.set(key, generation);
    this.repeated.clear();
    this.sendQueued();
  }

  dropRequests(): void {
    this.queued.clear();
    this.repeated.clear();
    this.withheld.clear();
  }

  private resume(key: string): void {
    if (!this.withheld.has(key)) return;
    this.queued.set(key, this.withheld.get(key));
    this.withheld.delete(key);
    this.sendQueued();
  }

  private readonly onTurn = (): void => {
    this.sendQueued();
    const { answerProbe } = this;
    this.answerProbe = undefined;
    if (answerProbe !== undefined) this.afterThrottle(answerProbe);
  };

  private sendQueued(): void {
    for (const [key, generation] of this.queued) {
      if (!this.window.hasRoomForRequested || !this.throttle.admits(this.onTurn)) return;
      this.queued.delete(key);
      const record = this.replica.get(key);
      if (record === undefined) continue;
      if (this.withholds(record.version, this.resume.bind(this, key)))
        this.withheld.set(key, generation);
      else if (!this.window.send({ kind: 'copy', key, record, generation }))
        this.repeated.set(key, generation);
    }
  }
}
