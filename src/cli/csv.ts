/** Formats CSV according to RFC 4180. */

import { onOneLine } from '../scenario/input-error';
import type { Cell } from './table';

export function csvText(rows: readonly (readonly Cell[])[]): string {
  return rows.map((cells) => `${cells.map(csvCell).join(',')}\r\n`).join('');
}

function csvCell(cell: Cell): string {
  if (typeof cell === 'number') return String(cell);
  // Prevent CSV injection: spreadsheets treat these prefixes as formulas, and file names are
  // untrusted.
  const isFormula = /^\s*[=+\-@]/.test(cell);
  const text = `${isFormula ? "'" : ''}${onOneLine(cell)}`;
  return /[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
