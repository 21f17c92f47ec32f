/**
 * Chooses what a run of a production cluster tests. Under unrestricted faults, few requests have a
 * healthy quorum, so some runs restrict the faults in order to test availability.
 */

import { spareRoundTripTicks } from '../../analysis/state/cluster-health';
import { type Scenario, startingNodes } from '../../scenario/model/scenario';
import type { RandomRoot } from '../../simulation/random';
import { exceedsTolerance, isSafe, losesData } from '../fault-tolerance';
import { lastingFaultsOf } from '../lasting-faults';
import { oneOf } from './random-choice';

export type RunShape =
  /** Any node can have any fault, and temporary faults end before the run does. */
  | 'recovery'
  /** The faults of a majority end, and those of the other nodes never do. */
  | 'liveness'
  /** There is one kind of fault, in most runs on only one node. */
  | 'single fault';

/** Whether the settings guarantee that a healthy quorum serves every request. */
export function promisesAvailability(scenario: Scenario): boolean {
  const { preset, store } = scenario.cluster;
  const isAtomic = preset !== undefined && store?.atomic === true;
  return isAtomic && isSafe(scenario) && spareRoundTripTicks(scenario) > 0;
}

export function runShapeOf(scenario: Scenario, random: RandomRoot): RunShape {
  const { stopsNodes, separatesNodes } = lastingFaultsOf(scenario);
  const hasSpareNode =
    promisesAvailability(scenario) &&
    !('course' in scenario.workload) &&
    startingNodes(scenario.cluster).length >= 3 &&
    !(stopsNodes || separatesNodes || losesData(scenario) || exceedsTolerance(scenario));
  if (!hasSpareNode) return 'recovery';
  return oneOf(random.stream('search: shape'), [
    'recovery',
    'recovery',
    'liveness',
    'single fault',
  ]);
}
