/** Adds the end of a liveness failure's story to its detailed explanation. */

import type { Scenario } from '../../../scenario/model/scenario';
import type { ExplainedVerdict } from '../explain-check';
import type { Passes } from '../passes';
import type { Explanation } from '../types';
import { hasStory, storyOf } from './story';
import { isLiveness } from './stuck';
import { formatStuck } from './stuck-text';

export function* withStuckSection(
  scenario: Scenario,
  { verdict, explanation }: ExplainedVerdict,
): Passes<Explanation> {
  const { check, verdict: result } = verdict;
  if (result !== 'fail' || !isLiveness(check) || !hasStory(scenario, check)) return explanation;
  const { stuck } = yield* storyOf(scenario, verdict);
  return explanation.toSpliced(1, 0, { lines: formatStuck(stuck!, scenario) });
}
