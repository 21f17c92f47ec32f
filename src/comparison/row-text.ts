/** Names and formats the rows of a comparison, for tables and charts. */

import { groups } from 'd3-array';
import { formatMetricValue } from '../charts/scale';
import { type CompareRow, labelOf } from './compare-rows';

export const STATISTICS = ['median', '95% interval', 'predicted'];

export interface MetricRows {
  /** The name of the metric, followed by its unit. */
  readonly name: string;
  readonly rows: readonly CompareRow[];
}

export function groupByMetric(rows: readonly CompareRow[]): MetricRows[] {
  return groups(rows, ({ figure }) => figure).map(([figure, ofOne]) => {
    const { unit } = ofOne[0]!;
    const isInName = unit === 'keys' || unit === 'bytes';
    return { name: isInName ? figure : `${labelOf(figure)}, ${unit}`, rows: ofOne };
  });
}

/** Formats a metric's median, its confidence interval and its theoretically predicted range. */
export function formatStatistics({ median, interval, predicted }: CompareRow): string[] {
  return [formatMetricValue(median), formatRange(interval), formatRange(predicted)];
}

function formatRange(range: readonly [low: number, high: number] | undefined): string {
  if (range === undefined) return '-';
  const [low, high] = range.map(formatMetricValue);
  return low === high ? low! : `${low!} to ${high!}`;
}
