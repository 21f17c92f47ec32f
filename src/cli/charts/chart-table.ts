/** A table with a chart in each row. On narrow screens, the chart moves to its own line. */

import { type Content, element, type Markup } from '../../charts/markup';
import type { ChartScale } from '../../charts/scale';
import { axis, STRIP_STYLE } from './strip-chart';

export const TABLE_STYLE = `
${STRIP_STYLE}
.charts { overflow-wrap: break-word; font-variant-numeric: tabular-nums; }
.charts td, .charts th { padding: 2px 0 2px 24px; border: 0; vertical-align: middle; }
.charts td, .chart ~ th { text-align: end; white-space: nowrap; }
.charts th:first-child { padding-left: 0; }
.charts .chart { width: 60%; padding-block: 0; }
.legend { display: flex; flex-wrap: wrap; gap: 4px 20px; margin: 16px 0 24px; color: var(--muted); }
.legend i { display: inline-block; width: 14px; height: 12px; margin-right: 6px; vertical-align: -1px; }
.legend .bars { background: var(--message); }
.legend .mark { height: 4px; vertical-align: 3px; background: var(--accent); }
.legend .band { background: var(--good); opacity: 0.4; }
@media (width < 700px) {
  .charts tr { display: flex; flex-wrap: wrap; }
  .charts td, .charts th { padding: 2px 16px 2px 0; }
  .charts .chart { flex-basis: 100%; padding: 0 4px; }
  .chart ~ td, .chart ~ th { flex: 1; padding-bottom: 12px; text-align: start; }
}
`;

export function legend(texts: Readonly<Partial<Record<'bars' | 'mark' | 'band', string>>>): Markup {
  const parts = Object.entries(texts).map(([name, text]) => {
    return element('span', {}, element('i', { class: name }), text);
  });
  return element('p', { class: 'legend' }, parts);
}

/**
 * Explicit ARIA roles, because some browsers drop table semantics when rows use `display: flex`.
 */
const ROLES = { thead: 'rowgroup', tbody: 'rowgroup', tr: 'row', td: 'cell' };

function part(name: keyof typeof ROLES, ...content: Content[]): Markup {
  return element(name, { role: ROLES[name] }, ...content);
}

export interface ChartRow {
  /** The header cells of this row, one for each column to the left of the chart. */
  readonly names: readonly Content[];
  readonly chart: Markup;
  readonly figures: readonly string[];
}

/** A group of table rows whose charts share one scale. */
export interface ChartGroup {
  readonly rows: readonly ChartRow[];
  readonly scale: ChartScale;
}

/**
 * Builds the table. `names` are the headings of the columns before the chart, and `figures` those
 * of the columns after it.
 */
export function chartTable(
  [names, figures]: readonly [names: readonly string[], figures: readonly string[]],
  groups: readonly ChartGroup[],
): Markup {
  const head = (name: string) => element('th', { scope: 'col', role: 'columnheader' }, name);
  const chart = element('td', { class: 'chart' });
  return element(
    'table',
    { class: 'charts', role: 'table' },
    part('thead', part('tr', names.map(head), chart, figures.map(head))),
    groups.map((group) => bodyOf(group, names.length)),
  );
}

function bodyOf({ rows, scale }: ChartGroup, names: number): Markup {
  const before = Array.from({ length: names }, () => element('td', {}));
  return part(
    'tbody',
    rows.map(rowOf),
    element(
      'tr',
      { 'aria-hidden': 'true' },
      before,
      element('td', { class: 'chart' }, axis(scale)),
    ),
  );
}

function rowOf({ names, chart, figures }: ChartRow): Markup {
  return part(
    'tr',
    names.map((name) => element('th', { scope: 'row', role: 'rowheader' }, name)),
    element('td', { class: 'chart', role: 'cell' }, chart),
    figures.map((figure) => part('td', figure)),
  );
}
