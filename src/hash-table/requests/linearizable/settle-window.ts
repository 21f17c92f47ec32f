/**
 * Limits the rounds that a node has in flight to close abandoned promises. A round that times out in
 * some replica's disk queue leaves its promise open, so without a limit such rounds would keep that
 * queue full. Like TCP's congestion window, the limit grows with each success and halves on a timeout.
 * Even one round per node can be too many, so further timeouts cause a random exponential backoff.
 */

import type { Host } from '../../../host/host';

/** A short fault also causes timeouts, and should not delay the rounds after it. */
const TIMEOUTS_BEFORE_BACKOFF = 4;
const BACKOFF_DOUBLINGS_MAX = 4;

export class SettleWindow {
  /** The deadline of each round in flight, by key. */
  private readonly inFlight = new Map<string, number>();
  private size = Infinity;
  private halvedAt = -Infinity;
  /** The number of consecutive timeouts of rounds that ran alone. */
  private timeouts = 0;
  private resumesAt = -Infinity;

  constructor(
    private readonly host: Pick<Host, 'random'>,
    private readonly timeoutTicks: number,
    private readonly isOpen: (key: string) => boolean,
  ) {}

  hasRoom(now: number): boolean {
    return this.inFlight.size < this.size && now >= this.resumesAt;
  }

  onStarted(key: string, now: number): void {
    this.inFlight.set(key, now + this.timeoutTicks);
  }

  onSweep(now: number): void {
    const used = this.inFlight.size;
    for (const [key, endsAt] of this.inFlight) {
      const isOpen = this.isOpen(key);
      if (isOpen && now < endsAt) continue;
      this.inFlight.delete(key);
      if (!isOpen) {
        this.size++;
        this.timeouts = 0;
      } else if (this.size === 1 && used === 1) this.backOff(now);
      // The rounds that began before the limit was halved say nothing about the new limit.
      else if (endsAt - this.timeoutTicks >= this.halvedAt) {
        this.size = Math.ceil(Math.min(this.size, used) / 2);
        this.halvedAt = now;
      }
    }
  }

  private backOff(now: number): void {
    const doublings = Math.min(++this.timeouts - TIMEOUTS_BEFORE_BACKOFF, BACKOFF_DOUBLINGS_MAX);
    if (doublings > 0)
      this.resumesAt = now + this.host.random.below(this.timeoutTicks * (1 << doublings));
  }
}
