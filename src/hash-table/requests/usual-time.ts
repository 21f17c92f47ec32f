/** Decides whether a response was slow, compared with the recent ones. */

/** A response is slow if it takes this many times as long as usual, and at least `SLOW_TICKS_MIN`. */
export const SLOW_FACTOR = 4;
const SLOW_TICKS_MIN = 100;
/** The number of responses over which the usual time is smoothed. */
const SMOOTHING = 8;

/** Returns the longest time that is not slow. */
export function slowTicksFor(usualTicks: number): number {
  return Math.max(SLOW_TICKS_MIN, SLOW_FACTOR * usualTicks);
}

export class UsualTime {
  private ticks = 0;

  /** @param expectedTicks what a request should take, as far as is known from other sources */
  constructor(private readonly expectedTicks: () => number = () => 0) {}

  /** The longest time that is not slow. */
  get limit(): number {
    return slowTicksFor(Math.max(this.ticks, this.expectedTicks()));
  }

  /** Records that no peer can currently respond in less time. */
  raiseTo(ticks: number): void {
    this.ticks = Math.max(this.ticks, ticks);
  }

  /** Records the time of a response, and returns whether it was slow. */
  observe(ticks: number): boolean {
    // Without a cap, one very slow peer would make another slow one look normal.
    const capped = Math.min(ticks, this.limit);
    this.ticks += (capped - this.ticks) / SMOOTHING;
    return capped < ticks;
  }
}
