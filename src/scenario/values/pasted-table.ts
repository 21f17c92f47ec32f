/** Splits a table that was copied from a web page, a spreadsheet or Markdown into its cells. */

import { quoteInput } from '../../common/input-error';

export interface PastedTable {
  readonly columns: readonly string[];
  /** A row may have fewer cells than there are columns, because editors strip trailing tabs. */
  readonly rows: readonly { readonly name: string; readonly cells: readonly string[] }[];
}

/** In the order of precedence. A table with none of them is aligned with spaces. */
const SEPARATORS = ['\t', '|', ';', ','];
/** The line below the header in Markdown. */
const RULE = /^[\s|:]*---[\s|:-]*$/;

/** The first line names the columns, and the first cell of each other line its row. Returns any problem as text. */
export function splitTable(text: string): PastedTable | string {
  const lines = text.split('\n').filter((line) => line.trim() !== '' && !RULE.test(line));
  if (lines.length < 2)
    return 'needs a line with the names of the columns, and then a line for each row; in YAML, put `|` before the lines';
  const separator = SEPARATORS.find((each) => lines[0]!.includes(each));
  const [header, ...body] = lines.map((line) => cellsOf(line, separator));
  const rows = body.map(([name, ...cells]) => ({ name: name!, cells }));
  // The cell in the corner may be empty, have a title, or be missing.
  const lacksCorner =
    header![0] !== '' &&
    (rows.some(({ name }) => name === header![0]) ||
      rows.every(({ cells }) => cells.length === header!.length));
  const columns = header!.slice(lacksCorner ? 0 : 1);
  // Spaces do not show which cells are empty.
  const uneven = rows.find(({ cells }) =>
    separator === undefined ? cells.length !== columns.length : cells.length > columns.length,
  );
  if (uneven === undefined) return { columns, rows };
  const fix =
    separator === undefined
      ? 'write - in each empty cell, or separate the cells with tabs, commas or |'
      : 'give each column a name';
  return `needs ${columns.length} values in the row ${quoteInput(uneven.name)}, which has ${uneven.cells.length}; ${fix}`;
}

function cellsOf(line: string, separator: string | undefined): string[] {
  // A unit belongs to the number before it.
  if (separator === undefined) return line.trim().split(/\s+(?!ms\b|\s)/);
  const inner = separator === '|' ? line.replace(/^\s*\|(.*?)\|?\s*$/, '$1') : line;
  return inner.split(separator).map((cell) => cell.trim().replace(/^"(.*)"$/, '$1'));
}
