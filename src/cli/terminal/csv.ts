/** Formats CSV according to RFC 4180. */

import { escapeControlCharacters } from '../../common/input-error';
import type { Cell } from './table';

export function formatCsv(rows: readonly (readonly Cell[])[]): string {
  return rows.map((cells) => `${cells.map(formatCsvCell).join(',')}\r\n`).join('');
}

function formatCsvCell(cell: Cell): string {
  if (typeof cell === 'number') return String(cell);
  // Prevent CSV injection: spreadsheets treat these prefixes as formulas, and file names, keys
  // and values are untrusted. In some locales, a semicolon separates cells.
  const isFormula = /^\s*[=+\-@＝＋－＠]/.test(cell);
  const text = `${isFormula ? "'" : ''}${escapeControlCharacters(cell)}`;
  return /[",;]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
