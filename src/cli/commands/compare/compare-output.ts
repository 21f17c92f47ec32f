/** Formats the results of `compare` as a table or as CSV. */

import { groups } from 'd3-array';
import { escapeControlCharacters } from '../../../common/input-error';
import type { CompareRow } from '../../../comparison/compare-rows';
import { formatStatistics, groupByMetric, STATISTICS } from '../../../comparison/row-text';
import { type Cell, type Column, formatTable } from '../../terminal/table';
import { formatMetricValue } from '../../../charts/scale';
import { assignRoles, type Setting } from '../../../comparison/setting-roles';

/** A table with more rows than this has only medians, in a column for each value of the x axis. */
const FULL_ROWS_MAX = 60;
const VALUE_COLUMNS_MAX = 8;

/** Formats the results as a text table. */
export function formatComparisonTable(
  settings: readonly Setting[],
  rows: readonly CompareRow[],
): string {
  const { x, lines } = assignRoles(settings);
  const isFull =
    rows.length <= FULL_ROWS_MAX || lines === undefined || x.values.length > VALUE_COLUMNS_MAX;
  if (isFull) {
    const heads = rows.some(({ predicted }) => predicted) ? STATISTICS : STATISTICS.slice(0, -1);
    return tableOf(settings, heads, rows, ([row]) => formatStatistics(row!).slice(0, heads.length));
  }
  const mediansOf = (ofLine: readonly CompareRow[]) =>
    x.values.map((value) => {
      const row = ofLine.find(({ values }) => values[x.index] === value);
      return row === undefined ? '-' : formatMetricValue(row.median);
    });
  return [
    escapeControlCharacters(`Medians for each ${x.name}:`),
    tableOf(settings.toSpliced(x.index, 1), x.values, rows, mediansOf),
    'For intervals and predictions, use fewer --measures, or --csv, --page or --svg.',
  ].join('\n');
}

/** Formats a table with a line for each measure and each combination of `settings`. */
function tableOf(
  settings: readonly Setting[],
  heads: readonly string[],
  rows: readonly CompareRow[],
  cellsOf: (rows: readonly CompareRow[]) => string[],
): string {
  const columns: Column[] = [
    { head: 'measure', align: 'left' },
    ...[...shortNames(settings), ...heads].map((head): Column => ({
      head: escapeControlCharacters(head),
      align: 'right',
    })),
  ];
  const valuesOf = ({ values }: CompareRow) => settings.map(({ index }) => values[index]!);
  const cells = groupByMetric(rows).flatMap(({ name, rows: ofOne }) =>
    groups(ofOne, (row) => valuesOf(row).join()).map(([, ofLine], i): Cell[] => [
      i === 0 ? name : '',
      ...valuesOf(ofLine[0]!).map(escapeControlCharacters),
      ...cellsOf(ofLine),
    ]),
  );
  return formatTable(columns, cells);
}

/** Leaves out the sections that several settings share, so that their columns fit a terminal. */
function shortNames(settings: readonly Setting[]): string[] {
  let paths = settings.map(({ name }) => name.split('.'));
  while (paths.length > 1 && paths.every((path) => path.length > 1 && path[0] === paths[0]![0]))
    paths = paths.map((path) => path.slice(1));
  return paths.map((path) => path.join('.'));
}

const CSV_HEADS = ['runs', 'median', 'low', 'high', 'mean', 'predicted low', 'predicted high'];

export function csvCell(value: Cell | undefined): Cell {
  return value === Infinity ? 'never' : (value ?? '');
}

export function csvRows(names: readonly string[], rows: readonly CompareRow[]): Cell[][] {
  const head = ['measure', 'unit', ...names, ...CSV_HEADS];
  return [
    head,
    ...rows.map(({ figure, unit, values, runs, median, interval, mean, predicted }) => [
      figure,
      unit,
      ...values,
      runs,
      ...[median, interval?.[0], interval?.[1], mean, predicted?.[0], predicted?.[1]].map(csvCell),
    ]),
  ];
}
