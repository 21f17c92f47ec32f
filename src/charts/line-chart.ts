/**
 * Draws line charts with confidence bands, and their legend. Colors are attributes, because many
 * programs that import SVG ignore style sheets. A page overrides them for its dark theme.
 */

import { area, line, symbol, symbolsFill } from 'd3-shape';
import columnsOf from 'string-width';
import { escapeControlCharacters } from '../common/input-error';
import { type Content, element, type Markup } from './markup';
import type { ChartScale } from './scale';

type Range = readonly [low: number, high: number];

export interface Point {
  /** The position on the x axis, from 0 to 100. */
  readonly at: number;
  /** Infinity if the measured event never happened. */
  readonly value: number;
  readonly interval: Range | undefined;
  readonly predicted: Range | undefined;
  /** The tooltip. */
  readonly label: string;
}

export interface LineChart {
  readonly title: string;
  readonly xTitle: string;
  readonly xTicks: ChartScale['ticks'];
  /** False if the x axis lists names, between which a line would mean nothing. */
  readonly isContinuous: boolean;
  readonly yTitle: string;
  readonly y: ChartScale;
  /** The points of each line, from left to right. A line's index selects its color and marker. */
  readonly lines: readonly (readonly Point[])[];
}

/** A part of a figure. A page arranges the parts itself, so that they fit a narrow screen. */
export interface Picture {
  readonly width: number;
  readonly height: number;
  readonly label: string;
  readonly content: Content;
}

const CHART_WIDTH = 340;
const HEIGHT = 260;
/** The edges of the plot. Above it is a row for the events that never happened. */
const PLOT = { left: 64, right: CHART_WIDTH - 12, never: 30, top: 46, bottom: HEIGHT - 48 };
/** The distance of the outermost points from the sides of the plot. */
const INSET = 18;
/** An upper estimate of a character's width, in pixels. */
export const CHARACTER = 7;
/** The distance between the markers of lines that would otherwise hide each other. */
const DODGE = 9;
/** The palette of Okabe and Ito, which color-blind readers can tell apart, without yellow and black. */
const COLORS = ['#0072b2', '#d55e00', '#009e73', '#cc79a7', '#e69f00', '#56b4e9'];
const INK = '#1b1f27';
export const GRAY = '#7d8696';
const DASHED = { fill: 'none', 'stroke-dasharray': '4 3' };

export const LINE_CHART_STYLE = `
.pictures { display: flex; flex-wrap: wrap; }
.pictures svg { max-width: 100%; height: auto; }
.pictures text { fill: var(--ink); }
.pictures .grid { stroke: var(--line); }
`;

export function drawLineChart(chart: LineChart): Picture {
  const { title, xTitle, yTitle, lines } = chart;
  const middle = (PLOT.left + PLOT.right) / 2;
  const turned = `translate(14 ${(PLOT.top + PLOT.bottom) / 2}) rotate(-90)`;
  const centered = { 'text-anchor': 'middle' };
  const content = [
    text(title, { ...centered, x: middle, y: 18, 'font-weight': 'bold' }, PLOT.right - PLOT.left),
    text(xTitle, { ...centered, x: middle, y: HEIGHT - 12 }, PLOT.right - PLOT.left),
    text(yTitle, { ...centered, transform: turned }, HEIGHT - 10),
    drawAxes(chart),
    lines.map((points, index) => drawLine(points, index, chart)),
  ];
  return { width: CHART_WIDTH, height: HEIGHT, label: `${title} ${yTitle} by ${xTitle}`, content };
}

function xOf(at: number): number {
  return PLOT.left + INSET + ((PLOT.right - PLOT.left - 2 * INSET) * at) / 100;
}

function yOf(at: number): number {
  return PLOT.bottom - ((PLOT.bottom - PLOT.top) * at) / 100;
}

function drawAxes({ xTicks, y, lines, isContinuous }: LineChart): Content {
  const { left, right, bottom } = PLOT;
  const hasNever = lines
    .flat()
    .some(({ value, interval }) => (interval?.[1] ?? value) === Infinity);
  const levels = y.ticks.map((tick) => ({ y: yOf(tick.at), name: tick.text }));
  if (hasNever) levels.push({ y: PLOT.never, name: 'never' });
  const room = isContinuous ? Infinity : (right - left - 2 * INSET) / xTicks.length - 2;
  let taken = 0;
  const labeled = xTicks.filter((tick) => {
    const half = Math.min(room, CHARACTER * columnsOf(tick.text)) / 2;
    if (xOf(tick.at) - half < taken) return false;
    taken = xOf(tick.at) + half + 1;
    return true;
  });
  const marks = xTicks.map(({ at }) => `M${xOf(at).toFixed(1)} ${bottom}v4`).join('');
  return [
    levels.map((level) => [
      gridLine(`M${left} ${level.y}H${right}`),
      text(level.name, { x: left - 6, y: level.y + 4, 'text-anchor': 'end' }),
    ]),
    element('path', { d: `M${left} ${bottom}H${right}${marks}`, stroke: GRAY }),
    labeled.map((tick) =>
      text(tick.text, { x: xOf(tick.at), y: bottom + 18, 'text-anchor': 'middle' }, room),
    ),
  ];
}

export function gridLine(d: string): Markup {
  return element('path', { d, stroke: '#e2e5ea', class: 'grid' });
}

function drawLine(points: readonly Point[], index: number, chart: LineChart): Markup {
  const isJoined = chart.isContinuous && points.length > 1;
  const count = chart.lines.length;
  const dodge = (index - (count - 1) / 2) * Math.min(DODGE, (2 * INSET) / count);
  const x = ({ at, value }: Point) => xOf(at) + (isJoined && value < Infinity ? 0 : dodge);
  const y = (value: number) => (value === Infinity ? PLOT.never : yOf(chart.y.at(value)));
  // A point that has no neighbors is widened, so that its band and its prediction are visible.
  const runs = isJoined
    ? [points.map((point) => ({ ...point, x: xOf(point.at) }))]
    : points.map((point) => [-7, 7].map((side) => ({ ...point, x: x(point) + side })));
  type Placed = (typeof runs)[number][number];
  const curve = (of: (point: Point) => number | undefined) =>
    line<Placed>((point) => point.x)
      .y((point) => y(of(point)!))
      .defined((point) => Number.isFinite(of(point)))
      .digits(1);
  const band = area<Placed>((point) => point.x)
    .y0(({ interval }) => y(interval![0]))
    .y1(({ interval }) => y(interval![1]))
    .defined(({ interval }) => Number.isFinite(interval?.[0]))
    .digits(1);
  const path = (shape: (run: Placed[]) => string | null, look: Record<string, string>) => {
    const d = runs.map((run) => shape(run) ?? '').join('');
    return d === '' ? [] : element('path', { d, ...look });
  };
  const low = curve(({ predicted }) => predicted?.[0]);
  const high = curve(({ predicted }) => predicted?.[1]);
  const median = curve(({ value }) => value);
  return element(
    'g',
    colorOf(index),
    path(band, { class: 'band', stroke: 'none', 'fill-opacity': '0.18' }),
    path((run) => `${low(run) ?? ''}${high(run) ?? ''}`, { class: 'predicted', ...DASHED }),
    path(median, { class: 'median', fill: 'none', 'stroke-width': '2' }),
    points.map((point) => marker(index, x(point), y(point.value), point.label)),
  );
}

export function colorOf(index: number): Record<'fill' | 'stroke', string> {
  const color = COLORS[index % COLORS.length]!;
  return { fill: color, stroke: color };
}

/** Each line also has its own shape, for print in gray. */
export function marker(index: number, x: number, y: number, label: string): Markup {
  const d = symbol(symbolsFill[index % symbolsFill.length], 36).digits(1)()!;
  const transform = `translate(${x.toFixed(1)} ${y.toFixed(1)})`;
  return element('path', { d, transform }, element('title', {}, escapeControlCharacters(label)));
}

/** Text that is longer than `room` pixels gets a smaller font. */
export function text(
  words: string,
  place: Record<string, string | number>,
  room = Infinity,
): Markup {
  const shown = escapeControlCharacters(words);
  const size = 12 * Math.min(1, room / (CHARACTER * columnsOf(shown) || 1));
  return element('text', { ...place, fill: INK, 'font-size': size }, shown);
}

/** Returns the legend's entries: the named lines, and then the marks that the charts use. */
export function drawLegend(
  names: readonly string[],
  { hasInterval, hasPrediction }: Readonly<Record<'hasInterval' | 'hasPrediction', boolean>>,
): Picture[] {
  const stroke = (look: object) => element('path', { d: 'M8 12h22', ...look });
  const entries = names.map((name, i) =>
    captioned(
      name,
      element('g', colorOf(i), stroke({ 'stroke-width': 2 }), marker(i, 19, 12, name)),
    ),
  );
  const band = stroke({ stroke: GRAY, 'stroke-width': 10, 'stroke-opacity': '0.3' });
  if (hasInterval) entries.push(captioned('95% interval', band));
  if (hasPrediction) entries.push(captioned('predicted', stroke({ stroke: GRAY, ...DASHED })));
  return entries;
}

/** A line of text, after a small key if there is one. */
export function captioned(label: string, key?: Markup, widthMax = CHART_WIDTH): Picture {
  const x = key === undefined ? 8 : 36;
  const room = Math.min(widthMax - x, CHARACTER * columnsOf(escapeControlCharacters(label)));
  return {
    width: Math.min(widthMax, x + room + 10),
    height: 24,
    label,
    content: [key ?? [], text(label, { x, y: 16 }, room)],
  };
}

export function toSvg({ width, height, label, content }: Picture): Markup {
  const size = { width, height, viewBox: `0 0 ${width} ${height}` };
  const look = { 'font-family': 'Helvetica, Arial, sans-serif' };
  const role = { role: 'img', 'aria-label': escapeControlCharacters(label.trim()) };
  return element(
    'svg',
    { xmlns: 'http://www.w3.org/2000/svg', ...size, ...look, ...role },
    content,
  );
}

/** Arranges pictures on white paper. Each group starts a new row, and wraps at `width`. */
export function arrange(
  groups: readonly (readonly Picture[])[],
  width: number,
): Omit<Picture, 'label'> {
  let bottom = 6;
  const placed = groups.map((pictures) => {
    let x = 0;
    let y = bottom;
    return pictures.map((picture) => {
      if (x + picture.width > width) {
        x = 0;
        y = bottom;
      }
      const transform = `translate(${x} ${y})`;
      x += picture.width;
      bottom = Math.max(bottom, y + picture.height);
      return element('g', { transform }, picture.content);
    });
  });
  const paper = element('rect', { width, height: bottom, fill: '#fff' });
  return { width, height: bottom, content: [paper, placed] };
}
