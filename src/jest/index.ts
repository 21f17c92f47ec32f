/**
 * `ringsim/jest`: import this module, or list it in `setupFilesAfterEnv`, to register the matchers
 * and add `test.seeds` and `test.search`.
 */

import { expect, test as jestTest } from '@jest/globals';
import { loadTesting } from './core.js';
import type { SearchingTest } from './search';
import type { AddTest, SeededTest } from './seeds';
import type { RingsimMatchers } from './types';

export type { ExpectedEvent } from './event-matchers';
export type { Observers } from './membership-matchers';
export type { By } from './observers';
export type { SearchingTest, SearchOptions } from './search';
export type { AddSeededTest, SeedContext, SeededTest } from './seeds';
export type { ExpectedOutcome, Replication } from './store-matchers';
export type { CheckMatchers, RingsimMatchers } from './types';

/* eslint-disable @typescript-eslint/no-empty-object-type, @typescript-eslint/no-namespace,
@typescript-eslint/no-unused-vars -- declaration merging needs jest's own names and parameters */

declare global {
  namespace jest {
    interface Matchers<R, T> extends RingsimMatchers<R> {}
    interface It extends SeededTest, SearchingTest {}
  }
}

declare module 'expect' {
  interface Matchers<R extends void | Promise<void>> extends RingsimMatchers<R> {}
}

declare module '@jest/types' {
  namespace Global {
    interface ItBase extends SeededTest, SearchingTest {}
  }
}

/** The type of jest's `test`, extended with `seeds` and `search`. */
export interface TestWithSeeds extends SeededTest, SearchingTest {
  (name: string, body: () => unknown, timeoutMs?: number): void;
  readonly only: TestWithSeeds;
  readonly skip: TestWithSeeds;
  readonly failing: TestWithSeeds;
}

const { matchers, requireContainable, searchingTest, seededTest } = loadTesting();
expect.extend(matchers);

// Jest has no public way to call a built-in matcher from its replacement.
const registry = Reflect.get(globalThis, Symbol.for('$$jest-matchers-object')) as
  { matchers: Parameters<typeof expect.extend>[0] } | undefined;
const builtIn = registry?.matchers['toContainEqual'];
if (builtIn !== undefined) {
  expect.extend({
    toContainEqual(received: unknown, expected: unknown) {
      if (this.isNot === true) requireContainable(received, expected);
      return builtIn.call(this, received, expected);
    },
  });
}

/** Adds `seeds` and `search` to `test` and to its `only`, `skip` and `failing` variants. */
function addSeeds(add: AddTest & Partial<Record<'only' | 'skip' | 'failing', AddTest>>): void {
  const running = () => expect.getState();
  Object.assign(add, { seeds: seededTest(add, running), search: searchingTest(add, running) });
  for (const variant of [add.only, add.skip, add.failing]) {
    if (variant !== undefined) addSeeds(variant);
  }
}

/**
 * Jest's `test`, extended with `seeds` (one test per seed) and `search` (one test for many seeds).
 */
export const test = jestTest as unknown as TestWithSeeds;
addSeeds(test);
