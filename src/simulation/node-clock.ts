/** A node's monotonic and wall clocks. Both can drift, and the wall clock can also step. */

const MILLION = 1_000_000;

export class NodeClock {
  /** The size of the largest step so far, in either direction. */
  largestStepTicks = 0;
  /** Drift of both clocks in parts per million; greater than -1,000,000. */
  private driftPpm = 0;
  /** The value of the monotonic clock when the drift was last changed, in millionths of a tick. */
  private reading = 0;
  private readingAt = 0;
  /** Offset of the wall clock from the monotonic clock, in ticks. */
  private ahead = 0;

  /** Returns the node's monotonic clock at simulation time `now`. It never decreases. */
  monotonic(now: number): number {
    if (this.driftPpm === 0 && this.reading === this.readingAt * MILLION) return now;
    return Math.floor(this.millionths(now) / MILLION);
  }

  wall(now: number): number {
    return this.monotonic(now) + this.ahead;
  }

  /** Sets the date at which the wall clock starts, which is not a fault. */
  startAt(epoch: number): void {
    this.ahead = epoch;
  }

  /** Steps the wall clock forward, or backward if `ticks` is negative. */
  step(ticks: number): void {
    this.ahead += ticks;
    this.largestStepTicks = Math.max(this.largestStepTicks, Math.abs(ticks));
  }

  /** Sets the drift from now on. Positive values make the clocks run fast. */
  drift(ppm: number, now: number): void {
    this.reading = this.millionths(now);
    this.readingAt = now;
    this.driftPpm = ppm;
  }

  /** Converts a delay on this node's clock to simulation ticks. */
  wait(delay: number): number {
    if (this.driftPpm === 0) return delay;
    return Math.ceil((delay * MILLION) / (MILLION + this.driftPpm));
  }

  private millionths(now: number): number {
    return this.reading + (now - this.readingAt) * (MILLION + this.driftPpm);
  }
}
