/** Estimates the remaining time from the progress so far. */

interface Sample {
  readonly done: number;
  readonly seconds: number;
}

/**
 * Fraction of the work that must be done before the remaining time is estimated. Earlier estimates
 * would be too high, because a simulation is slow while its nodes are joining.
 */
const SHARE_MIN = 0.01;
/**
 * Factor by which the completed work must grow before another progress sample is stored. This keeps
 * the number of samples small.
 */
const SAMPLE_RATIO = 1.05;

export class TimeLeft {
  private readonly samples: Sample[] = [];

  constructor(private readonly total: number) {}

  /**
   * Returns the estimated seconds left, or undefined if it is too early to tell. It assumes that
   * elapsed time is proportional to `done ** power`, and fits `power` (at most 1) to the most
   * recent half of the completed work, so that a slow start does not inflate the estimate.
   */
  estimate(done: number, seconds: number): number | undefined {
    const half = this.samples.findLast((mark) => mark.done <= done / 2);
    if (done >= (this.samples.at(-1)?.done ?? 0) * SAMPLE_RATIO)
      this.samples.push({ done, seconds });
    if (done < this.total * SHARE_MIN || done === 0) return undefined;
    const power =
      half === undefined ? 1 : Math.log(seconds / half.seconds) / Math.log(done / half.done);
    return seconds * ((this.total / done) ** Math.min(power, 1) - 1);
  }
}

/** A duration of at least this many seconds or minutes is shown in the next larger unit. */
const NEXT_UNIT_FROM = 100;

/** Formats a duration such as `40 s`, `25 min` or `3 h`. */
export function formatRoughDuration(seconds: number): string {
  const minutes = seconds / 60;
  if (seconds < NEXT_UNIT_FROM) return `${Math.ceil(seconds)} s`;
  return minutes < NEXT_UNIT_FROM ? `${Math.round(minutes)} min` : `${Math.round(minutes / 60)} h`;
}
