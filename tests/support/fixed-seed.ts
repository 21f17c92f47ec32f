/**
 * Gives every property test a fixed seed, so that a commit passes or fails the same way each time.
 * `make test-slow` does not load this file, and so tries new cases in every run.
 */

import type fc from 'fast-check';

jest.mock('fast-check', () => {
  const actual = jest.requireActual<typeof fc>('fast-check');
  actual.configureGlobal({ seed: 1 });
  return actual;
});
