/**
 * Ends a search run early if all checks pass at two consecutive polls after the faults have
 * stopped. A run with generated faults is long enough for worst-case convergence, but most clusters
 * converge much sooner.
 */

import { antiEntropyCycleTicks } from '../analysis/checks/settle-time';
import { Application } from '../experiment/application';
import { RunEvaluator, type RunEvaluation } from '../experiment/run-evaluator';
import type { Scenario } from '../scenario/model/scenario';

/**
 * Number of re-replication retry intervals to wait, in addition to the tombstone grace period, for
 * tombstones to be purged.
 */
const RETRIES = 10;

/**
 * Runs a scenario until the cluster has converged or the scenario ends, and evaluates it.
 * @param lastTick the tick at which clients and timed faults stop
 */
export function runUntilQuiescent(
  scenario: Scenario,
  seed: string,
  lastTick: number,
): RunEvaluation {
  const evaluator = new RunEvaluator(scenario);
  const application = new Application(scenario, seed, evaluator.sinks, { hasFingerprint: false });
  const { cluster, durationTicks } = scenario;
  const { store } = cluster;
  const purgeTicks = (store?.graceTicks ?? 0) + RETRIES * (store?.offerRetryTicks ?? Infinity);
  const restTicks = durationTicks - lastTick - antiEntropyCycleTicks(scenario);
  const pollTicks = Math.ceil(Math.min(purgeTicks, restTicks / 4));
  let wasAtRest = false;
  for (let tick = lastTick + pollTicks; tick < durationTicks; tick += pollTicks) {
    application.advanceTo(tick);
    const run = application.run();
    const isAtRest = evaluator.isSettled(run, tick);
    if (isAtRest && wasAtRest) return evaluator.finish(run, tick);
    wasAtRest = isAtRest;
  }
  application.advance();
  return evaluator.finish(application.run());
}
