/** The timeline chart that plots the latency of finished operations on a logarithmic scale. */

import { extent, medianIndex } from 'd3-array';
import { scaleLog } from 'd3-scale';
import { formatDuration } from '../../common/time-format';
import type { EventColumns } from '../data/event-columns';
import type { Lane } from './lane';
import { OUTCOME_COLORS, OUTCOMES } from '../data/outcomes';
import type { DrawingContext } from '../ui/canvas';

/** Height in pixels of one power of ten on the logarithmic latency axis. */
const DECADE_HEIGHT = 16;
const HEIGHT_MIN = 36;
/** Space above the top grid line and below the bottom one: half the height of a label. */
const MARGIN = 6;

/** A plot with at most this many points uses larger dots. */
const LARGE_DOTS_MAX = 300;

export interface Latencies {
  /** The completion time of each finished operation. */
  readonly ends: readonly number[];
  /** The latency of each finished operation in ticks, at least 1. */
  readonly ticks: readonly number[];
  /** The color of each one's outcome. */
  readonly fills: readonly string[];
}

export function latenciesOf({ at, end, subtype }: EventColumns): Latencies {
  const fills: string[] = [];
  const ends: number[] = [];
  const ticks: number[] = [];
  for (let begun = 0; begun < end.length; begun++) {
    const ended = end[begun]!;
    // Sent messages also have an end event, but their `subtype` is not 0.
    if (ended < 0 || subtype[begun] !== 0 || subtype[ended] === 0) continue;
    fills.push(OUTCOME_COLORS[OUTCOMES[subtype[ended]! - 1]!]);
    ends.push(at[ended]!);
    ticks.push(Math.max(1, Math.floor(at[ended]!) - Math.floor(at[begun]!)));
  }
  return { ends, ticks, fills };
}

export function formatMedian(ticks: readonly number[], tickMicros: number | undefined): string {
  return `median ${formatDuration(ticks[medianIndex(ticks)]!, tickMicros)}`;
}

/** Creates the timeline's latency chart. There must be at least one finished operation. */
export function latencyLane(
  { ends, ticks, fills }: Latencies,
  tickMicros: number | undefined,
): Lane {
  const [shortest = 1, longest = 1] = extent(ticks);
  const y = scaleLog()
    .domain([shortest, Math.max(longest, shortest + 1)])
    .nice();
  const [low = 1, high = 1] = y.domain();
  const decades = Math.round(Math.log10(high / low));
  const height = Math.max(HEIGHT_MIN, decades * DECADE_HEIGHT);
  return {
    names: [
      ['latency (all outcomes)'],
      [formatMedian(ticks, tickMicros)],
      [`max ${formatDuration(longest, tickMicros)}`],
    ],
    height: height + 2 * MARGIN,
    draw: (pen, x, top) => {
      y.range([top + MARGIN + height, top + MARGIN]);
      drawPoints(pen, ends.map(x), ticks.map(y), fills);
      drawLines(pen, x(0), y, y.ticks(decades), tickMicros);
    },
  };
}

function drawPoints(
  { context, color, width }: DrawingContext,
  across: readonly number[],
  down: readonly number[],
  fills: readonly string[],
): void {
  const size = across.length > LARGE_DOTS_MAX ? 2 : 4;
  const colors = new Map(Object.values(OUTCOME_COLORS).map((name) => [name, color(name)]));
  const drawn = new Set<number>();
  for (const [i, x] of across.entries()) {
    const left = Math.round(x - size / 2);
    const top = Math.round(down[i]! - size / 2);
    // Skip points that fall on a pixel that is already drawn.
    const pixel = top * width + left;
    if (drawn.has(pixel)) continue;
    drawn.add(pixel);
    context.fillStyle = colors.get(fills[i]!)!;
    context.fillRect(left, top, size, size);
  }
}

/** Draws a labeled grid line for each power of ten. */
function drawLines(
  { context, color, width }: DrawingContext,
  left: number,
  y: (ticks: number) => number,
  powers: readonly number[],
  tickMicros: number | undefined,
): void {
  context.strokeStyle = color('line');
  context.beginPath();
  for (const power of powers) {
    const text = formatDuration(power, tickMicros);
    const line = Math.round(y(power));
    const end = left + context.measureText(text).width + 4;
    context.fillStyle = color('paper');
    context.fillRect(left, line - MARGIN, end - left, 2 * MARGIN);
    context.fillStyle = color('muted');
    context.fillText(text, left, line + 1);
    context.moveTo(end, line + 0.5);
    context.lineTo(width, line + 0.5);
  }
  context.stroke();
}
