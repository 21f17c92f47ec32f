/**
 * Disables repair in some runs. Repair can restore a replica's lost write before any check notices
 * the loss, but quorum guarantees must hold without it. One mechanism also hides the bugs of another.
 */

import type { Scenario } from '../../../scenario/model/scenario';
import { hasBuiltInInvariants } from '../../../scenario/model/under-test';
import type { RandomRoot } from '../../../simulation/random';
import { isSafe } from '../../plan/fault-tolerance';
import { guaranteedChecks } from '../../plan/guaranteed-checks';
import { oneOf } from '../random-choice';

const ALL = ['hints', 'antiEntropy', 'readRepair'] as const;
type Mechanisms = readonly (typeof ALL)[number][];

/** The mechanisms that a run may keep. */
const ALL_OR_NONE: readonly Mechanisms[] = [[], ALL, ALL];
const ALSO_ALONE: readonly Mechanisms[] = [...ALL_OR_NONE, ...ALL.map((each) => [each])];

/**
 * Disables hinted handoff, anti-entropy or read repair, if the settings guarantee that acknowledged
 * writes survive. Read repair stays on if a listed check needs it.
 */
export function withoutRepair(scenario: Scenario, random: RandomRoot): Scenario {
  const choices = hasBuiltInInvariants(scenario.cluster) ? ALSO_ALONE : ALL_OR_NONE;
  const chosen = oneOf(random.stream('search: repair'), choices);
  if (scenario.cluster.store === undefined || !isSafe(scenario) || chosen === ALL) return scenario;
  const disabled = keeping(scenario, chosen);
  const kept = keeping(scenario, [...chosen, 'readRepair']);
  return listedGuarantees(disabled) < listedGuarantees(kept) ? kept : disabled;
}

function keeping(scenario: Scenario, kept: Mechanisms): Scenario {
  const { hints, antiEntropy, ...rest } = scenario.cluster.store!;
  const store = {
    ...rest,
    ...(hints && kept.includes('hints') && { hints }),
    ...(antiEntropy && kept.includes('antiEntropy') && { antiEntropy }),
    ...(!kept.includes('readRepair') && { readRepair: 'none' as const }),
  };
  return { ...scenario, cluster: { ...scenario.cluster, store } };
}

function listedGuarantees(scenario: Scenario): number {
  const listed = scenario.expect.map(({ check }) => check);
  return guaranteedChecks(scenario).filter(({ check }) => listed.includes(check)).length;
}
