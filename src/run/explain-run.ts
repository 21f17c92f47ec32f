/** Explains a finished or unfinished run by replaying it. */

import { createApplication } from '../application/create-application';
import type { RunRecord } from '../history/run';
import type { Address } from '../host/base/address';
import type { Expectation } from '../scenario/model/expectation';
import { explainCheck } from '../analysis/explain/explain-check';
import { explainEvent } from '../analysis/explain/explain-event';
import type { Passes } from '../analysis/explain/passes';
import { replayUntil } from '../history/replay-scenario';
import type { Explanation } from '../analysis/explain/types';

export interface CheckToExplain {
  readonly expectation: Expectation;
  /**
   * For a membership check, the node to explain the result for. Defaults to the first affected
   * node.
   */
  readonly about?: Address;
}

/** Number of events to process before checking again whether a replay can stop early. */
const SLICE_EVENTS = 10_000;

/**
 * Replays a run and explains one event or the verdict of one check.
 * @param now the first tick that has not been run
 * @param what the event's ID, or the check
 */
export function explainRun(
  run: RunRecord,
  now: number,
  what: number | CheckToExplain,
): Explanation {
  const replayed = replayUntil(run, now);
  return runPasses(run.seed, withCheck(replayed, what), explanationOf(replayed, what));
}

/** Replays a run up to tick `now`, once for each pass of an analysis. */
export function replayPasses<T>(run: RunRecord, now: number, passes: Passes<T>): T {
  return runPasses(run.seed, replayUntil(run, now), passes);
}

/** The passes that produce the explanation of one event or of the verdict of one check. */
export function* explanationOf(
  scenario: RunRecord['scenario'],
  what: number | CheckToExplain,
): Passes<Explanation> {
  if (typeof what === 'number') {
    const found = yield* explainEvent(scenario, what);
    if (!('events' in found)) return found;
    return [{ lines: [`There is no event ${what}; the run has ${found.events} events.`] }];
  }
  const found = yield* explainCheck(withCheck(scenario, what), what.expectation.check, what.about);
  return 'names' in found ? [] : found.flatMap(({ explanation }) => explanation);
}

function withCheck(scenario: RunRecord['scenario'], what: number | CheckToExplain) {
  if (typeof what === 'number') return scenario;
  return { ...scenario, expect: [what.expectation], expectFailure: [] };
}

/**
 * Replays the scenario each time that the `passes` generator yields a set of event listeners, and
 * returns the generator's final result.
 * @param throws whether the run is known to end with an exception
 */
export function runPasses<T>(
  seed: string,
  scenario: RunRecord['scenario'],
  passes: Passes<T>,
  throws = false,
): T {
  let pass = passes.next();
  while (pass.done !== true) {
    const { sinks, isEnough, variant } = pass.value;
    const application = createApplication(
      variant?.scenario ?? scenario,
      variant?.seed ?? seed,
      sinks,
    );
    try {
      while (!application.advance(SLICE_EVENTS) && !isEnough());
    } catch (error) {
      if (!throws && variant === undefined) throw error;
    }
    pass = passes.next(application.run());
  }
  return pass.value;
}
