/**
 * Predicts how long a node with regular heartbeats must be silent before an accrual failure
 * detector suspects it (Hayashibara, Defago, Yared and Katayama, 2004). Results have the same unit
 * as the mean interval.
 */

import { ln } from '../../membership/heartbeat/fan-out';

/**
 * Returns the time without heartbeats after which phi reaches the threshold, for exponentially
 * distributed intervals as in Cassandra: threshold * ln(10) * mean.
 */
export function exponentialSilence(threshold: number, mean: number): number {
  return threshold * ln(10) * mean;
}

/**
 * Returns the time without heartbeats after which phi reaches the threshold, for normally
 * distributed intervals as in Akka: mean + pause + y * deviation. Here y makes Akka's tail
 * approximation, 1 / (1 + e^(y (1.5976 + 0.070566 y^2))), equal to 10^-threshold.
 * @param threshold 3 or more
 */
export function normalSilence(
  threshold: number,
  mean: number,
  deviation: number,
  pause: number,
): number {
  // Solve e^(y (1.5976 + 0.070566 y^2)) = 10^threshold for y. This drops the `1 +` from the tail
  // approximation, which is negligible for a threshold of 3 or more.
  const odds = threshold * ln(10);
  // Newton's method converges because the cubic is increasing, and convex for y >= 0.
  let y = odds / SLOPE;
  for (let i = 0; i < STEPS; i++) {
    y -= (y * (SLOPE + CURVATURE * y * y) - odds) / (SLOPE + 3 * CURVATURE * y * y);
  }
  return mean + pause + y * deviation;
}

const SLOPE = 1.5976;
const CURVATURE = 0.070566;
const STEPS = 60;
