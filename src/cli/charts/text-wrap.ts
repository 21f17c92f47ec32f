/** Wraps and truncates text for SVG, which has no automatic line wrapping. */

import columnsOf from 'string-width';

/** Wraps at spaces, and inside any word that is longer than a line. */
export function wrapText(text: string, columns: number): string[] {
  const lines: string[] = [];
  let last = '';
  for (const part of text.split(/(?<= )/)) {
    if (columnsOf(last + part.trimEnd()) <= columns) {
      last += part;
      continue;
    }
    if (last !== '') lines.push(last.trimEnd());
    last = '';
    for (const character of part) {
      if (columnsOf(last + character) > columns) {
        lines.push(last);
        last = '';
      }
      last += character;
    }
  }
  return [...lines, last.trimEnd()];
}

/** Truncates `text` with an ellipsis if it is wider than `columns`. */
export function truncateText(text: string, columns: number): string {
  const [first = '', ...more] = wrapText(text, columns);
  return more.length === 0 ? first : `${wrapText(text, columns - 1)[0]!}…`;
}
