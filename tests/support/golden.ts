/** Call these only from files with `golden` in their path, so that `make golden` finds the test. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const GOLDEN = join(__dirname, '..', 'golden');

/** Compares a value with `tests/golden/<name>.json`, or rewrites that file if UPDATE_GOLDEN is 1. */
export function expectGolden(name: string, actual: Readonly<Record<string, unknown>>): void {
  const expected = readGolden(`${name}.json`, `${JSON.stringify(actual, null, 2)}\n`);
  expect(actual).toEqual(JSON.parse(expected));
}

/** Returns the text of a file in `tests/golden`. If UPDATE_GOLDEN is 1, first writes `actual` to it. */
export function readGolden(name: string, actual: string): string {
  const file = join(GOLDEN, name);
  if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(file, actual);
  return readFileSync(file, 'utf8');
}
