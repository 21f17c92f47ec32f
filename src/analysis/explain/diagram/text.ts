/** Renders a space-time diagram as plain text, with one column per node and one row per tick. */

import { cropDiagram } from './grid';
import { timeOf } from '../format/times';
import { WIDTH } from '../format/wrap-line';
import type { DiagramMark, Drawing } from './model';

/** Maximum height of a diagram, including its header and legend. */
const LINES_MAX = 25;
const CELL_MAX = 14;
const TIME_WIDTH_MIN = 8;

/** The legend's description of each diagram symbol. A label's symbol is its first character. */
const LEGEND: Readonly<Record<string, string>> = {
  '<': '<3 received from n3',
  '>': '>3 sent to n3',
  x: 'x3 message to n3 lost',
  '/': '/3 message to n3 blocked',
  '!': '!3 message to n3 dropped',
  '-': '-3 removed n3',
  '?': '?3 suspected n3',
  '+': '+3 added n3',
  '=': '=ok result returned to the client',
  '~': '~3 hint for n3',
  '*': '* timer fired',
};
/** Marker appended to a diagram cell whose text was truncated. */
const MORE = ' ..';

export function renderDiagram(drawing: Drawing): string[] {
  const { nodes, marks, stateAt, tickMicros } = drawing;
  const {
    nodes: columns,
    marks: shown,
    ticks: chosen,
  } = cropDiagram(
    { nodes, marks },
    (all) => LINES_MAX - 1 - legendOf(all, true, all.length).length,
  );
  const isTimed = tickMicros !== undefined;
  const labels = chosen.map((tick) => (isTimed ? timeOf(tick, drawing) : String(tick)));
  const timeWidth = Math.max(TIME_WIDTH_MIN, ...labels.map((label) => label.length + 2));
  const width = Math.min(CELL_MAX, Math.floor((WIDTH - timeWidth) / columns.length));
  const cells = (tick: number) =>
    columns.map((node) => {
      const here = shown.filter((mark) => mark.time === tick && mark.node === node);
      return here.length === 0 ? stateAt(node, tick) : cellOf(here, width - 1);
    });
  const rows = chosen.map((tick, i) => ({ label: labels[i]!, cells: cells(tick) }));
  const header = { label: isTimed ? 'time' : 'tick', cells: columns };
  const lines = [header, ...rows].map(({ label, cells }) => {
    const padded = cells.map((cell) => cell.padEnd(width)).join('');
    return `${label.padEnd(timeWidth)}${padded}`.trimEnd();
  });
  const drawn = shown.filter(({ time }) => chosen.includes(time));
  const isTruncated = rows.some((row) => row.cells.some((cell) => cell.endsWith(MORE)));
  const leftOut = new Set(shown.map(({ time }) => time)).size - chosen.length;
  return [...lines, ...legendOf(drawn, isTruncated, leftOut)];
}

/**
 * Formats the labels of one diagram cell, most important first, so that truncation drops the least
 * important ones.
 */
function cellOf(marks: readonly DiagramMark[], width: number): string {
  const texts = [...marks].sort((a, b) => b.weight - a.weight).map(({ text }) => text);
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

function legendOf(marks: readonly DiagramMark[], isTruncated: boolean, leftOut: number): string[] {
  const used = Object.keys(LEGEND).filter((sign) =>
    marks.some(({ text }) => text.startsWith(sign)),
  );
  const parts = [
    ...used.map((sign) => LEGEND[sign]!),
    ...(isTruncated ? ['.. more events'] : []),
    ...(leftOut > 0 ? [`${leftOut} row${leftOut === 1 ? '' : 's'} omitted`] : []),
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
