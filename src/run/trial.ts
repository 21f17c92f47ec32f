/** Runs a changed scenario to see whether it still fails. Shrinking and explanations both do that. */

import type { Application } from '../application/application';
import { withRunLimits } from '../application/run-limits';
import type { RunRecord } from '../history/run';
import { PROBLEMS_MAX, type Verdict } from '../history/verdict';
import type { EventSink } from '../host/base/events';
import { UnsupportedError } from '../simulation/execution-context';
import { crashOf, type Failure, failureOf } from './failure-identity';
import { RunEvaluator, type UnmetExpectation } from './run-evaluator';
import { advanceTo, start, type Task, type TrialRequest } from './task';

export interface Trial {
  /** Undefined if the run threw an exception. */
  readonly run?: RunRecord;
  readonly events: number;
  /** When the run threw, or the time of the last result or violation that its check cites. */
  readonly tick?: number | undefined;
  /** The verdict of the first check. */
  readonly verdict?: Verdict | undefined;
  /** The problems of the first failed check, or the exception. */
  readonly failures: readonly Failure[];
  /** The problems of the first undecided check. */
  readonly pending?: readonly Failure[];
  /** The keys that the first problems affect. */
  readonly keys?: readonly (string | undefined)[];
  /** The IDs of the fault steps that had no effect. */
  readonly idle?: ReadonlySet<string>;
}

/**
 * Runs and checks a scenario. An exception counts as a failure.
 * @throws UnsupportedError if a program cannot be simulated
 */
export function* runTrial(request: TrialRequest, sinks: readonly EventSink[] = []): Task<Trial> {
  const { scenario, checks, until = scenario.durationTicks } = request;
  const times = new Map<number, number>();
  const ends: EventSink = {
    kinds: ['completed', 'answered', 'invariantViolated'],
    on: ({ id, time }) => times.set(id, time),
  };
  let application: Application | undefined;
  try {
    const evaluator = new RunEvaluator(
      checks ? { ...scenario, rubric: undefined, expect: checks, expectFailure: [] } : scenario,
    );
    const allSinks = [...evaluator.sinks, ends, ...sinks];
    application = yield* start(request, allSinks, { hasFingerprint: false });
    yield* advanceTo(application, until);
    const run = application.run();
    const { expected, unmet } = evaluator.finish(run, until);
    const verdict = expected?.[0]?.verdict;
    const failed = unmet.find(({ isUndecided }) => !isUndecided);
    return {
      run,
      events: run.counts.events,
      tick: times.get(Math.max(...(verdict?.evidence ?? []))),
      verdict,
      failures: failuresOf(failed),
      pending: failuresOf(unmet.find(({ isUndecided }) => isUndecided)),
      keys: failed?.problems.slice(0, PROBLEMS_MAX).map(({ key }) => key) ?? [],
      idle: new Set(application.idleSteps().flatMap((step) => (step.isUnfinished ? [] : step.id))),
    };
  } catch (error) {
    if (error instanceof UnsupportedError) throw error;
    const events = application?.kernel.log.count ?? 0;
    return { events, tick: application?.now, failures: [crashOf(error)] };
  }
}

function failuresOf(unmet: UnmetExpectation | undefined): Failure[] {
  return unmet?.problems.map((problem) => failureOf(unmet, problem)) ?? [];
}

/** Calls `work` within the limits of a request. That is synchronous, because the limits are global. */
export function withLimitsOf<T>(request: TrialRequest, work: () => T): T {
  const { limits } = request;
  return limits ? withRunLimits(limits.handlerMs, limits.events, work) : work();
}

/**
 * Returns the result of a trial if another thread has run it. Otherwise, the caller must run it, and
 * other threads may meanwhile run the trials that are likely to follow. The order in which the
 * caller learns the results is thus the same with any number of threads.
 */
export function* offerTrial(
  request: TrialRequest,
  upcoming: () => Iterable<TrialRequest>,
): Task<Trial | undefined> {
  return (yield { kind: 'offer', request, upcoming }) as Trial | undefined;
}
