/** Word wrapping and truncation for 80-column output. */

export const WIDTH = 80;

/** Matches a digit, a space and a time unit, as in `5 ms`. Lines are not broken at such a space. */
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
