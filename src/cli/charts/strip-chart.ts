/** Draws a small chart that fits in a table cell: a marker line with intervals. */

import { element, type Markup } from '../../charts/markup';
import type { ChartScale } from '../../charts/scale';

/**
 * Height of the SVG viewBox. The viewBox is 100 units wide and is stretched to fit the table cell.
 */
const HEIGHT = 40;
const BAR_WIDTH = 1;
/** The y coordinate of the bars' baseline. */
const BASELINE = 34;
const BARS_HEIGHT = 26;

export const STRIP_STYLE = `
.strip { display: block; width: 100%; height: 40px; overflow: visible; }
.strip path { vector-effect: non-scaling-stroke; fill: none; }
.strip .grid { stroke: var(--line); }
.strip .bars { fill: var(--message); }
.strip .band { fill: var(--good); opacity: 0.25; }
.strip .span { stroke: var(--accent); stroke-width: 4px; }
.strip .mark { stroke: var(--accent); stroke-width: 2px; }
.axis { display: block; width: 100%; height: 18px; overflow: visible; }
.axis text { fill: var(--muted); font-size: 12px; text-anchor: middle; }
`;

type Range = readonly [low: number, high: number];

export interface Strip {
  /** The value to mark with a vertical line. */
  readonly mark: number;
  /** An interval to draw as a horizontal line. */
  readonly span: Range | undefined;
  /** The range of values that theory predicts, drawn as a shaded band. */
  readonly band: Range | undefined;
  /** An earlier value to compare against, drawn as a single bar. */
  readonly before?: number | undefined;
}

/**
 * Draws a strip chart as an SVG element.
 * @param label the text for screen readers
 */
export function strip(
  { mark, span, band, before }: Strip,
  scale: ChartScale,
  label: string,
): Markup {
  const { at, ticks } = scale;
  const path = (name: string, d: string) => element('path', { class: name, d });
  const verticalLine = (x: number) => `M${rounded(x)} 0V${HEIGHT}`;
  return element(
    'svg',
    {
      class: 'strip',
      viewBox: `0 0 100 ${HEIGHT}`,
      preserveAspectRatio: 'none',
      role: 'img',
      'aria-label': label,
    },
    path('grid', ticks.map((tick) => verticalLine(tick.at)).join('')),
    // Widen the band slightly, so that it is visible even if it is a single value.
    band === undefined ? [] : path('band', box(at(band[0]) - 0.2, at(band[1]) + 0.2)),
    before === undefined ? [] : path('bars', barAt(at(before), BARS_HEIGHT)),
    span === undefined
      ? []
      : path('span', `M${rounded(at(span[0]))} ${BASELINE}H${rounded(at(span[1]))}`),
    path('mark', verticalLine(at(mark))),
  );
}

function barAt(middle: number, height: number): string {
  return box(middle - BAR_WIDTH / 2, middle + BAR_WIDTH / 2, BASELINE - height, BASELINE);
}

function box(left: number, right: number, top = 0, bottom = HEIGHT): string {
  return `M${rounded(left)} ${rounded(top)}H${rounded(right)}V${bottom}H${rounded(left)}z`;
}

function rounded(place: number): number {
  return Math.round(place * 10) / 10;
}

export function axis({ ticks }: ChartScale): Markup {
  const texts = ticks.map(({ at, text }) => {
    return element('text', { x: `${rounded(at)}%`, y: 13 }, text);
  });
  return element('svg', { class: 'axis', 'aria-hidden': 'true' }, texts);
}
