/** Replays a run of a student's protocol or store to find why its tests lost points. */

import type { Passes } from '../../analysis/explain/passes';
import { pluginsIn } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { MembershipMistakes } from './membership-mistakes';
import type { Mistake } from './mistake';
import { StoreMistakes } from './store-mistakes';

/** Returns the mistake behind each of the tests, if one is found. */
export function* findMistakes(
  scenario: Scenario,
  tests: readonly string[],
): Passes<(Mistake | undefined)[]> {
  if (pluginsIn(scenario.cluster).length === 0) return [];
  const finder = scenario.cluster.customStore
    ? new StoreMistakes(scenario)
    : new MembershipMistakes(scenario);
  const run = yield { sinks: [finder], isEnough: () => false };
  return tests.map((test) => finder.mistakeOf(test, run));
}
