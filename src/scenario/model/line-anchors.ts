/**
 * Finds a line of code again after its file was edited. Only words are compared, because formatters
 * change spaces, line breaks, quotes, commas, semicolons and parentheses.
 */

import { omitUndefined } from '../../common/omit-undefined';
import type { Interrupt } from './fault-plan';

export type Anchor = NonNullable<Interrupt['anchor']>;

const WORD = /[\p{L}\p{N}_$]+/gu;
const CALLEE = /[\p{L}\p{N}_$]+(?=\()/gu;
const STRING_OR_COMMENT =
  /("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\[^]|[^`\\])*`|\\.)|\/\/.*|\/\*[^]*?\*\//g;

const wordsOf = (text = ''): string[] => text.match(WORD) ?? [];

/** The words of a file, without its comments. */
class Words {
  readonly lines: readonly string[];
  private readonly words: readonly { readonly word: string; readonly line: number }[];

  constructor(source: string) {
    const blank = (text: string, kept?: string): string => kept ?? text.replace(/[^\n]+/g, ' ');
    this.lines = source
      .replace(STRING_OR_COMMENT, blank)
      .split('\n')
      .map((line) => line.trim());
    this.words = this.lines.flatMap((text, i) =>
      wordsOf(text).map((word) => ({ word, line: i + 1 })),
    );
  }

  /** Returns each place that has the anchor's code, with its lines and whether each side matches. */
  placesOf(anchor: Anchor): { lines: number[]; above: boolean; below: boolean }[] {
    const code = wordsOf(anchor.code);
    const above = wordsOf(anchor.above);
    const below = wordsOf(anchor.below);
    const isAt = (some: readonly string[], start: number): boolean =>
      some.length > 0 && some.every((word, i) => this.words[start + i]?.word === word);
    return this.words.flatMap(({ line: first }, start) => {
      if (!isAt(code, start)) return [];
      const length = this.words[start + code.length - 1]!.line - first + 1;
      return {
        lines: Array.from({ length }, (_, i) => first + i),
        above: isAt(above, start - above.length),
        below: isAt(below, start + code.length),
      };
    });
  }
}

/** Describes a line of a file, unless it has no word. */
export function anchorAt(source: string, line: number): Anchor | undefined {
  const file = new Words(source);
  const code = file.lines[line - 1] ?? '';
  if (wordsOf(code).length === 0) return undefined;
  const hasWords = (text: string): boolean => wordsOf(text).length > 0;
  const before = file.lines.slice(0, line - 1).filter(hasWords);
  const after = file.lines.slice(line).filter(hasWords);
  // Each side grows until it alone tells the line from its copies, or reaches the end of the file.
  const shortest = (side: 'above' | 'below', most: number, take: (count: number) => string[]) => {
    for (let count = 1; count <= most; count++) {
      const text = take(count).join(' ');
      const matches = file.placesOf({ code, [side]: text }).filter((place) => place[side]);
      if (matches.length === 1 || count === most) return text;
    }
    return undefined;
  };
  return {
    code,
    ...omitUndefined({
      above: shortest('above', before.length, (count) => before.slice(-count)),
      below: shortest('below', after.length, (count) => after.slice(0, count)),
    }),
    ...(file.placesOf({ code }).length > 1 && { repeated: true }),
  };
}

/**
 * Returns the lines that hold an anchor's code now. There are none if the code is gone, or cannot be
 * told from a copy: a fault at the wrong line would let a regression test pass with its bug.
 */
export function findAnchor(source: string, anchor: Anchor): number[] {
  const file = new Words(source);
  const places = file.placesOf(anchor);
  const choices = [
    places.filter(({ above, below }) => above && below),
    places.filter(({ above, below }) => above || below),
    anchor.repeated === true ? [] : places,
  ];
  const best = choices.find(({ length }) => length > 0);
  if (best?.length !== 1) return [];
  const { lines } = best[0]!;
  const code = lines.map((line) => file.lines[line - 1]).join('\n');
  return hasGainedCall(anchor.code, code) ? [] : lines;
}

/** A formatter may join `fetch(a),` and `fetch(b)`. A fault at that line could then hit either. */
function hasGainedCall(before: string, after: string): boolean {
  const callsIn = (code: string, name: string): number =>
    (code.match(CALLEE) ?? []).filter((callee) => callee === name).length;
  return (before.match(CALLEE) ?? []).some((name) => callsIn(after, name) > callsIn(before, name));
}
