/** Regression tests: shrunk scenarios for store bugs that a search found. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { verdictsOf } from '../support/anomalies';

const FOUND = join(__dirname, 'found');

test.each(readdirSync(FOUND))('%s passes with the seed that exposed the bug', (file) => {
  const text = readFileSync(join(FOUND, file), 'utf8');
  const [, seed] = /--seed (\d+)/.exec(text)!;
  expect(verdictsOf(text, seed!)).toEqual([expect.stringMatching(/: pass$/)]);
});
