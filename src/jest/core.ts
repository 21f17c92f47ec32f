/** The bundle that `ringsim`, `ringsim/jest` and `ringsim/vitest` share. The package hides it. */

import { type RunningTest, testRunner } from '../api/search/test-command';
import { hookIntoFile, hookIntoJest } from '../api/simulation/test-end';

export * as library from '../index';
export { hookIntoFile, hookIntoJest };

// A test need not import `ringsim/jest`.
hookIntoJest(globalThis);

/* eslint-disable @typescript-eslint/no-require-imports -- import() is asynchronous */

/** Evaluates the code that only tests need, which would slow the start of other programs. */
export function loadTesting(running: () => RunningTest) {
  testRunner.running = running;
  const { matchers } = require('./matchers') as typeof import('./matchers');
  const { searchingTest } = require('./test-search') as typeof import('./test-search');
  const { simulatingTest } = require('./simulate') as typeof import('./simulate');
  const { seededTest } = require('./test-seeds') as typeof import('./test-seeds');
  const { resolveContainable } = require('./event-matchers') as typeof import('./event-matchers');
  return { matchers, resolveContainable, searchingTest, seededTest, simulatingTest };
}
