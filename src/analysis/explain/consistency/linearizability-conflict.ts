/** Explains a failed `linearizable` check. */

import type { CheckOptions } from '../../../scenario/generated/validators';
import type { Scenario } from '../../../scenario/model/scenario';
import { LinearizableCheck } from '../../checks/store/linearizable';
import { formatTimeline } from '../../linearizability/format-conflict';
import type { Passes } from '../passes';

/** Returns the timeline of the conflicting operations and a blank line, or nothing if none conflict. */
export function* conflictLines(
  scenario: Scenario,
  options: CheckOptions['linearizable'],
): Passes<readonly string[]> {
  const check = new LinearizableCheck(scenario, options);
  yield { sinks: [check.recorder], isEnough: () => false };
  const timeline = check.timeline();
  return timeline === undefined ? [] : [...formatTimeline(timeline), ''];
}
