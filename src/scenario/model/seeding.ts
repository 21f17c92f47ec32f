/** Lets a test give its seed once, either when it builds a scenario or when it runs it. */

import { InputError } from '../../common/input-error';
import type { Scenario } from './scenario';

/** A scenario and a seed, which together determine a run. */
export interface SeededScenario {
  readonly scenario: Scenario;
  readonly seed: string;
}

/** Registered, because `jest.resetModules` loads a second copy of the library. */
const SEEDING = Symbol.for('ringsim.seeding');

interface Seeding {
  /** The seed of a run that is given no other. */
  readonly seed?: string | undefined;
  /** Samples the ranges again. Undefined if there are none, or the caller's seed has fixed them. */
  readonly sample?: ((seed: string) => Scenario) | undefined;
}

/** The property is not enumerable, so the scenario still compares and copies as plain data. */
export function withSeeding<T extends Scenario>(scenario: T, seeding: Seeding): T {
  return Object.defineProperty(scenario, SEEDING, { value: seeding, configurable: true });
}

/** Returns the scenario and the seed to run. A scenario that was built with a seed keeps its values. */
export function resolveSeed(scenario: Scenario, option: string | number | undefined) {
  if (typeof scenario === 'string')
    throw new InputError('scenario', 'must not be a file name; pass loadScenario(file)');
  const { seed, sample } = (scenario as { readonly [SEEDING]?: Seeding })[SEEDING] ?? {};
  const given = seedOf(option);
  const isSampled = sample !== undefined && given !== undefined;
  return { scenario: isSampled ? sample(given) : scenario, seed: given ?? seed };
}

/** Whether the scenario was built with a seed. */
export function isSeeded(scenario: Scenario): boolean {
  return (scenario as { readonly [SEEDING]?: Seeding })[SEEDING]?.seed !== undefined;
}

/** Validates a `seed` option. An integer gives the same run as it does on the command line. */
export function seedOf(option: string | number | undefined): string | undefined {
  if (option === undefined || typeof option === 'string') return option;
  if (Number.isSafeInteger(option)) return String(option);
  throw new InputError('seed', 'must be a string or an integer');
}

const SEED_LENGTH_MAX = 200;

/** Returns the reason why a flag or a file cannot have this seed, which must print on one line. */
export function findSeedProblem(seed: string): string | undefined {
  // eslint-disable-next-line no-control-regex -- control characters are what it rejects
  const isValid = /^[^\u0000-\u001f\u007f]+$/.test(seed) && seed.length <= SEED_LENGTH_MAX;
  return isValid ? undefined : `the seed must be 1 to ${SEED_LENGTH_MAX} printable characters`;
}
