/**
 * The phi accrual failure detector (Hayashibara, Defago, Yared and Katayama, 2004). Phi is -log10
 * of the probability that the next heartbeat arrives even later than now. It grows monotonically
 * between heartbeats, so a node computes when phi will reach the threshold instead of polling it.
 *
 * The initial estimates, sample filters and formulas follow Cassandra (`gms/FailureDetector.java`)
 * and Akka (`PhiAccrualFailureDetector.scala`). Unlike this code, Cassandra evaluates phi only once
 * per second and skips evaluation for a while after a local pause.
 */

import { ln } from '../heartbeat/fan-out';
import { ArrivalWindow } from './arrival-window';

/** Parameters of the phi accrual failure detector. */
export interface AccrualOptions {
  /** Ticks between heartbeats; at least 1. */
  readonly periodTicks: number;
  /** Number of recent heartbeat intervals kept for each member; at least 2. */
  readonly window: number;
  /**
   * Assumed distribution of heartbeat intervals. `exponential` (Cassandra) uses only the mean.
   * `normal` (Akka) uses a logistic approximation of the normal distribution.
   */
  readonly distribution: 'exponential' | 'normal';
  /** The value of phi at which a member is suspected; greater than 0. */
  readonly threshold: number;
  /** Minimum standard deviation in ticks. Applies only to the `normal` distribution. */
  readonly minDeviationTicks: number;
  /**
   * Acceptable heartbeat pause in ticks, added to the mean. Applies only to the `normal`
   * distribution.
   */
  readonly pauseTicks: number;
}

const LN10 = 2.302585092994046;

/**
 * Cassandra uses two heartbeat periods both as the initial estimate of the heartbeat interval and
 * as the longest interval that it records.
 */
const CASSANDRA_PERIODS = 2;

/** Returns the initial interval estimates for a newly discovered member. */
export function initialWindow({
  distribution,
  periodTicks,
  window,
}: AccrualOptions): ArrivalWindow {
  if (distribution === 'exponential') {
    return new ArrivalWindow([CASSANDRA_PERIODS * periodTicks], window);
  }
  const deviation = Math.floor(periodTicks / 4);
  return new ArrivalWindow([periodTicks - deviation, periodTicks + deviation], window);
}

/**
 * Whether a heartbeat interval should be recorded as a sample. Cassandra ignores long intervals, so
 * that a flapping member does not get a longer timeout. Akka ignores the interval if the member was
 * suspected when the heartbeat arrived.
 */
export function isSample(
  { distribution, periodTicks }: AccrualOptions,
  interval: number,
  endsSuspicion: boolean,
): boolean {
  return distribution === 'exponential'
    ? interval <= CASSANDRA_PERIODS * periodTicks
    : !endsSuspicion;
}

/** Returns a function that computes a member's suspicion timeout, rounded up to whole ticks. */
export function suspicionTimeout(options: AccrualOptions): (intervals: ArrivalWindow) => number {
  const { distribution, threshold, minDeviationTicks, pauseTicks } = options;
  if (distribution === 'exponential') return ({ mean }) => Math.ceil(threshold * LN10 * mean);
  const deviations = deviationsAt(threshold);
  return (intervals) => {
    const deviation = Math.max(minDeviationTicks, intervals.deviation);
    return Math.ceil(intervals.mean + pauseTicks + deviations * deviation);
  };
}

/**
 * Returns how many standard deviations above the mean phi reaches the threshold. Solves Akka's
 * approximation of the normal tail, 1 / (1 + e^(y (1.5976 + 0.070566 y^2))) = 10^-threshold, for y.
 */
export function deviationsAt(threshold: number): number {
  const tail = findRoot((x) => ln(x) + threshold * LN10, 1e-300, 1);
  const odds = threshold * LN10 + ln(1 - tail);
  return findRoot((y) => y * (1.5976 + 0.070566 * y * y) - odds, -40, 40);
}

/**
 * Finds the root of an increasing function by bisection, which gives the same result on every
 * engine.
 */
function findRoot(increasing: (x: number) => number, from: number, to: number): number {
  let low = from;
  let high = to;
  for (;;) {
    const middle = (low + high) / 2;
    if (middle <= low || middle >= high) return middle;
    if (increasing(middle) < 0) low = middle;
    else high = middle;
  }
}
