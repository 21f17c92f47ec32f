/** The time axis shared by the timeline and the diagram. */

import type { ScaleLinear } from 'd3-scale';

/** Maps ticks to pixels. */
export type TimeScale = ScaleLinear<number, number>;

/**
 * Returns round times for axis labels. All are whole ticks.
 * @param spacing target distance between labels in pixels; the actual one can be a third smaller
 */
export function axisTicks(x: TimeScale, spacing: number): number[] {
  const [left = 0, right = 0] = x.range();
  return x.ticks(Math.max(1, (right - left) / spacing)).filter(Number.isInteger);
}
