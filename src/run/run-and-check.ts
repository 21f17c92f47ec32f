import type { EventSink } from '../host/base/events';
import type { Scenario } from '../scenario/model/scenario';
import { type RunEvaluation, RunEvaluator } from './run-evaluator';
import { type Played, type Source, wholeRun } from './sources/source';
import type { Task } from './task';

interface Checked {
  /**
   * Grades the run, or evaluates its expectations. That is left to the caller, because checks would
   * misjudge a run that an error has cut short.
   * @param now the first tick that was not run; the scenario's duration by default
   */
  readonly evaluate: (now?: number) => RunEvaluation;
}

/** Plays a source to its end, with the checks or the rubric of a scenario and any further sinks. */
export function* runAndCheck<Result extends Played>(
  scenario: Scenario,
  source: Source<Result>,
  sinks: readonly EventSink[] = [],
): Task<Result & Checked> {
  const evaluator = new RunEvaluator(scenario);
  const played = yield* source(wholeRun([...evaluator.sinks, ...sinks]));
  return { ...played, evaluate: (now) => evaluator.finish(played.run, now) };
}
