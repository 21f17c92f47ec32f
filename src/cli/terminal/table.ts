/** Formats borderless tables with aligned columns. */

import columnsOf from 'string-width';
import { wrapWords } from '../../common/word-wrap';
import { stdoutColumns } from './terminal';

export interface Column {
  readonly head: string;
  readonly align: 'left' | 'right';
}

export type Cell = string | number;

const COLUMN_GAP = '  ';
/** Minimum width to which a column is narrowed when the table is too wide. */
const WIDTH_MIN = 8;

/**
 * Formats a table with a heading line and aligned columns.
 * @param rows one cell per column, without line breaks
 * @param maxWidth maximum line width; to fit it, headings are wrapped first, then the widest columns
 * between words, and only then within words
 */
export function formatTable(
  columns: readonly Column[],
  rows: readonly (readonly Cell[])[],
  maxWidth = stdoutColumns(),
): string {
  const body = rows.map((cells) => cells.map(String));
  const lines = [columns.map(({ head }) => head), ...body];
  const bodyWidths = columns.map((_, i) => widestOf(body.map((cells) => cells[i]!)));
  const widths = columns.map(({ head }, i) => Math.max(columnsOf(head), bodyWidths[i]!));
  const lineOf = (cells: readonly string[]) =>
    cells.map((cell, i) => {
      const blanks = ' '.repeat(widths[i]! - columnsOf(cell));
      return columns[i]!.align === 'left' ? cell + blanks : blanks + cell;
    });
  const left = maxWidth - COLUMN_GAP.length * (columns.length - 1);
  const isFolded = narrowColumns(widths, bodyWidths, left);
  if (isFolded) {
    const words = columns.map((_, i) => body.flatMap((cells) => cells[i]!.split(/(?<=[./])| /)));
    narrowColumns(widths, words.map(widestOf), left);
    narrowColumns(widths, [], left);
  }
  const shown = isFolded ? lines.flatMap((cells) => wrapRow(cells, widths)) : lines;
  // Trim the padding of the last column.
  return shown.map((cells) => lineOf(cells).join(COLUMN_GAP).replace(/ +$/, '')).join('\n');
}

function widestOf(texts: readonly string[]): number {
  return texts.reduce((widest, text) => Math.max(widest, columnsOf(text)), 0);
}

/**
 * Narrows the widest columns until the table fits in `maxWidth`. No column goes below its minimum
 * width.
 * @returns true if the table was wider than `maxWidth` before the call
 */
function narrowColumns(widths: number[], least: readonly number[], maxWidth: number): boolean {
  let excess = widths.reduce((sum, width) => sum + width, 0) - maxWidth;
  if (excess <= 0) return false;
  for (; excess > 0; excess--) {
    const spare = widths.map((width, i) =>
      width > Math.max(WIDTH_MIN, least[i] ?? 0) ? width : 0,
    );
    const widest = Math.max(...spare);
    if (widest === 0) break;
    widths[spare.indexOf(widest)]!--;
  }
  return true;
}

/** Wraps each cell of a row and returns the resulting lines. */
function wrapRow(cells: readonly string[], widths: readonly number[]): string[][] {
  const folded = cells.map((cell, i) => wrapCell(cell, widths[i]!));
  const height = Math.max(...folded.map((parts) => parts.length));
  return Array.from({ length: height }, (_, line) => folded.map((parts) => parts[line] ?? ''));
}

/** Wraps a cell after spaces, dots and slashes, or mid-word if a word is too long. */
function wrapCell(cell: string, width: number): string[] {
  if (columnsOf(cell) <= width) return [cell];
  const parts =
    cell.match(new RegExp(`[^ ./]{${width}}(?: |$)|[^ ./]{1,${width - 1}}[ ./]?|[ ./]`, 'gu')) ??
    [];
  return wrapWords(parts, width, { widthOf: columnsOf });
}
