/**
 * Formats CSV according to RFC 4180. To recover the text of a cell, remove one leading apostrophe,
 * and then replace each `\uXXXX` with its UTF-16 code unit.
 */

import { escapeCodeUnit, escapeControlCharacters } from '../../common/input-error';
import type { Cell } from './table';

/**
 * Spreadsheets treat these prefixes as formulas, and file names, keys and values are untrusted. The
 * full-width forms are escaped, because one such character would double the memory that the bundle's
 * text needs.
 */
const FORMULA = String.raw`[\s"]*[=+\-@\uff1d\uff0b\uff0d\uff20]`;
const NEEDS_APOSTROPHE = new RegExp(`^('|${FORMULA})`);
/**
 * Matches a backslash that would read as an escape, a lone surrogate, which UTF-8 cannot encode, and
 * a semicolon before a formula, because it starts a cell in some locales.
 */
const NEEDS_ESCAPE = new RegExp(String.raw`\\(?=u[\da-fA-F]{4})|\p{Cs}|;(?=${FORMULA})`, 'gu');

export function formatCsv(rows: readonly (readonly Cell[])[]): string {
  return rows.map((cells) => `${cells.map(formatCsvCell).join(',')}\r\n`).join('');
}

function formatCsvCell(cell: Cell): string {
  if (typeof cell === 'number') return String(cell);
  const escaped = cell.replace(NEEDS_ESCAPE, escapeCodeUnit);
  const text = `${NEEDS_APOSTROPHE.test(cell) ? "'" : ''}${escapeControlCharacters(escaped)}`;
  return /[",;]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
