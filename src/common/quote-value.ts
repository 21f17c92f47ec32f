/** Quotes keys and values for messages. */

/** Matches a run of ten or more identical characters in a JSON string, including escapes. */
const REPEATED = /(\\u[0-9a-f]{4}|\\.|[^\\])\1{9,}/g;
const QUOTED_MAX = 200;
const QUOTED_START = 100;
const QUOTED_END = 40;

/**
 * Quotes a string, abbreviating long values and runs of one character. Accepts undefined because a
 * field may be missing from a hand-edited event file.
 */
export function quoteValue(text: string | undefined): string {
  if (text === undefined) return 'undefined';
  const abbreviated = JSON.stringify(text).replace(REPEATED, (run, one: string) => {
    return `${one}(${run.length / one.length} times)`;
  });
  if (abbreviated.length <= QUOTED_MAX) return abbreviated;
  return `${abbreviated.slice(0, QUOTED_START)}... (${abbreviated.length} characters) ...${abbreviated.slice(-QUOTED_END)}`;
}
