/** Renders a space-time diagram as plain text, with one column per node and one row per tick. */

import { gridOf } from './grid';
import { WIDTH } from '../../analysis/wrap-line';
import { type DiagramMark, type Drawing, abbreviate, SIGNS } from './model';
import { pluralize } from '../../common/pluralize';

const LINES_MAX = 25;
/** A column is as wide as the widest cell, within these limits. */
const CELL = { min: 14, max: 26 };
const TIME_WIDTH_MIN = 8;

const LIFELINES = { up: '|', paused: ':', down: '' };
/** Marker appended to a diagram cell whose text was truncated. */
const MORE = ' ..';

/** @param linesMax includes the header and the legend */
export function renderDiagram(drawing: Drawing, linesMax = LINES_MAX): string[] {
  const rowsFor = (all: readonly DiagramMark[]) =>
    linesMax - 1 - legendOf(all, true, all.length).length;
  const { nodes, unit, rows, omitted } = gridOf(drawing, rowsFor);
  const timeWidth = Math.max(TIME_WIDTH_MIN, ...rows.map(({ time }) => time.length + 2));
  const all = rows.flatMap(({ cells }) => cells);
  const widest = Math.max(CELL.min, ...all.map((marks) => textOf(marks).length + 2));
  const width = Math.min(widest, CELL.max, Math.floor((WIDTH - timeWidth) / nodes.length));
  const table = rows.map(({ tick, time, cells }) => [
    time,
    ...cells.map(
      (marks, i) => cellOf(marks, width - 1) || LIFELINES[drawing.stateAt(nodes[i]!, tick)],
    ),
  ]);
  const pad = (cell: string, i: number) => cell.padEnd(i === 0 ? timeWidth : width);
  const lines = [[unit, ...nodes], ...table].map((cells) => cells.map(pad).join('').trimEnd());
  const drawn = all.flatMap((marks) => fitting(marks, width - 1));
  const isTruncated = all.some((marks) => textOf(marks).length >= width);
  return [...lines, ...legendOf(drawn, isTruncated, omitted)];
}

function textOf(marks: readonly DiagramMark[]): string {
  return marks.map(abbreviate).join(' ');
}

/** Returns the marks that a cell shows, which is at least the first. */
function fitting(marks: readonly DiagramMark[], width: number): readonly DiagramMark[] {
  if (textOf(marks).length <= width) return marks;
  return marks.filter(
    (_, i) => i === 0 || textOf(marks.slice(0, i + 1)).length <= width - MORE.length,
  );
}

function cellOf(marks: readonly DiagramMark[], width: number): string {
  const text = textOf(fitting(marks, width));
  return textOf(marks).length <= width ? text : text.slice(0, width - MORE.length) + MORE;
}

function legendOf(marks: readonly DiagramMark[], isTruncated: boolean, omitted: number): string[] {
  const used = Object.entries(SIGNS).filter(([name]) => marks.some(({ sign }) => sign === name));
  const parts = [
    ...used.flatMap(([, { symbol, legend }]) => (legend === undefined ? [] : symbol + legend)),
    ...(isTruncated ? ['.. more events'] : []),
    ...(omitted > 0 ? [`${pluralize(omitted, 'row')} omitted`] : []),
  ];
  const lines: string[] = [];
  for (const part of parts) {
    const line = lines.at(-1);
    if (line !== undefined && line.length + part.length + 2 <= WIDTH) {
      lines[lines.length - 1] = `${line}, ${part}`;
    } else lines.push(part);
  }
  return lines;
}
