/** The time axis shared by the timeline and the diagram. */

import type { ScaleLinear } from 'd3-scale';

/** Maps ticks to pixels. */
export type TimeScale = ScaleLinear<number, number>;

/**
 * Returns the times at which to label the axis. They are round numbers of whole simulation ticks.
 * @param spacing desired distance between labels in pixels; the actual distance can be a third
 * smaller
 */
export function axisTicks(x: TimeScale, spacing: number): number[] {
  const [left = 0, right = 0] = x.range();
  return x.ticks(Math.max(1, (right - left) / spacing)).filter(Number.isInteger);
}

/** Returns how much of a span has passed, from 0 to 1. */
export function shareOf(moment: number, from: number, to: number): number {
  return moment >= to ? 1 : Math.max(0, (moment - from) / (to - from));
}
