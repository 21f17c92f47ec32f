import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Compares a value with `tests/golden/<name>.json`, or rewrites that file if UPDATE_GOLDEN is 1.
 * Call this only from files with `golden` in their path, so that `make golden` finds the test.
 */
export function expectGolden(name: string, actual: Readonly<Record<string, unknown>>): void {
  const file = join(__dirname, '..', 'golden', `${name}.json`);
  if (process.env['UPDATE_GOLDEN'] === '1') {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `${JSON.stringify(actual, null, 2)}\n`);
  }
  expect(actual).toEqual(JSON.parse(readFileSync(file, 'utf8')));
}
