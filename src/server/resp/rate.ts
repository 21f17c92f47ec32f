/** Counts events, in total and during the last full second. */
export class Rate {
  total = 0;
  private second = 0;
  private inThis = 0;
  private inLast = 0;

  add(): void {
    this.turnTo(Math.floor(Date.now() / 1000));
    this.total++;
    this.inThis++;
  }

  get perSecond(): number {
    this.turnTo(Math.floor(Date.now() / 1000));
    return this.inLast;
  }

  private turnTo(second: number): void {
    if (second === this.second) return;
    this.inLast = second === this.second + 1 ? this.inThis : 0;
    this.inThis = 0;
    this.second = second;
  }
}
