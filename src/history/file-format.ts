/** Validates the format name and version that every saved file declares. */

import { InputError, escapeControlCharacters } from '../common/input-error';

/**
 * Checks the format name and version of a parsed file.
 * @param oldest the oldest version that is still supported
 * @throws InputError if the value has a different format or an unsupported version
 */
export function requireFormat(
  location: string,
  value: unknown,
  format: string,
  version: number,
  oldest = version,
): void {
  const given = (value ?? {}) as { readonly format?: unknown; readonly version?: unknown };
  if (given.format !== format) throw new InputError(location, `expected the format "${format}"`);
  const { version: other } = given;
  if (!Number.isSafeInteger(other)) throw new InputError(location, '"version" must be an integer');
  if (Number(other) >= oldest && Number(other) <= version) return;
  const [age, fix] =
    Number(other) > version ? ['new', 'upgrade ringsim'] : ['old', 'run the scenario again'];
  throw new InputError(
    location,
    `version ${Number(other)} of the format "${format}" is too ${age} for this ringsim, which uses version ${version}; ${fix}`,
  );
}

/** @throws InputError if the text is not valid JSON */
export function parseJson(location: string, json: string): unknown {
  try {
    return JSON.parse(json) as unknown;
  } catch (error) {
    const why = error instanceof Error ? escapeControlCharacters(error.message).slice(0, 120) : '';
    throw new InputError(location, `invalid JSON: ${why}`);
  }
}
