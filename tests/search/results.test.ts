/** Failures of the store that a search has found, as it has cut them down: each is mended. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { verdictsOf } from '../support/anomalies';

const FOUND = join(__dirname, 'found');

test.each(readdirSync(FOUND))('%s holds on the seed that found it', (file) => {
  const text = readFileSync(join(FOUND, file), 'utf8');
  const [, seed] = /--seed (\d+)/.exec(text)!;
  expect(verdictsOf(text, seed!)).toEqual([expect.stringMatching(/: pass$/)]);
});
