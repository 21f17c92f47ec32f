/**
 * Disables repair in some runs. Repair can restore a replica's lost write before any check notices
 * the loss, but quorum guarantees must hold without it.
 */

import type { Scenario } from '../../../scenario/model/scenario';
import type { RandomRoot } from '../../../simulation/random';
import { isSafe } from '../../fault-tolerance';
import { guaranteedChecks } from '../../guaranteed-checks';

/**
 * Disables hinted handoff, anti-entropy and read repair in a third of the runs, if the settings
 * guarantee that acknowledged writes survive. Read repair stays on if a listed check needs it.
 */
export function withoutRepair(scenario: Scenario, random: RandomRoot): Scenario {
  const { cluster } = scenario;
  const isChosen = random.stream('search: repair').below(3) === 0;
  if (cluster.store === undefined || !isSafe(scenario) || !isChosen) return scenario;
  const { hints: _hints, antiEntropy: _antiEntropy, ...store } = cluster.store;
  const withStore = (changed: typeof store) => ({
    ...scenario,
    cluster: { ...cluster, store: changed },
  });
  const kept = withStore(store);
  const disabled = withStore({ ...store, readRepair: 'none' });
  return listedGuarantees(disabled) < listedGuarantees(kept) ? kept : disabled;
}

function listedGuarantees(scenario: Scenario): number {
  const listed = scenario.expect.map(({ check }) => check);
  return guaranteedChecks(scenario).filter(({ check }) => listed.includes(check)).length;
}
