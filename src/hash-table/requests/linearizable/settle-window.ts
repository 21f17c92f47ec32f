/**
 * Limits the rounds that a node has in flight to close abandoned promises. A round that times out in
 * some replica's disk queue leaves its promise open, so without a limit such rounds would keep that
 * queue full. Like TCP's congestion window, the limit grows with each success and halves on a timeout.
 */
export class SettleWindow {
  /** The deadline of each round in flight, by key. */
  private readonly inFlight = new Map<string, number>();
  private size = Infinity;
  private halvedAt = -Infinity;

  constructor(
    private readonly timeoutTicks: number,
    private readonly isOpen: (key: string) => boolean,
  ) {}

  get hasRoom(): boolean {
    return this.inFlight.size < this.size;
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
      if (!isOpen) this.size++;
      // The rounds that began before the limit was halved say nothing about the new limit.
      else if (endsAt - this.timeoutTicks >= this.halvedAt) {
        this.size = Math.ceil(Math.min(this.size, used) / 2);
        this.halvedAt = now;
      }
    }
  }
}
