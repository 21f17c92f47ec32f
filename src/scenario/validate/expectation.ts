/** Validates a check that was written in code. The file reader applies the same rules to files. */

import type { ErrorLocation } from '../../common/field-location';
import { InputError, quoteInput } from '../../common/input-error';
import { suggestName } from '../../common/nearest-word';
import type { Expectation } from '../model/expectation';
import type { Scenario } from '../model/scenario';
import { describeMissingHost } from './hosts';
import { eventKindsOf } from '../model/event-pattern';
import { pluginEventsOf } from '../model/cluster-plugins';

/** @throws InputError if a structurally valid check has nothing to test, or names an unknown thing */
export function requireExpectation(
  place: ErrorLocation,
  expectation: Expectation,
  scenario: Scenario,
): void {
  const problem = problemOf(expectation, scenario);
  if (problem !== undefined) throw new InputError(place, problem);
}

function problemOf(expectation: Expectation, scenario: Scenario): string | undefined {
  const unknownHost = (addresses: readonly (number | undefined)[]) =>
    addresses
      .map((address) =>
        address === undefined ? undefined : describeMissingHost(address, scenario),
      )
      .find((problem) => problem !== undefined);
  if (expectation.check === 'noFalseRemovals') return unknownHost(expectation.except ?? []);
  if (expectation.check === 'sometimes') {
    const { kind, node, member } = expectation;
    const known = eventKindsOf(pluginEventsOf(scenario.cluster));
    if (known.includes(kind)) return unknownHost([node, member]);
    return `unknown event ${quoteInput(kind)}, ${suggestName(kind, known)}`;
  }
  if (expectation.check === 'detectionTime') {
    const hasLimit = (expectation.firstTicks ?? expectation.allTicks) !== undefined;
    return hasLimit ? undefined : 'detectionTime needs `firstTicks` or `allTicks`';
  }
  return undefined;
}
