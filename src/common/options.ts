/** Validates the arguments of library calls, which JavaScript callers can pass despite the types. */

import { InputError, quoteInput } from './input-error';
import { suggestName } from './nearest-word';

/** @throws InputError unless `given` is an object whose keys are all in `names` */
export function requireKnownOptions(call: string, given: unknown, names: readonly string[]): void {
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    throw new InputError(call, `the options must be an object, such as { ${names[0]!}: ... }`);
  const unknown = Object.keys(given).find((name) => !names.includes(name));
  if (unknown === undefined) return;
  const hint = suggestName(unknown, names);
  throw new InputError(call, `unknown option ${quoteInput(unknown)}, ${hint}`);
}

/**
 * Rejects an argument after the last one that a call takes. Numbers are allowed, because `map` and
 * `forEach` pass an index to their callback.
 */
export function rejectExtraArgument(call: string, extra: unknown, advice: string): void {
  if (extra === undefined || typeof extra === 'number') return;
  throw new InputError(call, `too many arguments; ${advice}`);
}
