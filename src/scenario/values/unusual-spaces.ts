/**
 * Detects characters that look like a space, or are invisible, but are ordinary text in YAML. They
 * usually come from text that was copied from a web page or a word processor.
 */

/** Regular expression source, for use with the `u` flag, that matches one such character. */
export const UNUSUAL_SPACE = '(?! )[\\p{Zs}\\u200b]';

const NO_BREAK_SPACES = '\u00a0\u2007\u202f';

/** Names the first unusual space in the text and says how to fix it; undefined if there is none. */
export function describeUnusualSpace(text: string): string | undefined {
  const [space] = new RegExp(UNUSUAL_SPACE, 'u').exec(text) ?? [];
  if (space === undefined) return undefined;
  const name = NO_BREAK_SPACES.includes(space) ? 'no-break space' : 'Unicode space';
  const code = space.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
  return `found a ${name} (U+${code}); replace it with an ordinary space`;
}
