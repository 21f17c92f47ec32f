/** Draws one measure against another, with a named point for each setting. */

import { groups, range } from 'd3-array';
import columnsOf from 'string-width';
import { CHARACTER, colorOf, GRAY, gridLine, marker, type Picture, text } from './line-chart';
import { type Content, element } from './markup';
import { magnitudeScaleOf } from './scale';

/** Infinity means that the measured event never happened. */
interface Estimate {
  readonly median: number;
  readonly interval: readonly [low: number, high: number] | undefined;
}

interface TradeOffPoint {
  readonly x: Estimate;
  readonly y: Estimate;
  /** The text beside the marker. */
  readonly name: string;
  /** The tooltip. */
  readonly label: string;
}

export interface TradeOffChart {
  readonly title: string;
  readonly xTitle: string;
  readonly yTitle: string;
  /** The points of each line, in order. A line's index selects its color and marker. */
  readonly lines: readonly (readonly TradeOffPoint[])[];
  /** The points that the axes must cover, including those of other charts that share them. */
  readonly all: readonly TradeOffPoint[];
  /** False if the settings have no order, so that a line between them would mean nothing. */
  readonly isJoined: boolean;
}

interface Marker {
  readonly cx: number;
  readonly cy: number;
  readonly name: string;
}

interface Box {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

const WIDTH = 540;
const HEIGHT = 400;
const PLOT = { left: 68, right: WIDTH - 24, top: 40, bottom: HEIGHT - 56 };
/** The room at the end of an axis for the events that never happened. */
const NEVER = 44;
/** The distance between the markers of different lines at one place. */
const DODGE = 7;
const MARKER_RADIUS = 4;
const NAMES_MAX = 6;
const NAME_SCALE = 0.85;
const NAME_HEIGHT = 11;
/** The places to try for a name, as directions from its marker. */
const SIDES = [
  [1, -1],
  [-1, 1],
  [1, 1],
  [-1, -1],
  [0, -1],
  [0, 1],
  [1, 0],
  [-1, 0],
] as const;

export function drawTradeOffChart(chart: TradeOffChart): Picture {
  const { title, lines, all, isJoined } = chart;
  const { left, right, top, bottom } = PLOT;
  const x = axisOf(
    chart.xTitle,
    all.map((point) => point.x),
    left,
    right,
  );
  const y = axisOf(
    chart.yTitle,
    all.map((point) => point.y),
    bottom,
    top,
  );
  const exact = lines.map((points, line) =>
    points.map((point) => ({ ...point, line, cx: x.at(point.x.median), cy: y.at(point.y.median) })),
  );
  const placeOf = ({ cx, cy }: { cx: number; cy: number }) =>
    `${Math.round(cx / 3)} ${Math.round(cy / 3)}`;
  // The points of a line that coincide share a marker, and those of different lines move apart.
  const markers = groups(exact.flat(), placeOf, ({ line }) => line).flatMap(([, ofLines]) =>
    ofLines.map(([line, same], i) => ({
      line,
      cx: same[0]!.cx + DODGE * (i - (ofLines.length - 1) / 2),
      cy: same[0]!.cy,
      name:
        same.length > 2
          ? `${same[0]!.name} and ${same.length - 1} more`
          : same.map(({ name }) => name).join(', '),
      label: same.map(({ label }) => label).join('; '),
    })),
  );
  const drawn = exact.map((points, line) => {
    const whiskers = points.flatMap(({ x: across, y: up, cx, cy }) => [
      across.interval?.map((end) => pair(x.at(end), cy)) ?? [],
      up.interval?.map((end) => pair(cx, y.at(end))) ?? [],
    ]);
    const finite = points.filter((point) => point.x.median + point.y.median < Infinity);
    return element(
      'g',
      colorOf(line),
      path(whiskers, { class: 'band', 'stroke-width': 5, 'stroke-opacity': '0.25' }),
      path(isJoined ? [finite.map(({ cx, cy }) => pair(cx, cy))] : [], {
        class: 'median',
        'stroke-width': 2,
      }),
      markers
        .filter((each) => each.line === line)
        .map(({ cx, cy, label }) => marker(line, cx, cy, label)),
    );
  });
  const middle = { 'text-anchor': 'middle', x: (left + right) / 2 };
  const turned = `translate(14 ${(top + bottom) / 2}) rotate(-90)`;
  const content = [
    text(title, { ...middle, y: 18, 'font-weight': 'bold' }, right - left),
    text(x.title, { ...middle, y: HEIGHT - 12 }, right - left),
    text(y.title, { 'text-anchor': 'middle', transform: turned }, HEIGHT - 10),
    y.ticks.map((tick) => [
      gridLine(`M${pair(left, tick.at)}H${right}`),
      text(tick.text, { x: left - 10, y: tick.at + 4, 'text-anchor': 'end' }),
    ]),
    x.ticks.map((tick) => [
      gridLine(`M${pair(tick.at, top)}V${bottom}`),
      text(tick.text, { x: tick.at, y: bottom + 28, 'text-anchor': 'middle' }),
    ]),
    element('path', { d: `M${left} ${top}V${bottom}H${right}`, stroke: GRAY, fill: 'none' }),
    drawn,
    drawNames(
      markers,
      groups(markers, ({ line }) => line).flatMap(([, some]) => spread(some)),
    ),
  ];
  return { width: WIDTH, height: HEIGHT, label: `${title} ${y.title} by ${x.title}`, content };
}

/** Maps values to the pixels from `start` to `end`. */
function axisOf(title: string, estimates: readonly Estimate[], start: number, end: number) {
  const medians = estimates.map(({ median }) => median);
  const bounds = estimates.flatMap(({ interval }) => interval ?? []);
  const hasNever = [...medians, ...bounds].includes(Infinity);
  const scale = magnitudeScaleOf(medians.filter(Number.isFinite), bounds.filter(Number.isFinite));
  const length = end - start - (hasNever ? Math.sign(end - start) * NEVER : 0);
  const pixel = (at: number) => start + (length * at) / 100;
  const ticks = scale.ticks.map((tick) => ({ ...tick, at: pixel(tick.at) }));
  return {
    title: scale.isLog ? `${title} (log scale)` : title,
    at: (value: number) => (value === Infinity ? end : pixel(scale.at(value))),
    ticks: hasNever ? [...ticks, { at: end, text: 'never' }] : ticks,
  };
}

function pair(x: number, y: number): string {
  return `${x.toFixed(1)},${y.toFixed(1)}`;
}

function path(
  polylines: readonly (readonly string[])[],
  look: Record<string, string | number>,
): Content {
  const d = polylines
    .map((vertices) => (new Set(vertices).size > 1 ? `M${vertices.join('L')}` : ''))
    .join('');
  return d === '' ? [] : element('path', { d, ...look, fill: 'none' });
}

/** Selects the markers of a line that get a name, at even steps from the first to the last. */
function spread(markers: readonly Marker[]): readonly Marker[] {
  if (markers.length <= NAMES_MAX) return markers;
  const step = (markers.length - 1) / (NAMES_MAX - 1);
  return range(NAMES_MAX).map((i) => markers[Math.round(i * step)]!);
}

/** A name that would cover a marker or another name is left to the tooltip. */
function drawNames(markers: readonly Marker[], named: readonly Marker[]): Content {
  const size = 2 * MARKER_RADIUS;
  const taken = markers.map(({ cx, cy }): Box => ({
    left: cx - MARKER_RADIUS,
    top: cy - MARKER_RADIUS,
    width: size,
    height: size,
  }));
  return named.map(({ cx, cy, name }) => {
    const width = NAME_SCALE * CHARACTER * columnsOf(name);
    const box = SIDES.map(([across, down]): Box => ({
      left: cx - width / 2 + across * (width / 2 + MARKER_RADIUS + 1),
      top: cy - NAME_HEIGHT / 2 + down * (NAME_HEIGHT / 2 + MARKER_RADIUS + 1),
      width,
      height: NAME_HEIGHT,
    })).find(
      (each) =>
        each.left > PLOT.left - MARKER_RADIUS &&
        each.left + width < WIDTH &&
        !taken.some((other) => overlap(each, other)),
    );
    if (box === undefined) return [];
    taken.push(box);
    return text(
      name,
      { x: box.left + width / 2, y: box.top + NAME_HEIGHT - 2, 'text-anchor': 'middle' },
      width,
    );
  });
}

function overlap(a: Box, b: Box): boolean {
  return (
    a.left < b.left + b.width &&
    b.left < a.left + a.width &&
    a.top < b.top + b.height &&
    b.top < a.top + a.height
  );
}
