/** Spelling suggestions for error messages. */

import { closest, distance } from 'fastest-levenshtein';

/** Maximum edit distance at which a word is treated as a typo. */
const TYPO_DISTANCE_MAX = 2;

/** Returns the closest known word if the input looks like a typo of it. */
export function nearestWord(word: string, known: readonly string[]): string | undefined {
  if (known.length === 0) return undefined;
  const found = closest(word, known);
  const maxDistance = Math.min(TYPO_DISTANCE_MAX, found.length >> 1);
  return distance(word, found) <= maxDistance || isTransposition(word, found) ? found : undefined;
}

/**
 * Whether `word` is `found` with its letters swapped, such as `rnu` for `run`. A swap counts as two
 * edits, which would otherwise exceed the typo limit for short words.
 */
function isTransposition(word: string, found: string): boolean {
  const letters = (text: string) => Array.from(text).sort().join('');
  return distance(word, found) <= TYPO_DISTANCE_MAX && letters(word) === letters(found);
}

/** Maximum number of valid names to list in a message. */
const NAMES_SHOWN = 10;

/** Returns a "did you mean" suggestion, or else a list of the valid names. */
export function suggestName(name: string, names: readonly string[]): string {
  const suggestion = nearestWord(name, names);
  if (suggestion !== undefined) return `did you mean ${suggestion}?`;
  if (names.length === 0) return 'none are defined';
  const more = names.length - NAMES_SHOWN;
  const rest = more > 0 ? ` and ${more} more` : '';
  return `expected one of ${names.slice(0, NAMES_SHOWN).join(', ')}${rest}`;
}
