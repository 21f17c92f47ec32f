/** Formats the results of `compare` as a table, CSV or JSON. */

import { escapeControlCharacters } from '../../../common/input-error';
import type { CompareRow } from './compare-rows';
import { type Cell, type Column, formatTable } from '../../terminal/table';
import { formatMetricValue } from '../../charts/scale';

/**
 * Formats the results as a text table. The table omits the traffic breakdown by message type, which
 * only the CSV and JSON outputs include.
 */
export function formatComparisonTable(
  names: readonly string[],
  rows: readonly CompareRow[],
): string {
  const columns: Column[] = [
    { head: 'measure', align: 'left' },
    ...names.map((name) => ({ head: name, align: 'right' }) as const),
    ...['median', '95% interval', 'predicted'].map((head) => ({ head, align: 'right' }) as const),
  ];
  const cells = groupByMetric(rows).flatMap(({ name, rows: ofOne }) =>
    ofOne.map((row, i): Cell[] => {
      return [
        i === 0 ? name : '',
        ...row.values.map(escapeControlCharacters),
        ...formatStatistics(row),
      ];
    }),
  );
  return formatTable(columns, cells);
}

export interface MetricRows {
  /** The name of the metric, followed by its unit. */
  readonly name: string;
  readonly rows: readonly CompareRow[];
}

/** Groups the result rows by metric, omitting the traffic breakdown by message type. */
export function groupByMetric(rows: readonly CompareRow[]): MetricRows[] {
  const figures = [...new Set(rows.map(({ figure }) => figure))];
  return figures
    .filter((figure) => !figure.includes(' of '))
    .map((figure) => {
      const ofOne = rows.filter((row) => row.figure === figure);
      const { unit } = ofOne[0]!;
      // Reword the unit for display only. JSON and CSV keep the original wording for compatibility.
      const shownUnit = unit === 'a node and second' ? 'per node per second' : unit;
      return { name: `${figure}, ${shownUnit}`, rows: ofOne };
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

const CSV_HEADS = ['runs', 'median', 'low', 'high', 'mean', 'predicted low', 'predicted high'];

export function csvRows(names: readonly string[], rows: readonly CompareRow[]): Cell[][] {
  const head = ['measure', 'unit', ...names, ...CSV_HEADS];
  const cell = (value: number | undefined): Cell =>
    value === undefined ? '' : value === Infinity ? 'never' : value;
  return [
    head,
    ...rows.map(({ figure, unit, values, runs, median, interval, mean, predicted }) => [
      figure,
      unit,
      ...values,
      runs,
      cell(median),
      cell(interval?.[0]),
      cell(interval?.[1]),
      cell(mean),
      cell(predicted?.[0]),
      cell(predicted?.[1]),
    ]),
  ];
}

/**
 * Converts the results to a JSON document. JSON cannot represent Infinity, so it becomes `"never"`.
 */
export function toJsonDocument(
  file: string,
  names: readonly string[],
  seeds: readonly string[],
  rows: readonly CompareRow[],
): object {
  const finite = (value: number): number | 'never' => (value === Infinity ? 'never' : value);
  return {
    file,
    seeds: { first: seeds[0], last: seeds.at(-1), count: seeds.length },
    rows: rows.map(({ figure, values, sample, median, interval, ...row }) => ({
      measure: figure,
      settings: Object.fromEntries(names.map((name, i) => [name, values[i]])),
      ...row,
      median: finite(median),
      interval: interval?.map(finite),
    })),
  };
}
