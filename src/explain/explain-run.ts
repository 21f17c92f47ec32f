/** Explains a finished or unfinished run by replaying it. */

import type { RunRecord } from '../history/run';
import type { Address } from '../host/base/address';
import type { Expectation } from '../scenario/model/expectation';
import { explainCheck } from './explain-failure';
import { explainEvent } from './events/explain-event';
import type { Task } from '../run/task';
import { replayUntil } from '../history/replay-scenario';
import type { Explanation } from './model/types';
import type { SeededScenario } from '../scenario/model/seeding';
import { drive } from '../run/drive';
import { simulated } from '../run/sources/simulated';
import { analyze } from '../run/sources/source';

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
 * @param reruns whether to find the cause of a failed check by reruns
 */
export function explainRun(
  run: RunRecord,
  now: number,
  what: number | CheckToExplain,
  reruns: boolean,
): Explanation {
  const replayed = replayUntil(run, now);
  const seeded = { scenario: withCheck(replayed, what), seed: run.seed };
  return runPasses(seeded, explanationOf(replayed, what, reruns));
}

/** The passes that produce the explanation of one event or of the verdict of one check. */
export function* explanationOf(
  scenario: RunRecord['scenario'],
  what: number | CheckToExplain,
  reruns = true,
): Task<Explanation> {
  if (typeof what === 'number') {
    const found = yield* explainEvent(scenario, what);
    if (!('events' in found)) return found;
    return [{ lines: [`There is no event ${what}; the run has ${found.events} events.`] }];
  }
  const options = { about: what.about, reruns };
  const found = yield* explainCheck(withCheck(scenario, what), what.expectation.check, options);
  return found.flatMap(({ explanation }) => explanation);
}

function withCheck(scenario: RunRecord['scenario'], what: number | CheckToExplain) {
  if (typeof what === 'number') return scenario;
  return { ...scenario, expect: [what.expectation], expectFailure: [] };
}

/**
 * Simulates a scenario once for each pass of an analysis.
 * @param throws whether the run is known to end with an exception
 */
export function runPasses<T>(seeded: SeededScenario, passes: Task<T>, throws = false): T {
  return drive(replaying(seeded, passes, throws));
}

/** `runPasses` as a task. */
export function replaying<T>(seeded: SeededScenario, passes: Task<T>, throws = false): Task<T> {
  return analyze(simulated(seeded, { sliceEvents: SLICE_EVENTS, survives: () => throws }), passes);
}
