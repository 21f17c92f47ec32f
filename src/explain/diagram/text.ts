/** Renders a space-time diagram as plain text, with one column per node and one row per tick. */

import { gridOf } from './grid';
import { WIDTH } from '../../analysis/wrap-line';
import { type DiagramMark, type Drawing, abbreviate, SIGNS } from './model';
import { pluralize } from '../../common/pluralize';

/** Maximum height of a diagram, including its header and legend. */
const LINES_MAX = 25;
const CELL_MAX = 14;
const TIME_WIDTH_MIN = 8;

const LIFELINES = { up: '|', paused: ':', down: '' };
/** Marker appended to a diagram cell whose text was truncated. */
const MORE = ' ..';

export function renderDiagram(drawing: Drawing): string[] {
  const rowsFor = (all: readonly DiagramMark[]) =>
    LINES_MAX - 1 - legendOf(all, true, all.length).length;
  const { nodes, unit, rows, omitted } = gridOf(drawing, rowsFor);
  const timeWidth = Math.max(TIME_WIDTH_MIN, ...rows.map(({ time }) => time.length + 2));
  const width = Math.min(CELL_MAX, Math.floor((WIDTH - timeWidth) / nodes.length));
  const table = rows.map(({ tick, time, cells }) => [
    time,
    ...cells.map(
      (marks, i) => cellOf(marks, width - 1) || LIFELINES[drawing.stateAt(nodes[i]!, tick)],
    ),
  ]);
  const pad = (cell: string, i: number) => cell.padEnd(i === 0 ? timeWidth : width);
  const lines = [[unit, ...nodes], ...table].map((cells) => cells.map(pad).join('').trimEnd());
  const drawn = rows.flatMap(({ cells }) => cells.flat());
  const isTruncated = rows.some(({ cells }) =>
    cells.some((marks) => marks.map(abbreviate).join(' ').length >= width),
  );
  return [...lines, ...legendOf(drawn, isTruncated, omitted)];
}

function cellOf(marks: readonly DiagramMark[], width: number): string {
  const texts = marks.map(abbreviate);
  const whole = texts.join(' ');
  if (whole.length <= width) return whole;
  const room = width - MORE.length;
  let cell = texts[0]!.slice(0, room);
  for (const text of texts.slice(1)) {
    if (cell.length + 1 + text.length > room) break;
    cell += ` ${text}`;
  }
  return `${cell}${MORE}`;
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
