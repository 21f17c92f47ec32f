/** Word wrapping and truncation for 80-column output. */

export const WIDTH = 80;

/** Matches text around a space that separates a number from its time unit. */
const BEFORE_TIME_UNIT = /^\d (s|ms|us)\b/;

/**
 * Wraps a line with a hanging indent. Splits words that do not fit on a line, and keeps a number
 * together with its time unit.
 */
export function wrapLine(line: string): string[] {
  const indent = `${/^ {0,38}/.exec(line)![0]}  `;
  const lines: string[] = [];
  let last = line;
  while (last.length > WIDTH) {
    let space = last.lastIndexOf(' ', WIDTH);
    if (space > 0 && BEFORE_TIME_UNIT.test(last.slice(space - 1, space + 4))) {
      space = last.lastIndexOf(' ', space - 1);
    }
    const isWord = space <= indent.length;
    lines.push(last.slice(0, isWord ? WIDTH : space));
    last = indent + last.slice(isWord ? WIDTH : space + 1);
  }
  return [...lines, last];
}

/**
 * Joins `what` and `end` on one line, truncating `what` if necessary so that `end` stays visible.
 * It is cut at a word boundary unless that would drop more than half of the text that fits.
 */
export function truncateLine(what: string, end: string): string {
  const room = WIDTH - end.length;
  if (what.length <= room) return `${what}${end}`;
  const limit = Math.max(0, room - 3);
  const space = what.lastIndexOf(' ', limit - 1);
  return `${what.slice(0, space > limit / 2 ? space + 1 : limit)}...${end}`;
}
