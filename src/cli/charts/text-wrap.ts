/** Wraps and truncates text for SVG, which has no automatic line wrapping. */

import columnsOf from 'string-width';
import { wordsOf, wrapWords } from '../../common/word-wrap';

/** Wraps at spaces, and inside any word that is longer than a line. */
export function wrapText(text: string, columns: number): string[] {
  return wrapWords(wordsOf(text.trimEnd()), columns, { widthOf: columnsOf, splitsLongWords: true });
}

/** Truncates `text` with an ellipsis if it is wider than `columns`. */
export function truncateText(text: string, columns: number): string {
  const [first = '', ...more] = wrapText(text, columns);
  return more.length === 0 ? first : `${wrapText(text, columns - 1)[0]!}…`;
}
