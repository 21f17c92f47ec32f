/** Rejects a library argument that should be a scenario, such as the options of `cluster`. */

import { InputError } from '../common/input-error';
import type { Scenario } from '../scenario/model/scenario';

/** Checks only the shape, because a test may copy a scenario to change a field. */
export function requireScenario(given: Scenario): Scenario {
  const { cluster, durationTicks } = Object(given) as Partial<Scenario>;
  // `resolveSeed` has its own advice for a file name.
  if (typeof given === 'string' || (cluster !== undefined && durationTicks !== undefined))
    return given;
  throw new InputError(
    'scenario',
    'was not made by ringsim; pass cluster({ ... }) or loadScenario(file)',
  );
}
