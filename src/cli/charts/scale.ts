/** A linear chart scale whose axis ticks are round numbers. */

import { extent, max } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { roundPercent } from '../../common/percent';

export interface ChartScale {
  /** Maps a value to its position on the chart, as a percentage of the width from 0 to 100. */
  readonly at: (value: number) => number;
  readonly ticks: readonly { readonly at: number; readonly text: string }[];
}

/** Approximate number of intervals between axis ticks. */
const TICK_INTERVALS = 4;

/** Creates a scale that covers all of the given values, which must be finite. */
export function scaleOf(values: readonly number[]): ChartScale {
  const [low = 0, high = 0] = extent(values);
  const decimals = max(values, (value) => formatMetricValue(value).split('.')[1]?.length ?? 0) ?? 0;
  const parts = Math.max(1, Math.min(TICK_INTERVALS, (high - low) * 10 ** decimals));
  const at = scaleLinear([low, high], [0, 100]).nice(parts).clamp(true);
  const ticks = values.length === 0 ? [] : at.ticks(parts);
  // If all values are equal, d3 cannot derive the number of decimals from the tick spacing, so use
  // our own formatter.
  const textOf = low === high ? formatMetricValue : at.tickFormat(parts, 'f');
  return { at, ticks: ticks.map((tick) => ({ at: at(tick), text: textOf(tick) })) };
}

/**
 * Formats a metric to three significant digits, or as an integer if it is 1000 or more. Any metric
 * may be a percentage, so none is rounded up to 100.
 */
export function formatMetricValue(value: number): string {
  if (value === Infinity) return 'never';
  return value >= 1000 ? value.toFixed(0) : String(roundPercent(value, 3));
}
