/** The bundle that `ringsim`, `ringsim/jest` and `ringsim/vitest` share. The package hides it. */

export * as library from '../index';
export { matchers } from './matchers';
export { searchingTest } from './search';
export { seededTest } from './seeds';
