/** The HTML report of `compare`: its table, with a histogram of the runs in each row. */

import { onOneLine } from '../../scenario/input-error';
import { figuresInWords, inWords, measuresIn } from '../compare-output';
import type { CompareRow } from '../compare-rows';
import { type ChartRow, chartTable, legend, TABLE_STYLE } from './chart-table';
import { element } from './markup';
import { pageOf } from './page';
import { type Scale, scaleOf } from './scale';
import { strip } from './strip';

export interface Comparison {
  readonly title: string;
  readonly facts: string;
  readonly verdict: string;
  /** Names of the varied settings. */
  readonly names: readonly string[];
  readonly rows: readonly CompareRow[];
}

const FIGURES = ['median', '95% interval', 'predicted'];

/** @param style the base CSS shared by all pages */
export function comparisonPage(comparison: Comparison, style: string): string {
  const { title, facts, verdict, names, rows } = comparison;
  const groups = measuresIn(rows).map(({ name, rows: ofOne }) => {
    const scale = scaleFor(ofOne);
    return { title: name, rows: ofOne.map((row) => rowOf(row, scale)), scale };
  });
  const isPredicted = rows.some(({ predicted }) => predicted !== undefined);
  const body = [
    element('p', { class: 'verdict' }, onOneLine(verdict)),
    legend({
      bars: 'histogram of runs',
      mark: 'median with 95% confidence interval',
      ...(isPredicted && { band: 'theoretical prediction' }),
    }),
    chartTable([names, FIGURES], groups),
  ];
  return pageOf({ title, facts, body, style: style + TABLE_STYLE });
}

/** Returns a scale that covers every plotted value. Percentages always span 0 to 100. */
function scaleFor(rows: readonly CompareRow[]): Scale {
  const drawn = rows.flatMap(({ unit, sample, median, interval, predicted }) => [
    ...(unit.startsWith('%') ? [0, 100] : []),
    ...sample,
    median,
    ...(interval ?? []),
    ...(predicted ?? []),
  ]);
  return scaleOf(drawn.filter((value) => value !== Infinity));
}

function rowOf(row: CompareRow, scale: Scale): ChartRow {
  const { values, runs, sample, median, interval, predicted } = row;
  const rising = sample.filter((value) => value !== Infinity).sort((a, b) => a - b);
  const never = sample.length - rising.length;
  const span =
    rising.length === 0 ? '' : `, from ${inWords(rising[0]!)} to ${inWords(rising.at(-1)!)}`;
  const label = `${runs} runs${span}${never === 0 ? '' : `, never reached in ${never}`}`;
  const drawn = { bars: sample, mark: median, span: interval, band: predicted };
  return {
    names: values.map(onOneLine),
    chart: strip(drawn, scale, label),
    figures: figuresInWords(row),
  };
}
