/**
 * Disables repair in some runs. Repair can restore a replica's lost write before any check notices
 * the loss, but quorum guarantees must hold without it.
 */

import type { Scenario } from '../../../scenario/model/scenario';
import type { RandomRoot } from '../../../simulation/random';
import { isSafe } from '../../fault-tolerance';

/**
 * Disables hinted handoff, anti-entropy and read repair in a third of the runs, if the settings
 * guarantee that acknowledged writes survive.
 */
export function withoutRepair(scenario: Scenario, random: RandomRoot): Scenario {
  const { cluster } = scenario;
  const isChosen = random.stream('search: repair').below(3) === 0;
  if (cluster.store === undefined || !isSafe(scenario) || !isChosen) return scenario;
  const { hints: _hints, antiEntropy: _antiEntropy, ...store } = cluster.store;
  return { ...scenario, cluster: { ...cluster, store: { ...store, readRepair: 'none' } } };
}
