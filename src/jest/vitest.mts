/**
 * `ringsim/vitest`: import this module, or list it in `setupFiles`, to register the matchers. It
 * exports vitest's `test`, extended with `seeds`, `search` and `simulate`.
 */

import { afterAll, chai, expect, test as vitestTest, type TestContext } from 'vitest';
import { hookIntoFile, loadTesting } from './core.js';
import type { SearchingTest } from './test-search.js';
import type { AddTest, SeededTest } from './test-seeds.js';
import type { SimulatingTest } from './simulate.js';
import type { RingsimMatchers } from './types.js';

export type { ExpectedEvent } from './event-matchers.js';
export type { Observers } from './membership-matchers.js';
export type { By } from './observers.js';
export type { SearchOptions } from '../api/search/search-scenario.js';
export type { SeedContext } from '../api/search/seeds.js';
export type { SimulateOptions, SimulatingTest } from './simulate.js';
export type { ExpectedOutcome, Replication } from './store-matchers.js';
export type { SearchingTest } from './test-search.js';
export type { AddSeededTest, SeededTest } from './test-seeds.js';
export type { CheckMatchers, RingsimMatchers } from './types.js';

/** The type of vitest's `test`, extended with `seeds`, `search` and `simulate`. */
export type TestWithSeeds = typeof vitestTest &
  SeededTest &
  SearchingTest &
  SimulatingTest &
  Readonly<Record<'only' | 'skip' | 'fails', SeededTest & SearchingTest & SimulatingTest>>;

/* eslint-disable @typescript-eslint/no-empty-object-type -- declaration merging */

// The type parameters differ between versions, and may be omitted because they have defaults.
declare module 'vitest' {
  interface Matchers extends RingsimMatchers<void> {}
  /** Vitest 3.0 and 3.1 have no `Matchers`. */
  interface Assertion extends RingsimMatchers<void> {}
}

const { matchers, resolveContainable, searchingTest, seededTest, simulatingTest } = loadTesting(
  () => expect.getState(),
);
expect.extend(matchers);
hookIntoFile(afterAll);
chai.Assertion.overwriteMethod(
  'toContainEqual',
  (builtIn: (expected: unknown) => unknown) =>
    function (this: object, expected: unknown) {
      const isNot = chai.util.flag(this, 'negate') === true;
      return builtIn.call(
        this,
        resolveContainable(chai.util.flag(this, 'object'), expected, isNot),
      );
    },
);

/**
 * Adds `seeds`, `search` and `simulate` to vitest's `test`. A proxy is needed because vitest creates a new
 * function on every access to a variant such as `test.only`.
 */
function withSeeds<T extends AddTest>(add: T, isFailing = false): T {
  // The global state names the test that started last, which may be a concurrent one.
  const addNamed: AddTest = (name, body, timeoutMs) => {
    const run = ({ expect: own }: TestContext) => {
      expect.setState({ currentTestName: own.getState().currentTestName ?? name });
      return body();
    };
    add(name, run as () => unknown, timeoutMs);
  };
  return new Proxy(add, {
    get: (target, name) => {
      if (name === 'seeds') return seededTest(addNamed, () => expect.getState());
      if (name === 'search') return searchingTest(addNamed, () => expect.getState(), isFailing);
      if (name === 'simulate') return simulatingTest(addNamed, () => expect.getState(), isFailing);
      const value: unknown = Reflect.get(target, name);
      const isVariant = name === 'only' || name === 'skip' || name === 'fails';
      return isVariant ? withSeeds(value as AddTest, isFailing || name === 'fails') : value;
    },
  });
}

/**
 * Vitest's `test`, extended with `seeds` (one test per seed), `search` (one test for many seeds)
 * and `simulate` (a search whose client is the test's function).
 */
export const test = withSeeds(vitestTest as AddTest) as TestWithSeeds;
