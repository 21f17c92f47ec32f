/** Rejects a library argument that should be a scenario, such as the options of `cluster`. */

import { InputError } from '../common/input-error';
import { suggestName } from '../common/nearest-word';
import type { Scenario } from '../scenario/model/scenario';

const KEYS = Object.keys({
  name: true,
  tickMicros: true,
  durationTicks: true,
  cluster: true,
  realistic: true,
  network: true,
  disk: true,
  workload: true,
  apps: true,
  faults: true,
  nearCallersOnly: true,
  schedule: true,
  expect: true,
  expectFailure: true,
  skipChecks: true,
  knownFailures: true,
  rubric: true,
} satisfies Record<keyof Scenario, true>);

/** Checks only the shape, because a test may copy a scenario to change a field. */
export function requireScenario(given: Scenario): Scenario {
  // `resolveSeed` has its own advice for a file name.
  if (typeof given === 'string') return given;
  const { cluster, durationTicks } = Object(given) as Partial<Scenario>;
  if (cluster === undefined || durationTicks === undefined)
    throw new InputError(
      'scenario',
      'was not made by ringsim; pass cluster({ ... }) or loadScenario(file)',
    );
  const key = Object.keys(given).find((each) => !KEYS.includes(each));
  if (key === undefined) return given;
  throw new InputError('scenario', `${key} is an unknown key, ${suggestName(key, KEYS)}`);
}
