/** Explains the result of one test of the course's rubric. */

import { RunChecks } from '../analysis/checks/run-checks';
import { explainEvidence, explainVerdict } from '../analysis/explain/explain-check';
import type { Passes } from '../analysis/explain/passes';
import { explainWholeRun } from '../analysis/explain/explanation';
import type { Explanation } from '../analysis/explain/types';
import type { RunRecord } from '../history/run';
import type { EventSink, ViewFor } from '../host/base/events';
import type { Scenario } from '../scenario/model/scenario';

/** The checks that find the same problems as each membership test, most specific first. */
const CHECKS: Readonly<Record<string, readonly string[]>> = {
  join: ['viewsAgree'],
  completeness: ['failedRemoved', 'noFalseRemovals'],
  accuracy: ['noFalseRemovals', 'failedRemoved'],
};
/** A successful operation is logged by three replicas and by its coordinator. */
const SUCCESSES = 4;

/** Explains a test that lost points. */
export function* explainTest(scenario: Scenario, test: string): Passes<Explanation> {
  const checks = new RunChecks(scenario);
  const results = new OperationResults();
  const run = yield { sinks: [...checks.sinks, results], isEnough: () => false };
  const { events } = run.counts;
  const { verdicts } = checks.finish(run);
  const [failed] = (CHECKS[test] ?? []).flatMap((name) =>
    verdicts.filter(({ check, verdict }) => check === name && verdict !== 'pass'),
  );
  if (failed !== undefined) return yield* explainVerdict(scenario, failed, undefined, events);
  const found = yield* explainEvidence(scenario, results.eventOf(test, run));
  return found ?? (yield* explainWholeRun(scenario, events));
}

/** Records the last event of each scripted operation, and how many nodes reported its success. */
class OperationResults implements EventSink {
  readonly kinds = ['invoked', 'served', 'completed'] as const;
  private readonly byRequest = new Map<number, { event: number; successes: number }>();

  on({ kind, id, data }: ViewFor<OperationResults>): void {
    const { request } = data;
    const result = this.byRequest.get(request) ?? { event: id, successes: 0 };
    this.byRequest.set(request, result);
    if (kind === 'completed') result.event = id;
    if (kind !== 'invoked' && data.outcome === 'ok') result.successes++;
  }

  /** Returns the event of the test's operation or, if it has many, of the first that went wrong. */
  eventOf(test: string, { plan }: RunRecord): number | undefined {
    const prefix = test === 'create' ? 'insert ' : `${test} `;
    const step =
      plan.operations.find(({ id }) => id === test) ??
      plan.operations.find(({ id, request }) => {
        return id.startsWith(prefix) && this.byRequest.get(request)?.successes !== SUCCESSES;
      });
    return step && this.byRequest.get(step.request)?.event;
  }
}
