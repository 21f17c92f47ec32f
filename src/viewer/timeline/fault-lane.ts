/**
 * The timeline chart that draws each fault as a horizontal bar. Overlapping faults go on separate
 * rows.
 */

import { greatest } from 'd3-array';
import type { FaultBand } from '../data/fault-bands';
import type { Lane } from './lane';
import { fitText, type DrawingContext } from '../ui/canvas';
import type { TimeScale } from '../ui/time-scale';

const ROW = 20;
const ROWS_MAX = 6;
/** Minimum width of a fault's bar in pixels, so that an instantaneous fault is visible. */
const MIN_WIDTH = 3;

export function faultLane(faults: readonly FaultBand[]): Lane {
  const rows = packRows(faults).slice(0, ROWS_MAX);
  const more = faults.length - rows.flat().length;
  return {
    names: more > 0 ? [[`faults (${more} not shown)`]] : [],
    height: rows.length * ROW,
    draw: (pen, x, top) => {
      for (const [i, row] of rows.entries()) {
        let used = 0;
        for (const [place, band] of row.entries()) {
          const after = row[place + 1];
          const to = after === undefined ? pen.width : x(after.from);
          used = drawBand(pen, band, x, top + i * ROW, [used + MIN_WIDTH, to - MIN_WIDTH]);
        }
      }
    },
  };
}

/**
 * Packs the fault intervals, in order of start time, into as few rows as possible without overlap.
 */
function packRows(bands: readonly FaultBand[]): FaultBand[][] {
  const rows: FaultBand[][] = [];
  for (const band of [...bands].sort((a, b) => a.from - b.from)) {
    const row = rows.find((each) => each.at(-1)!.to < band.from);
    if (row === undefined) rows.push([band]);
    else row.push(band);
  }
  return rows;
}

/**
 * Draws one fault as a labeled horizontal bar, and returns the x coordinate at which both end.
 * @param freeRange the x range between the previous bar or label and the next bar
 */
function drawBand(
  { context, color }: DrawingContext,
  { text, from, to }: FaultBand,
  x: TimeScale,
  top: number,
  freeRange: readonly [from: number, to: number],
): number {
  const left = x(from);
  const right = Math.max(left + MIN_WIDTH, x(to));
  context.fillStyle = color('fault');
  context.fillRect(left, top, right - left, ROW - 3);
  context.fillStyle = color('bad');
  context.fillRect(left, top, 2, ROW - 3);
  context.fillStyle = color('ink');
  // Try to place the label inside the bar, then after it, then across its end, then before it. If it
  // fits nowhere, use the widest of these spaces.
  const places = [
    [left + 7, right - 5],
    [right + 5, freeRange[1]],
    [left + 7, freeRange[1]],
    [freeRange[0], left - 5],
  ] as const;
  const { width } = context.measureText(text);
  const [start, end] =
    places.find(([first, last]) => last - first >= width) ??
    greatest(places, ([first, last]) => last - first)!;
  const fitted = fitText(context, text, end - start);
  const isBefore = end < left;
  context.textAlign = isBefore ? 'right' : 'left';
  context.fillText(fitted, isBefore ? end : start, top + ROW / 2 - 1);
  context.textAlign = 'start';
  return isBefore || fitted === ''
    ? right
    : Math.max(right, start + context.measureText(fitted).width);
}
