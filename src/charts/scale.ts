/** Chart scales whose axis ticks are round numbers. */

import { extent, max, range } from 'd3-array';
import { scaleLinear, scaleLog } from 'd3-scale';
import { roundPercent } from '../common/percent';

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
  const parts = Math.max(1, Math.min(TICK_INTERVALS, (high - low) * Number(`1e${decimals}`)));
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

/** A scale is logarithmic if its largest value is at least this many times its smallest positive one. */
const LOG_RATIO = 100;
/** The position of the lowest power of ten on a logarithmic scale that also has 0. */
const ABOVE_ZERO = 14;
const LOG_TICKS_MAX = 7;

/**
 * Creates a scale from 0 for finite values. If the medians span orders of magnitude, it is
 * logarithmic, with a place for 0 below the lowest power of ten.
 * @param bounds the ends of the medians' intervals, which a logarithmic scale cuts off at its start
 */
export function magnitudeScaleOf(
  medians: readonly number[],
  bounds: readonly number[],
): ChartScale & { readonly isLog: boolean } {
  const values = [...medians, ...bounds];
  const [low = 1, high = 1] = extent(medians.filter((value) => value > 0));
  if (high < LOG_RATIO * low || values.some((value) => value < 0)) {
    const isEmpty = values.every((value) => value === 0);
    return { ...scaleOf([0, ...(isEmpty ? [1] : values)]), isLog: false };
  }
  const hasZero = values.includes(0);
  const log = scaleLog([low, max(values)!], [hasZero ? ABOVE_ZERO : 0, 100])
    .nice()
    .clamp(true);
  const [first, last] = log.domain().map((end) => Number(end.toExponential(0).split('e')[1])) as [
    number,
    number,
  ];
  const step = Math.ceil((last - first + 1) / LOG_TICKS_MAX);
  const ticks = range(first, last + 1, step).map((power) => Number(`1e${power}`));
  const at = (value: number) => (value === 0 ? 0 : log(value));
  return {
    at,
    ticks: [...(hasZero ? [0] : []), ...ticks].map((tick) => ({
      at: at(tick),
      text: String(tick),
    })),
    isLog: true,
  };
}
