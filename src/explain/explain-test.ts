/** Explains the result of one test of the course's rubric. */

import { explainEvidence } from './checks/check-explainers';
import { explainVerdict } from './explain-check';
import { judgeCheck } from './trace/judge-check';
import { replay } from '../run/replay';
import type { Task } from '../run/task';
import { explainWholeRun } from './events/explanation';
import { type Explanation, headline } from './model/types';
import type { Scenario } from '../scenario/model/scenario';
import { StoreMistakes } from './course/store-mistakes';
import { wholeRun } from '../run/sources/source';

/** The checks that find the same problems as each membership test, most specific first. */
const CHECKS: Readonly<Record<string, readonly string[]>> = {
  join: ['viewsAgree'],
  completeness: ['failedRemoved', 'noFalseRemovals'],
  accuracy: ['noFalseRemovals', 'failedRemoved'],
};

/** Explains a test that lost points. */
export function* explainTest(scenario: Scenario, test: string): Task<Explanation> {
  for (const name of CHECKS[test] ?? []) {
    const [judged] = yield* judgeCheck(scenario, name);
    if (judged && judged.verdict.verdict !== 'pass')
      return (yield* explainVerdict(judged)).explanation;
  }
  const results = new StoreMistakes();
  const run = yield* replay(wholeRun([results]));
  const operation = results.operationOf(test, run);
  const late = results.latenessOf(test, run);
  const event = late?.clues.evidence[0] ?? (operation?.end ?? operation?.start)?.id;
  const found = yield* explainEvidence(scenario, event);
  if (found === undefined) return yield* explainWholeRun(scenario, run.counts.events);
  // The crashes that delayed a response are part of the test, so they are not the cause.
  return found.map((section) =>
    late && section.role === 'headline'
      ? headline(section.text.replace(section.why, '').trimEnd(), late.text)
      : section,
  );
}
