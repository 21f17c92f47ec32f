/**
 * Draws a small chart that fits in a table cell: a histogram overlaid with a marker line and
 * intervals.
 */

import { groups, max, mean } from 'd3-array';
import { element, type Markup } from './markup';
import type { ChartScale } from './scale';

/**
 * Height of the SVG viewBox. The viewBox is 100 units wide and is stretched to fit the table cell.
 */
const HEIGHT = 40;
/** Width of a histogram bin, as a percentage of the chart's width. */
const BIN_WIDTH = 1.25;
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
  /** The samples for the histogram. */
  readonly bars: readonly number[];
  /** The value to mark with a vertical line. Infinity is not drawn. */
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
  { bars, mark, span, band, before }: Strip,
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
    path('bars', barsOf(bars, scale)),
    before === undefined ? [] : path('bars', barAt(at(before), BARS_HEIGHT)),
    span === undefined
      ? []
      : path('span', `M${rounded(at(span[0]))} ${BASELINE}H${rounded(at(span[1]))}`),
    mark === Infinity ? [] : path('mark', verticalLine(at(mark))),
  );
}

/**
 * Draws the histogram bars. Each bar is centered on the mean of its bin, and its height is relative
 * to the bin with the most values.
 */
function barsOf(values: readonly number[], { at }: ChartScale): string {
  const places = values.filter((value) => value !== Infinity).map(at);
  const near = groups(places, (place) => Math.round(place / BIN_WIDTH));
  const most = max(near, ([, group]) => group.length)!;
  return near
    .map(([, group]) => {
      return barAt(mean(group)!, Math.max(3, (BARS_HEIGHT * group.length) / most));
    })
    .join('');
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
