/**
 * `ringsim/jest`: import this module, or list it in `setupFilesAfterEnv`, to register the matchers
 * and add `test.seeds`, `test.search` and `test.simulate`.
 */

import { afterAll, afterEach, beforeEach, expect, test as jestTest } from '@jest/globals';
import { hookIntoJest, loadTesting } from './core.js';
import type { SearchingTest } from './test-search';
import type { AddTest, SeededTest } from './test-seeds';
import type { SimulatingTest } from './simulate';
import type { RingsimMatchers } from './types';

export type { ExpectedEvent } from './event-matchers';
export type { Observers } from './membership-matchers';
export type { By } from './observers';
export type { SearchOptions } from '../api/search/search-scenario';
export type { SeedContext } from '../api/search/seeds';
export type { SimulateOptions, SimulatingTest } from './simulate';
export type { ExpectedOutcome, Replication } from './store-matchers';
export type { SearchingTest } from './test-search';
export type { AddSeededTest, SeededTest } from './test-seeds';
export type { CheckMatchers, RingsimMatchers } from './types';

/* eslint-disable @typescript-eslint/no-empty-object-type, @typescript-eslint/no-namespace,
@typescript-eslint/no-unused-vars -- declaration merging needs jest's own names and parameters */

declare global {
  namespace jest {
    interface Matchers<R, T> extends RingsimMatchers<R> {}
    interface It extends SeededTest, SearchingTest, SimulatingTest {}
  }
}

declare module 'expect' {
  interface Matchers<R extends void | Promise<void>> extends RingsimMatchers<R> {}
}

declare module '@jest/types' {
  namespace Global {
    interface ItBase extends SeededTest, SearchingTest, SimulatingTest {}
  }
}

/** The type of jest's `test`, extended with `seeds`, `search` and `simulate`. */
export interface TestWithSeeds extends SeededTest, SearchingTest, SimulatingTest {
  (name: string, body: () => unknown, timeoutMs?: number): void;
  readonly only: TestWithSeeds;
  readonly skip: TestWithSeeds;
  readonly failing: TestWithSeeds;
}

const { matchers, resolveContainable, searchingTest, seededTest, simulatingTest } = loadTesting(
  () => expect.getState(),
);
expect.extend(matchers);
hookIntoJest({ beforeEach, afterEach, afterAll });

// Jest has no public way to call a built-in matcher from its replacement.
const registry = Reflect.get(globalThis, Symbol.for('$$jest-matchers-object')) as
  { matchers: Parameters<typeof expect.extend>[0] } | undefined;
const builtIn = registry?.matchers['toContainEqual'];
if (builtIn !== undefined) {
  expect.extend({
    toContainEqual(received: unknown, expected: unknown) {
      return builtIn.call(
        this,
        received,
        resolveContainable(received, expected, this.isNot === true),
      );
    },
  });
}

/** Adds `seeds`, `search` and `simulate` to `test` and to its `only`, `skip` and `failing` variants. */
function addSeeds(
  add: AddTest & Partial<Record<'only' | 'skip' | 'failing', AddTest>>,
  isFailing = false,
): void {
  const running = () => expect.getState();
  Object.assign(add, {
    seeds: seededTest(add, running),
    search: searchingTest(add, running, isFailing),
    simulate: simulatingTest(add, running, isFailing),
  });
  for (const variant of [add.only, add.skip, add.failing]) {
    if (variant !== undefined) addSeeds(variant, isFailing || variant === add.failing);
  }
}

/**
 * Jest's `test`, extended with `seeds` (one test per seed), `search` (one test for many seeds) and
 * `simulate` (a search whose client is the test's function).
 */
export const test = jestTest as unknown as TestWithSeeds;
addSeeds(test);
