/** Keeps an explanation from saying a sentence twice. */

import type { Explanation, Line } from './types';

export const SENTENCE_END = /(?<=\.) (?=\S)/;

/**
 * Omits each line, and each later sentence of a line or a headline, that has been stated.
 * @param stated the text that precedes the explanation
 */
export function withoutRepeats(sections: Explanation, stated = ''): Explanation {
  const isNew = (sentence: string) => !/[^.]\.$/.test(sentence) || !stated.includes(` ${sentence}`);
  const shorten = (line: string) => {
    // A line's first sentence says what the line is about.
    const [first = '', ...rest] = line.split(SENTENCE_END);
    const shortened = [first, ...rest.filter(isNew)].join(' ');
    stated += ` ${shortened}`;
    return shortened;
  };
  return sections.map((section) => {
    if (section.role === 'headline') return { ...section, text: shorten(section.text) };
    if (!('lines' in section)) return section;
    const lines = section.lines.flatMap((line): Line | Line[] => {
      if (typeof line !== 'string') return line;
      return isNew(line) ? shorten(line) : [];
    });
    return { ...section, lines };
  });
}
