/** Lets a test give its seed once, either when it builds a scenario or when it runs it. */

import type { Scenario } from './scenario';

/** A scenario and a seed, which together determine a run. */
export interface SeededScenario {
  readonly scenario: Scenario;
  readonly seed: string;
}

/** Registered, because the library and the matchers are separate bundles. */
const SEEDING = Symbol.for('ringsim.seeding');

/** The seed that a scenario was built with or, if none was given, a way to sample its ranges again. */
type Seeding = string | ((seed: string) => Scenario) | undefined;

/** The property is not enumerable, so the scenario still compares and copies as plain data. */
export function withSeeding<T extends Scenario>(scenario: T, seeding: Seeding): T {
  return Object.defineProperty(scenario, SEEDING, { value: seeding, configurable: true });
}

/** Returns the scenario and the seed to run. A scenario that was built with a seed keeps its values. */
export function resolveSeed(scenario: Scenario, given: string | undefined) {
  const seeding = (scenario as { readonly [SEEDING]?: Seeding })[SEEDING];
  if (typeof seeding === 'string') return { scenario, seed: given ?? seeding };
  const isSampled = seeding !== undefined && typeof given === 'string';
  return { scenario: isSampled ? seeding(given) : scenario, seed: given };
}
