/** Counts events, in total and during the last full second. */
export class RateCounter {
  total = 0;
  private second = 0;
  private currentCount = 0;
  private previousCount = 0;

  constructor(private readonly nowMs: () => number) {}

  add(): void {
    this.advanceTo(Math.floor(this.nowMs() / 1000));
    this.total++;
    this.currentCount++;
  }

  get perSecond(): number {
    this.advanceTo(Math.floor(this.nowMs() / 1000));
    return this.previousCount;
  }

  private advanceTo(second: number): void {
    if (second === this.second) return;
    this.previousCount = second === this.second + 1 ? this.currentCount : 0;
    this.currentCount = 0;
    this.second = second;
  }
}
