/** Upper limit on the number of keys in a page multiplied by the length of the pattern. */
const MATCH_COST_MAX = 16_384;

/** The number of keys to match at a time, which bounds how long matching blocks the event loop. */
export function affordableKeys(pattern: string): number {
  return Math.floor(MATCH_COST_MAX / Math.max(pattern.length, 1));
}

/**
 * Matches a Redis glob pattern: `*`, `?`, `[abc]`, `[^a-c]` and backslash escapes. Backtracks only
 * to the last `*`, which avoids exponential run time.
 */
export function matchesGlob(text: string, pattern: string): boolean {
  let at = 0;
  let inText = 0;
  let afterStar = -1;
  let starInText = 0;
  while (inText < text.length) {
    if (pattern[at] === '*') {
      afterStar = ++at;
      starInText = inText;
      continue;
    }
    const end = at < pattern.length ? matchCharacter(pattern, at, text.charAt(inText)) : undefined;
    if (end !== undefined) {
      at = end;
      inText++;
    } else if (afterStar >= 0) {
      at = afterStar;
      inText = ++starInText;
    } else return false;
  }
  while (pattern[at] === '*') at++;
  return at === pattern.length;
}

/** Matches one character. Returns the next pattern index, or undefined on a mismatch. */
function matchCharacter(pattern: string, at: number, character: string): number | undefined {
  if (pattern[at] === '?') return at + 1;
  if (pattern[at] === '[') return matchSet(pattern, at + 1, character);
  const literal = pattern[at] === '\\' && at + 1 < pattern.length ? at + 1 : at;
  return pattern[literal] === character ? literal + 1 : undefined;
}

/**
 * Matches one character against a set such as `[a-c]`. Returns the next pattern index, or undefined
 * on a mismatch.
 * @param start index after the opening bracket; an unclosed set extends to the end of the pattern
 */
function matchSet(pattern: string, start: number, character: string): number | undefined {
  const isNegated = pattern[start] === '^';
  let at = isNegated ? start + 1 : start;
  let isIn = false;
  for (; at < pattern.length && pattern[at] !== ']'; at++) {
    if (pattern[at] === '\\' && at + 1 < pattern.length) at++;
    let first = pattern.charAt(at);
    let last = pattern.charAt(at);
    if (pattern[at + 1] === '-' && at + 2 < pattern.length) {
      last = pattern.charAt(at + 2);
      at += 2;
    }
    if (first > last) [first, last] = [last, first];
    if (first <= character && character <= last) isIn = true;
  }
  return isIn === isNegated ? undefined : Math.min(at + 1, pattern.length);
}
