/** Validates the options of a matcher or a search. */

import { types } from 'node:util';

/** Excludes objects such as a regular expression, which has no fields and so would match anything. */
export function isRecord(value: unknown): value is object {
  return Object.prototype.toString.call(value) === '[object Object]';
}

/** Throws a TypeError unless the options are an object whose keys are all in `names`. */
export function requireOptions(given: unknown, names: readonly string[]): void {
  const isObject = isRecord(given);
  const invalid = isObject ? Object.keys(given).find((name) => !names.includes(name)) : given;
  if (isObject && invalid === undefined) return;
  const shown = types.isRegExp(invalid) ? String(invalid) : JSON.stringify(invalid);
  const valid =
    names.length === 0
      ? 'this matcher takes no options'
      : `expected an object with any of: ${names.join(', ')}`;
  throw new TypeError(`invalid option ${shown}; ${valid}`);
}
