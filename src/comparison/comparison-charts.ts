/** Draws the results of a comparison: each measure against a setting, or against another measure. */

import { groups } from 'd3-array';
import {
  arrange,
  captioned,
  CHARACTER,
  drawLegend,
  drawLineChart,
  type LineChart,
  type Picture,
  type Point,
  toSvg,
} from '../charts/line-chart';
import { scaleOf } from '../charts/scale';
import { drawTradeOffChart, type TradeOffChart } from '../charts/trade-off-chart';
import { wordsOf, wrapWords } from '../common/word-wrap';
import type { CompareRow } from './compare-rows';
import type { ComparisonResults } from './comparison';
import { formatDerivedSettings } from './derived-settings';
import { formatStatistics, groupByMetric, type MetricRows } from './row-text';
import { assignRoles, type Axis, axisOf, LIMITED_COLUMN, type Setting } from './setting-roles';
import { keyOf } from './variants';

type Drawn = Omit<ComparisonResults, 'compared' | 'rows' | 'notes'>;

/** If one of these settings is the x axis, the axis shows the offered load that results from it. */
const LOAD_SETTINGS = ['workload.ratePerClient', 'workload.clients'];

/** Maximum width of the charts side by side in a figure, in pixels. */
const WIDTH_MAX = 1360;
/** A figure only names the derived settings if their values would take more lines than this. */
const DERIVED_LINES_MAX = 6;

/** A measure that has several panels gets its own row of the figure. */
export function renderComparisonSvg(results: Drawn): string {
  const { title, seeds, settings, shown } = results;
  const { metrics, legend } = drawMeasures(results);
  const charts = metrics.map((metric) => metric.charts);
  const { panels, fixed } = assignRoles(settings);
  const lines = panels.length === 0 ? [charts.flat()] : charts;
  const longest = Math.max(...lines.map(({ length }) => length));
  const each = charts[0]![0]!.width;
  const width = each * Math.ceil(longest / Math.ceil(longest / Math.floor(WIDTH_MAX / each)));
  const method = seeds.length === 1 ? 'one seed' : `medians of ${seeds.length} seeds`;
  const label = [title, describe(fixed, shown[0]!), method].filter(Boolean).join('; ');
  const remarks = remarksOf(results, Math.floor(width / CHARACTER), DERIVED_LINES_MAX).map(
    // SVG collapses ordinary spaces.
    (line) => line.replaceAll('  ', '\u00a0\u00a0'),
  );
  const parts = [
    [captioned(label, undefined, width)],
    legend,
    ...lines,
    ...remarks.map((line) => [{ ...captioned(line, undefined, width), height: 20 }]),
  ];
  return `${toSvg({ ...arrange(parts, width), label }).source}\n`;
}

/** Says what differs between the rows, but is in none of their columns. */
export function remarksOf(results: Drawn, columns: number, linesMax = Infinity): string[] {
  const { fixed, derived } = results;
  const wrap = (sentence: string) => wrapWords(wordsOf(sentence), columns);
  const lines = formatDerivedSettings(derived, results, columns);
  const missing = countMissingPoints(results);
  const names = derived.map(keyOf).join(', ');
  return [
    ...(fixed.length > 0 ? wrap(`${fixed.join('; ')}.`) : []),
    ...(missing > 0
      ? wrap(
          `${missing === 1 ? '1 point is' : `${missing} points are`} missing, because no run measured a coordinate.`,
        )
      : []),
    ...(lines.length > linesMax ? wrap(`Derived settings that differ: ${names}.`) : lines),
  ];
}

function countMissingPoints({ shown, against, variants }: Drawn): number {
  if (against.length === 0) return 0;
  const charts = groupByMetric(shown).length - 1;
  const drawn = shown.filter(
    (row) => !against.includes(row) && against.some(({ values }) => values === row.values),
  );
  return charts * variants.length - drawn.length;
}

/** Draws one chart for each measure and panel. */
export function drawMeasures(results: Drawn): {
  readonly metrics: (MetricRows & { readonly charts: readonly Picture[] })[];
  readonly legend: readonly Picture[];
} {
  const { settings, shown, against } = results;
  const [x] = groupByMetric(against);
  const rows = shown.filter((row) => !against.includes(row));
  const metrics = groupByMetric(rows).map((metric) => ({
    ...metric,
    charts:
      x === undefined
        ? chartsOf(metric, results).map(drawLineChart)
        : tradeOffsOf(x, metric, settings).map(drawTradeOffChart),
  }));
  const { lines } = assignRoles(settings);
  const heading = lines === undefined ? [] : [captioned(`${lines.name}:`)];
  const marks = {
    hasInterval: shown.some(({ interval }) => interval),
    hasPrediction: x === undefined && shown.some(({ predicted }) => predicted),
  };
  const key =
    x === undefined ? [] : ['points:', ...sweptNames(results)].map((name) => captioned(name));
  return { metrics, legend: [...heading, ...drawLegend(lines?.values ?? [], marks), ...key] };
}

/** Names the settings whose values label the points of a trade-off. */
function sweptNames({ settings, variants }: Drawn): string[] {
  const { x } = assignRoles(settings);
  if (x.name !== LIMITED_COLUMN) return [x.name];
  const names = variants.flatMap(({ overrides }) =>
    overrides.filter(({ isSwept }) => isSwept).map((value) => `${keyOf(value)} of ${value.scope!}`),
  );
  return [...new Set(names)];
}

/** Splits rows into panels with a title, and those into lines. */
function panelsOf(rows: readonly CompareRow[], settings: readonly Setting[]) {
  const { lines, panels } = assignRoles(settings);
  return groups(rows, (row) => describe(panels, row)).map(([title, ofPanel]) => ({
    title,
    lines: lines?.values.map((value) =>
      ofPanel.filter(({ values }) => values[lines.index] === value),
    ) ?? [ofPanel],
  }));
}

/** The panels share their axes. A line follows the order of its setting, and not that of an axis. */
function tradeOffsOf(x: MetricRows, y: MetricRows, settings: readonly Setting[]): TradeOffChart[] {
  const { x: swept } = assignRoles(settings);
  const { ticks, isContinuous } = axisOf(swept);
  const rankOf = ({ values }: CompareRow) =>
    ticks.findIndex(({ text }) => text === values[swept.index]);
  const pointsOf = (rows: readonly CompareRow[]) =>
    (isContinuous ? rows.toSorted((a, b) => rankOf(a) - rankOf(b)) : rows).flatMap((row) => {
      const across = x.rows.find(({ values }) => values === row.values);
      if (across === undefined) return [];
      const medians = [across, row].map((each) => formatStatistics(each)[0]!).join(', ');
      return [
        {
          x: across,
          y: row,
          name: row.values[swept.index]!.replace(/[^ =]+=/g, ''),
          label: `${describe(settings, row)}: ${medians}`,
        },
      ];
    });
  const charts = panelsOf(y.rows, settings).map(({ title, lines }) => ({
    title,
    lines: lines.map(pointsOf),
  }));
  const all = charts.flatMap(({ lines }) => lines.flat());
  const isJoined = isContinuous || swept.name === LIMITED_COLUMN;
  return charts.map((chart) => ({ ...chart, xTitle: x.name, yTitle: y.name, all, isJoined }));
}

/** Returns one chart for each panel. They share a y axis, which starts at zero. */
function chartsOf({ name, rows }: MetricRows, report: Drawn): LineChart[] {
  const { settings } = report;
  const { x } = assignRoles(settings);
  const { title: xTitle, ticks: xTicks, isContinuous, place } = xAxisOf(x, report);
  const drawn = rows.flatMap(({ median, interval, predicted }) => [
    median,
    ...(interval ?? []),
    ...(predicted ?? []),
  ]);
  const y = scaleOf([0, ...(drawn.some(isPositive) ? [] : [1]), ...drawn.filter(Number.isFinite)]);
  const pointOf = (row: CompareRow): Point => ({
    at: place(row),
    value: row.median,
    interval: row.interval,
    predicted: row.predicted,
    label: `${describe(settings, row)}: ${formatStatistics(row)[0]!}`,
  });
  return panelsOf(rows, settings).map(({ title, lines }) => {
    const points = lines.map((ofLine) => ofLine.map(pointOf).sort((a, b) => a.at - b.at));
    return { title, xTitle, xTicks, isContinuous, yTitle: name, y, lines: points };
  });
}

function xAxisOf(x: Setting, { offered }: Drawn): Axis & { place: (row: CompareRow) => number } {
  if (offered.length === 0 || !LOAD_SETTINGS.includes(x.name)) {
    const axis = axisOf(x);
    return {
      ...axis,
      place: ({ values }) => axis.ticks.find(({ text }) => text === values[x.index])!.at,
    };
  }
  const { at, ticks } = scaleOf([0, ...offered.map(({ median }) => median)]);
  const place = (row: CompareRow) =>
    at(offered.find(({ values }) => values === row.values)?.median ?? 0);
  return { title: 'offered load, ops/s', isContinuous: true, ticks, place };
}

function isPositive(value: number): boolean {
  return value > 0 && value < Infinity;
}

function describe(settings: readonly Setting[], { values }: CompareRow): string {
  return settings.map(({ name, index }) => `${name} = ${values[index]!}`).join(', ');
}
