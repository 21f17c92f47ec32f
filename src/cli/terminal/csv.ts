/** Formats CSV according to RFC 4180. */

import { escapeControlCharacters } from '../../common/input-error';
import type { Cell } from './table';

export function formatCsv(rows: readonly (readonly Cell[])[]): string {
  return rows.map((cells) => `${cells.map(formatCsvCell).join(',')}\r\n`).join('');
}

function formatCsvCell(cell: Cell): string {
  if (typeof cell === 'number') return String(cell);
  // Prevent CSV injection: spreadsheets treat these prefixes as formulas, and file names, keys
  // and values are untrusted. In some locales, a semicolon separates cells. The full-width forms
  // are escaped, because one such character would double the memory that the bundle's text needs.
  const isFormula = /^\s*[=+\-@\uff1d\uff0b\uff0d\uff20]/.test(cell);
  const text = `${isFormula ? "'" : ''}${escapeControlCharacters(cell)}`;
  return /[",;]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
