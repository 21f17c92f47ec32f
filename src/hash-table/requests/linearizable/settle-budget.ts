/**
 * Fits the rounds that close abandoned promises to the speed of the disk. A round that times out in the
 * disk's queue leaves its promise open, so without a budget such rounds would keep that queue full.
 */
export class SettleBudget {
  private limit = Infinity;
  private started = 0;
  private wasDiskBehind = false;
  private periodEndsAt = -Infinity;

  constructor(private readonly periodTicks: number) {}

  /** Halves the budget after a period in which the disk was behind, and otherwise doubles it. */
  onSweep(now: number, isDiskBehind: boolean): void {
    this.wasDiskBehind ||= isDiskBehind;
    if (now < this.periodEndsAt) return;
    if (!this.wasDiskBehind) this.limit *= 2;
    else if (this.started > 0) this.limit = Math.ceil(this.started / 2);
    this.started = 0;
    this.wasDiskBehind = false;
    this.periodEndsAt = now + this.periodTicks;
  }

  get hasRoom(): boolean {
    return this.started < this.limit;
  }

  onStarted(): void {
    this.started++;
  }
}
