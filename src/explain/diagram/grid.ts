/** Arranges the most relevant marks in a grid of hosts and ticks, for a text diagram. */

import type { DiagramMark, Drawing } from './model';
import { timeOf } from '../format/times';

/**
 * A diagram with fewer rows than this is padded with rows of routine events, such as normal
 * traffic.
 */
const ROUTINE_ROWS = 12;
const NODES_MAX = 8;

export interface Grid {
  /** The nodes to show as columns, sorted by node number. */
  readonly nodes: readonly string[];
  /** The heading of the time column. */
  readonly unit: 'tick' | 'time';
  readonly rows: readonly Row[];
  /** The number of ticks that have marks but no row. */
  readonly omitted: number;
}

export interface Row {
  readonly tick: number;
  readonly time: string;
  /** The marks of each column, most important first. */
  readonly cells: readonly (readonly DiagramMark[])[];
}

/**
 * Selects the nodes and ticks to show.
 * @param rowsFor returns the number of rows available for a diagram with the given entries
 */
export function gridOf(
  { nodes, marks, tickMicros }: Drawing,
  rowsFor: (marks: readonly DiagramMark[]) => number,
): Grid {
  const columns = [...new Set(nodes)].slice(0, NODES_MAX).sort(byNumber);
  const shown = deduplicateMarks(marks.filter(({ node }) => columns.includes(node)));
  const rows = chosenTicks(shown, rowsFor(shown)).map((tick) => {
    const here = shown
      .filter(({ time }) => time === tick)
      .sort((a, b) => b.weight - a.weight || isArrival(a) - isArrival(b));
    const time = tickMicros === undefined ? String(tick) : timeOf(tick, { tickMicros });
    return { tick, time, cells: columns.map((node) => here.filter((mark) => mark.node === node)) };
  });
  const omitted = new Set(shown.map(({ time }) => time)).size - rows.length;
  const unit = tickMicros === undefined ? 'tick' : 'time';
  return { nodes: columns, unit, rows, omitted };
}

/** Removes duplicate diagram entries, keeping the one with the highest priority. */
function deduplicateMarks(marks: readonly DiagramMark[]): DiagramMark[] {
  const once = new Map<string, DiagramMark>();
  for (const mark of marks) {
    const key = `${mark.time} ${mark.node} ${mark.sign} ${mark.peer} ${mark.text}`;
    const known = once.get(key);
    if (known === undefined || known.weight < mark.weight) once.set(key, mark);
  }
  return [...once.values()];
}

/**
 * Selects the ticks whose diagram entries have the highest priority, preferring later ticks on a
 * tie.
 */
function chosenTicks(marks: readonly DiagramMark[], rows: number): number[] {
  const weights = new Map<number, number>();
  for (const { time, weight } of marks) {
    weights.set(time, Math.max(weights.get(time) ?? 0, weight));
  }
  const significantRows = [...weights.values()].filter((weight) => weight > 1).length;
  // Show every significant row that fits, but add routine rows only up to ROUTINE_ROWS in total.
  const shown = Math.min(rows, Math.max(significantRows, ROUTINE_ROWS));
  return [...weights]
    .sort(([time, weight], [otherTime, otherWeight]) => otherWeight - weight || otherTime - time)
    .slice(0, shown)
    .map(([time]) => time)
    .sort((a, b) => a - b);
}

/** A message that did not arrive says more than one that did. */
function isArrival({ sign }: DiagramMark): number {
  return Number(sign === 'received');
}

function byNumber(a: string, b: string): number {
  return Number(a.slice(1)) - Number(b.slice(1));
}
