/** Renders the HTML report of `compare`: a table with a histogram of one metric in each row. */

import { escapeControlCharacters } from '../../../common/input-error';
import { formatStatistics, groupByMetric } from './compare-output';
import type { CompareRow } from './compare-rows';
import { type ChartRow, chartTable, legend, TABLE_STYLE } from '../../charts/chart-table';
import { element } from '../../charts/markup';
import { renderHtmlPage } from '../../charts/html-page';
import { type ChartScale, formatMetricValue, scaleOf } from '../../charts/scale';
import { strip } from '../../charts/strip-chart';

export interface ComparisonReport {
  readonly title: string;
  readonly facts: string;
  readonly verdict: string;
  /** Names of the scenario settings that were varied with `--vary`. */
  readonly names: readonly string[];
  readonly rows: readonly CompareRow[];
}

const VALUE_HEADINGS = ['median', '95% interval', 'predicted'];

/**
 * Renders the results of `compare` as an HTML page.
 * @param style the base CSS shared by all pages
 */
export function renderComparisonReport(comparison: ComparisonReport, style: string): string {
  const { title, facts, verdict, names, rows } = comparison;
  const groups = groupByMetric(rows).map(({ name, rows: ofOne }) => {
    const scale = scaleFor(ofOne);
    return { title: name, rows: ofOne.map((row) => rowOf(row, scale)), scale };
  });
  const isPredicted = rows.some(({ predicted }) => predicted !== undefined);
  const body = [
    element('p', { class: 'verdict' }, escapeControlCharacters(verdict)),
    legend({
      bars: 'histogram of runs',
      mark: 'median with 95% confidence interval',
      ...(isPredicted && { band: 'theoretical prediction' }),
    }),
    chartTable([names, VALUE_HEADINGS], groups),
  ];
  return renderHtmlPage({ title, facts, body, style: style + TABLE_STYLE });
}

/** Returns a scale that covers every plotted value. Percentages always span 0 to 100. */
function scaleFor(rows: readonly CompareRow[]): ChartScale {
  const drawn = rows.flatMap(({ unit, sample, median, interval, predicted }) => [
    ...(unit.startsWith('%') ? [0, 100] : []),
    ...sample,
    median,
    ...(interval ?? []),
    ...(predicted ?? []),
  ]);
  return scaleOf(drawn.filter((value) => value !== Infinity));
}

function rowOf(row: CompareRow, scale: ChartScale): ChartRow {
  const { values, runs, sample, median, interval, predicted } = row;
  const rising = sample.filter((value) => value !== Infinity).sort((a, b) => a - b);
  const never = sample.length - rising.length;
  const span =
    rising.length === 0
      ? ''
      : `, from ${formatMetricValue(rising[0]!)} to ${formatMetricValue(rising.at(-1)!)}`;
  const label = `${runs} runs${span}${never === 0 ? '' : `; the event never occurred in ${never} of them`}`;
  const drawn = { bars: sample, mark: median, span: interval, band: predicted };
  return {
    names: values.map(escapeControlCharacters),
    chart: strip(drawn, scale, label),
    figures: formatStatistics(row),
  };
}
