/** Explains the result of one test of the course's rubric. */

import { RunChecks } from '../analysis/checks/run-checks';
import { explainEvidence, explainVerdict } from '../analysis/explain/explain-check';
import type { Passes } from '../analysis/explain/passes';
import { explainWholeRun } from '../analysis/explain/explanation';
import type { Explanation } from '../analysis/explain/types';
import type { Scenario } from '../scenario/model/scenario';
import { StoreMistakes } from './mistakes/store-mistakes';

/** The checks that find the same problems as each membership test, most specific first. */
const CHECKS: Readonly<Record<string, readonly string[]>> = {
  join: ['viewsAgree'],
  completeness: ['failedRemoved', 'noFalseRemovals'],
  accuracy: ['noFalseRemovals', 'failedRemoved'],
};

/** Explains a test that lost points. */
export function* explainTest(scenario: Scenario, test: string): Passes<Explanation> {
  const checks = new RunChecks(scenario);
  const results = new StoreMistakes(scenario);
  const run = yield { sinks: [...checks.sinks, results], isEnough: () => false };
  const { events } = run.counts;
  const { verdicts } = checks.finish(run);
  const [failed] = (CHECKS[test] ?? []).flatMap((name) =>
    verdicts.filter(({ check, verdict }) => check === name && verdict !== 'pass'),
  );
  if (failed !== undefined) return yield* explainVerdict(scenario, failed, undefined, events);
  const operation = results.operationOf(test, run);
  const found = yield* explainEvidence(scenario, (operation?.end ?? operation?.start)?.id);
  return found ?? (yield* explainWholeRun(scenario, events));
}
