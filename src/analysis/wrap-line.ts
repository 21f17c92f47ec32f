/** Word wrapping and truncation for 80-column output. */

import { wrapWords } from '../common/word-wrap';

export const WIDTH = 80;

/** Matches after each space, except within a time such as `5 ms` or a setting such as `workload.keys: 1`. */
export const BREAK = /(?<= )(?<!`(?:cluster|workload)\.[\w.]+: )(?!(?<=\d )(?:s|ms|us)\b)/;

/**
 * Wraps a line with a hanging indent. Splits words that do not fit on a line, and keeps a number
 * together with its time unit.
 */
export function wrapLine(line: string): string[] {
  if (line.length <= WIDTH) return [line];
  const indent = `${/^ {0,38}/.exec(line)![0]}  `;
  return wrapWords(line.split(BREAK), WIDTH, { indent, splitsLongWords: true });
}

/**
 * Concatenates `what` and `end`, truncating `what` so that the result fits on one line. Truncates
 * at a word boundary unless that would waste more than half of the available space.
 */
export function truncateLine(what: string, end: string): string {
  const room = WIDTH - end.length;
  if (what.length <= room) return `${what}${end}`;
  const limit = Math.max(0, room - 3);
  const space = what.lastIndexOf(' ', limit - 1);
  return `${what.slice(0, space > limit / 2 ? space + 1 : limit)}...${end}`;
}
