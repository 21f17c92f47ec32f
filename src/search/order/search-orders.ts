/** Follows the timed run of a seed with order runs. */

import { pluginsIn } from '../../scenario/model/cluster-plugins';
import { caveatsOf } from '../caveats';
import { type Counts, runOnce, type Seed, type SeedRun, type Steps } from '../single-run';
import { orderRuns } from './order-run';

/** Starting and checking a run costs about as much as this many events. */
const SETUP_EVENTS = 1000;
/** A schedule shrinks much faster than a timed failure, which repays a longer search for one. */
const KNOWN_FAILURE_FACTOR = 4;

/**
 * Spends as many events on order runs as the timed run took. If both fail the same check, returns
 * the order run, which shrinks to a short list of steps.
 */
export function* searchOrders(seed: Seed, timed: SeedRun, counts?: Counts): Steps {
  const known = timed.result.failure?.check;
  let budget = (timed.events ?? 0) * (known === undefined ? 1 : KNOWN_FAILURE_FACTOR);
  for (const order of orderRuns(seed, seed.mode)) {
    if (budget <= 0) return timed;
    const run = yield* runOnce(seed, order, counts);
    const { failure } = run.result;
    if (failure !== undefined && (known === undefined || failure.check === known))
      return { ...run, result: { ...timed.result, undecided: undefined, failure } };
    budget -= SETUP_EVENTS + (run.events ?? budget);
  }
  // The loop ends only if the scenario allows no order runs.
  const names = pluginsIn(seed.scenario.cluster).map(({ name }) => name);
  const caveats = timed.result.caveats?.concat(caveatsOf('noOrderRuns', names));
  return { ...timed, result: { ...timed.result, ...(caveats && { caveats }) } };
}
