/** Timeline lane that plots the latency of successful operations on a logarithmic scale. */

import { extent, medianIndex } from 'd3-array';
import { scaleLog } from 'd3-scale';
import { ticksInWords } from '../scenario/time-words';
import type { Columns } from './columns';
import type { Lane } from './lane';
import { OUTCOMES } from './outcomes';
import type { Pen } from './pen';

/** Height of one power of ten, in pixels. */
const DECADE = 16;
const HEIGHT_MIN = 36;
/** Space above the top grid line and below the bottom one: half the height of a label. */
const MARGIN = 6;

/** A plot with at most this many points uses larger dots. */
const FEW = 300;

export interface Latencies {
  /** Completion times of successful operations. `ticks` holds their latencies, at least 1 each. */
  readonly ends: readonly number[];
  readonly ticks: readonly number[];
}

export function latenciesOf({ at, end, word }: Columns): Latencies {
  const ok = OUTCOMES.indexOf('ok') + 1;
  const [ends, ticks]: [number[], number[]] = [[], []];
  for (let begun = 0; begun < end.length; begun++) {
    const ended = end[begun]!;
    // Skip messages, which also have an end event; their `subtype` is a type, not an outcome.
    if (ended < 0 || word[begun] !== 0 || word[ended] !== ok) continue;
    ends.push(at[ended]!);
    ticks.push(Math.max(1, Math.floor(at[ended]!) - Math.floor(at[begun]!)));
  }
  return { ends, ticks };
}

export function medianOf(ticks: readonly number[], tickMicros: number | undefined): string {
  return `median ${ticksInWords(ticks[medianIndex(ticks)]!, tickMicros)}`;
}

/** `ends` and `ticks` must not be empty. */
export function latencyLane({ ends, ticks }: Latencies, tickMicros: number | undefined): Lane {
  const [shortest = 1, longest = 1] = extent(ticks);
  const y = scaleLog()
    .domain([shortest, Math.max(longest, shortest + 1)])
    .nice();
  const [low = 1, high = 1] = y.domain();
  const decades = Math.round(Math.log10(high / low));
  const height = Math.max(HEIGHT_MIN, decades * DECADE);
  return {
    names: [
      ['latency (ok operations)'],
      [medianOf(ticks, tickMicros)],
      [`max ${ticksInWords(longest, tickMicros)}`],
    ],
    height: height + 2 * MARGIN,
    draw: (pen, x, top) => {
      y.range([top + MARGIN + height, top + MARGIN]);
      drawPoints(pen, ends.map(x), ticks.map(y));
      drawLines(pen, x(0), y, y.ticks(decades), tickMicros);
    },
  };
}

function drawPoints(
  { context, colour, width }: Pen,
  across: readonly number[],
  down: readonly number[],
): void {
  const size = across.length > FEW ? 2 : 4;
  context.fillStyle = colour('good');
  const drawn = new Set<number>();
  for (const [i, x] of across.entries()) {
    const [left, top] = [Math.round(x - size / 2), Math.round(down[i]! - size / 2)];
    // Skip points that fall on a pixel that is already drawn.
    const place = top * width + left;
    if (drawn.has(place)) continue;
    drawn.add(place);
    context.fillRect(left, top, size, size);
  }
}

/** Draws a labeled grid line for each power of ten. */
function drawLines(
  { context, colour, width }: Pen,
  left: number,
  y: (ticks: number) => number,
  powers: readonly number[],
  tickMicros: number | undefined,
): void {
  context.strokeStyle = colour('line');
  context.beginPath();
  for (const power of powers) {
    const text = ticksInWords(power, tickMicros);
    const line = Math.round(y(power));
    const end = left + context.measureText(text).width + 4;
    context.fillStyle = colour('paper');
    context.fillRect(left, line - MARGIN, end - left, 2 * MARGIN);
    context.fillStyle = colour('muted');
    context.fillText(text, left, line + 1);
    context.moveTo(end, line + 0.5);
    context.lineTo(width, line + 0.5);
  }
  context.stroke();
}
