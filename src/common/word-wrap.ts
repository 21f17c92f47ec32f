/** Greedy word wrapping, for terminals, text files and pictures. */

export interface WrapOptions {
  /** The prefix of every line but the first. */
  readonly indent?: string;
  /** Returns the display width of a string. The default is its length. */
  readonly widthOf?: (text: string) => number;
  /** Whether to split a word that does not fit on a line of its own. By default, it overflows. */
  readonly splitsLongWords?: boolean;
}

/** Splits text after each space. */
export function wordsOf(text: string): string[] {
  return text.split(/(?<= )/);
}

/**
 * Fills lines with words. A word includes the space that follows it, if any. That space is dropped
 * at the end of a line.
 */
export function wrapWords(
  words: readonly string[],
  columns: number,
  { indent = '', widthOf = ({ length }) => length, splitsLongWords = false }: WrapOptions = {},
): string[] {
  const lines: string[] = [];
  let last = '';
  const fits = (part: string) => widthOf(last + withoutSpace(part)) <= columns;
  const breakLine = () => {
    lines.push(withoutSpace(last));
    last = indent;
  };
  for (const word of words) {
    if (!fits(word) && last.trim() !== '') breakLine();
    if (!splitsLongWords || fits(word)) {
      last += word;
      continue;
    }
    for (const character of word) {
      if (!fits(character)) breakLine();
      last += character;
    }
  }
  return [...lines, last];
}

function withoutSpace(text: string): string {
  return text.endsWith(' ') ? text.slice(0, -1) : text;
}
