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
/** In a long run, a steady pace is trusted earlier, once ten simulated seconds have passed. */
const STEADY_DONE_MIN = 10_000;
/** A pace is steady unless the work has become this many times faster. */
const STEADY_SPEEDUP_MAX = 1.5;
/**
 * Factor by which the completed work must grow before another progress sample is stored. This keeps
 * the number of samples small.
 */
const SAMPLE_RATIO = 1.05;

export class TimeLeft {
  private readonly samples: Sample[] = [];

  constructor(private readonly total: number) {}

  /**
   * Returns the estimated seconds left, or undefined if it is too early to tell. A steady pace is
   * assumed to last. If the work is still getting faster, elapsed time is taken to be proportional to
   * `done ** power`, and `power` is fitted to the most recent half of the completed work.
   */
  estimate(done: number, seconds: number): number | undefined {
    const [eighth, half] = [8, 2].map((part) =>
      this.samples.findLast((mark) => mark.done <= done / part),
    );
    const now = { done, seconds };
    if (done >= (this.samples.at(-1)?.done ?? 0) * SAMPLE_RATIO) this.samples.push(now);
    const isEarly = done < this.total * SHARE_MIN || done === 0;
    if (eighth && half && (!isEarly || done >= STEADY_DONE_MIN)) {
      const pace = paceOf(half, now);
      if (paceOf(eighth, half) <= STEADY_SPEEDUP_MAX * pace) return pace * (this.total - done);
    }
    if (isEarly) return undefined;
    const power =
      half === undefined ? 1 : Math.log(seconds / half.seconds) / Math.log(done / half.done);
    return seconds * ((this.total / done) ** Math.min(power, 1) - 1);
  }
}

/** Seconds per unit of work. */
function paceOf(from: Sample, to: Sample): number {
  return (to.seconds - from.seconds) / (to.done - from.done);
}

/** A duration of at least this many seconds or minutes is shown in the next larger unit. */
const NEXT_UNIT_FROM = 100;

/** Formats a duration such as `40 s`, `25 min` or `3 h`. */
export function formatRoughDuration(seconds: number): string {
  const minutes = seconds / 60;
  if (seconds < NEXT_UNIT_FROM) return `${Math.ceil(seconds)} s`;
  return minutes < NEXT_UNIT_FROM ? `${Math.round(minutes)} min` : `${Math.round(minutes / 60)} h`;
}
