/** Draws the results of `compare` as curves, in an HTML page or in one SVG figure. */

import { groups } from 'd3-array';
import { escapeControlCharacters } from '../../../common/input-error';
import { formatStatistics, groupByMetric, type MetricRows, STATISTICS } from './compare-output';
import type { CompareRow } from './compare-rows';
import { element, type Markup } from '../../charts/markup';
import { renderHtmlPage } from '../../charts/html-page';
import { scaleOf } from '../../charts/scale';
import {
  arrange,
  captioned,
  CHART_WIDTH,
  drawLegend,
  drawLineChart,
  LINE_CHART_STYLE,
  type LineChart,
  type Picture,
  type Point,
  toSvg,
} from '../../charts/line-chart';
import { assignRoles, type Axis, axisOf, type Setting } from './setting-roles';

interface ComparisonReport {
  readonly title: string;
  readonly facts: string;
  /** Number of seeds that ran for each combination of settings. */
  readonly seeds: number;
  readonly settings: readonly Setting[];
  readonly rows: readonly CompareRow[];
  /** The rows of the measure `offered load`, if all clients send at a set rate (an open loop). */
  readonly offered: readonly CompareRow[];
}

/** If one of these settings is the x axis, the axis shows the offered load that results from it. */
const LOAD_SETTINGS = ['workload.ratePerClient', 'workload.clients'];

/** Maximum number of charts side by side in a figure. */
const COLUMNS_MAX = 4;

const STYLE = `${LINE_CHART_STYLE}
.key { position: sticky; top: 0; margin: 12px 0; background: var(--paper); }
.group { margin: 24px 0 12px; border-bottom: 1px solid var(--line); font-size: 16px; font-weight: 600; }
.measures { display: flex; flex-wrap: wrap; gap: 24px 0; }
.measures section { max-width: 100%; }
.measures h2 { margin: 0 8px; font-size: 14px; }
.measures details { margin: 0 8px; border: 0; background: none; overflow-x: auto; color: var(--muted); }
.measures td, .measures th { text-align: end; white-space: nowrap; }
`;

/**
 * @param style the base CSS shared by all pages
 * @param keepsOrder whether the user chose the order of the measures
 */
export function renderComparisonPage(
  report: ComparisonReport,
  verdict: string,
  style: string,
  keepsOrder = false,
): string {
  const { title, facts, settings } = report;
  const metrics = groupByMetric(report.rows);
  if (!keepsOrder) metrics.sort((a, b) => differenceOf(b) - differenceOf(a));
  const differing = metrics.filter((metric) => differenceOf(metric) > 0).length;
  const charts = metrics.map((metric) => chartsOf(metric, report));
  const shown = (pictures: readonly Picture[], more = '') =>
    element('div', { class: `pictures ${more}` }, pictures.map(toSvg));
  const sections = metrics.map(({ name, rows }, i) =>
    element(
      'section',
      {},
      element('h2', {}, escapeControlCharacters(name)),
      shown(charts[i]!.map(drawLineChart)),
      element('details', {}, element('summary', {}, 'Table'), tableOf(rows, settings)),
    ),
  );
  const group = (heading: string, some: readonly Markup[]) =>
    some.length === 0
      ? []
      : [element('p', { class: 'group' }, heading), element('div', { class: 'measures' }, some)];
  const body = [
    element('p', { class: 'verdict' }, escapeControlCharacters(verdict)),
    shown(legendOf(settings, charts.flat()), 'key'),
    ...(keepsOrder
      ? group('Selected measures', sections)
      : [
          ...group('Measures that differ, largest difference first', sections.slice(0, differing)),
          ...group('Measures without a clear difference', sections.slice(differing)),
        ]),
  ];
  return renderHtmlPage({ title, facts, body, style: style + STYLE });
}

/** The widest gap between the confidence intervals of two settings, relative to its ends; 0 if none. */
function differenceOf({ rows }: MetricRows): number {
  const top = Math.max(...rows.map(({ median, interval }) => interval?.[0] ?? median));
  const bottom = Math.min(...rows.map(({ median, interval }) => interval?.[1] ?? median));
  if (top <= bottom) return 0;
  return top === Infinity ? 1 : (top - bottom) / Math.max(top, -bottom);
}

/** A measure that has several panels gets its own row of the figure. */
export function renderComparisonSvg(report: ComparisonReport): string {
  const { title, seeds, settings, rows } = report;
  const charts = groupByMetric(rows).map((metric) => chartsOf(metric, report));
  const { panels, fixed } = assignRoles(settings);
  const lines = panels.length === 0 ? [charts.flat()] : charts;
  const longest = Math.max(...lines.map(({ length }) => length));
  const width = CHART_WIDTH * Math.ceil(longest / Math.ceil(longest / COLUMNS_MAX));
  const method = seeds === 1 ? 'one seed' : `medians of ${seeds} seeds`;
  const label = [title, describe(fixed, rows[0]!), method].filter(Boolean).join('; ');
  const parts = [
    [captioned(label, undefined, width)],
    legendOf(settings, charts.flat()),
    ...lines.map((line) => line.map(drawLineChart)),
  ];
  return `${toSvg({ ...arrange(parts, width), label }).source}\n`;
}

function legendOf(settings: readonly Setting[], charts: readonly LineChart[]): Picture[] {
  const { lines } = assignRoles(settings);
  const heading = lines === undefined ? [] : [captioned(`${lines.name}:`)];
  return [...heading, ...drawLegend(lines?.values ?? [], charts)];
}

/** Returns one chart for each panel. They share a y axis, which starts at zero. */
function chartsOf({ name, rows }: MetricRows, report: ComparisonReport): LineChart[] {
  const { settings } = report;
  const { x, lines, panels } = assignRoles(settings);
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
  return groups(rows, (row) => describe(panels, row)).map(([title, ofPanel]) => {
    const ofLines = lines?.values.map((value) =>
      ofPanel.filter(({ values }) => values[lines.index] === value),
    ) ?? [ofPanel];
    const points = ofLines.map((ofLine) => ofLine.map(pointOf).sort((a, b) => a.at - b.at));
    return { title, xTitle, xTicks, isContinuous, yTitle: name, y, lines: points };
  });
}

function xAxisOf(
  x: Setting,
  { offered }: ComparisonReport,
): Axis & { place: (row: CompareRow) => number } {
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

function tableOf(rows: readonly CompareRow[], settings: readonly Setting[]): Markup {
  const rowOf = (tag: string, cells: readonly string[]) =>
    element(
      'tr',
      {},
      cells.map((cell) => element(tag, {}, escapeControlCharacters(cell))),
    );
  const head = rowOf('th', [...settings.map(({ name }) => name), ...STATISTICS]);
  const body = rows.map((row) => rowOf('td', [...row.values, ...formatStatistics(row)]));
  return element('table', {}, head, body);
}
