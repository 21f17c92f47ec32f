/** A linear chart scale with round axis ticks, no finer than the precision of the values. */

import { extent, max } from 'd3-array';
import { scaleLinear } from 'd3-scale';
import { formatMetricValue } from '../commands/compare/compare-output';

export interface ChartScale {
  /** Maps a value to a percentage of the width, clamped to 0 to 100. */
  readonly at: (value: number) => number;
  readonly ticks: readonly { readonly at: number; readonly text: string }[];
}

/** Approximate number of intervals between axis ticks. */
const TICK_INTERVALS = 4;

/** @param values must be finite */
export function scaleOf(values: readonly number[]): ChartScale {
  const [low = 0, high = 0] = extent(values);
  const decimals = max(values, (value) => formatMetricValue(value).split('.')[1]?.length ?? 0) ?? 0;
  const parts = Math.max(1, Math.min(TICK_INTERVALS, (high - low) * 10 ** decimals));
  const at = scaleLinear([low, high], [0, 100]).nice(parts).clamp(true);
  const ticks = values.length === 0 ? [] : at.ticks(parts);
  // A single value is centered and has no tick step from which to derive the number of decimals.
  const textOf = low === high ? formatMetricValue : at.tickFormat(parts, 'f');
  return { at, ticks: ticks.map((tick) => ({ at: at(tick), text: textOf(tick) })) };
}
