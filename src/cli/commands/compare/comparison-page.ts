/** Shows the results of `compare` as an HTML page. */

import { LINE_CHART_STYLE, type Picture, toSvg } from '../../../charts/line-chart';
import { element, type Markup } from '../../../charts/markup';
import { escapeControlCharacters } from '../../../common/input-error';
import type { CompareRow } from '../../../comparison/compare-rows';
import type { ComparisonResults } from '../../../comparison/comparison';
import { drawMeasures, remarksOf } from '../../../comparison/comparison-charts';
import { formatStatistics, type MetricRows, STATISTICS } from '../../../comparison/row-text';
import type { Setting } from '../../../comparison/setting-roles';
import { renderHtmlPage } from '../../charts/html-page';

/** The length of the lines of remarks, in characters. */
const REMARK_COLUMNS = 100;

const STYLE = `${LINE_CHART_STYLE}
.key { position: sticky; top: 0; margin: 12px 0; background: var(--paper); }
.remarks { white-space: pre-wrap; }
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
  results: ComparisonResults,
  facts: string,
  verdict: string,
  style: string,
  keepsOrder: boolean,
): string {
  const { title, settings } = results;
  const { metrics, legend } = drawMeasures(results);
  const remarks = remarksOf(results, REMARK_COLUMNS).map(escapeControlCharacters);
  if (!keepsOrder) metrics.sort((a, b) => differenceOf(b) - differenceOf(a));
  const differing = metrics.filter((metric) => differenceOf(metric) > 0).length;
  const shown = (pictures: readonly Picture[], more = '') =>
    element('div', { class: `pictures ${more}` }, pictures.map(toSvg));
  const sections = metrics.map(({ name, rows, charts }) =>
    element(
      'section',
      {},
      element('h2', {}, escapeControlCharacters(name)),
      shown(charts),
      element('details', {}, element('summary', {}, 'Table'), tableOf(rows, settings)),
    ),
  );
  const group = (heading: string, some: readonly Markup[]) =>
    some.length === 0
      ? []
      : [element('p', { class: 'group' }, heading), element('div', { class: 'measures' }, some)];
  const body = [
    element('p', { class: 'verdict' }, escapeControlCharacters(verdict)),
    ...(remarks.length > 0 ? [element('pre', { class: 'remarks' }, remarks.join('\n'))] : []),
    shown(legend, 'key'),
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
