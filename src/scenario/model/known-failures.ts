/** The `knownFailures` of a scenario: bugs of its programs that a search counts and looks past. */

import { InputError } from '../../common/input-error';
import type { Scenario } from './scenario';

/** @throws InputError if an entry would match every failure, or the list could match none */
export function requireKnownFailures({ knownFailures, apps }: Scenario): void {
  if (knownFailures === undefined) return;
  const isText = (entry: unknown): boolean => typeof entry === 'string' && entry.trim() !== '';
  if (!Array.isArray(knownFailures) || !knownFailures.every(isText))
    throw new InputError('knownFailures', 'must be a list of texts, none of which is empty');
  if (apps === undefined)
    throw new InputError('knownFailures', 'needs `apps`; list another check under `expectFailure`');
}

/**
 * Whether a text contains an entry. A location must be whole: `store.js:4` matches
 * `src/store.js:4`, but neither `store.js:42` nor `kv-store.js:4`.
 */
export function containsEntry(text: string, entry: string): boolean {
  const parts = text.split(entry);
  const hasLine = /:\d+$/.test(entry);
  const hasFile = /^[\w.-]\S*\.\w+:\d+$/.test(entry);
  return parts
    .slice(1)
    .some((after, i) => !(hasLine && /^\d/.test(after)) && !(hasFile && /[\w.-]$/.test(parts[i]!)));
}
