/** Chooses when a timed run performs a protocol's actions. */

import { actionsOf } from '../../../scenario/model/cluster-plugins';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import type { Scenario } from '../../../scenario/model/scenario';
import type { RandomRoot } from '../../../simulation/random';
import { logUniform, oneOf } from '../random-choice';

/** Many actions conflict, whereas few leave the damage of one visible. */
const ACTIONS_PER_RUN = [4, 127] as const;
/** Each run gives each action a weight of up to this, because each bug needs its own mix. */
const WEIGHT_MAX = 4;

/** Each step leaves its node and its value to the run, which knows the nodes that are up. */
export function generateActions(
  scenario: Scenario,
  faults: readonly FaultStep[],
  random: RandomRoot,
  prefix: string,
  roundTripTicks: number,
): FaultStep[] {
  const names = actionsOf(scenario.cluster);
  if (names.length === 0) return [];
  const draw = random.stream('search: actions');
  const mix = names.flatMap((name) => Array<string>(draw.integer(1, WEIGHT_MAX)).fill(name));
  // An action after the last fault can reveal its damage, but can also repair it.
  const lastTick = draw.integer(scenario.durationTicks >> 1, scenario.durationTicks - 1);
  const faultTicks = faults.flatMap((step) => ('at' in step && step.at <= lastTick ? step.at : []));
  const ticks: number[] = [];
  for (let left = logUniform(draw, ...ACTIONS_PER_RUN); left > 0; left--) {
    // Half of the actions are still under way when another action or a fault begins.
    const rivals = oneOf(draw, [[], [], ticks, faultTicks]);
    const lead = draw.integer(0, Math.ceil(roundTripTicks));
    ticks.push(rivals.length > 0 ? oneOf(draw, rivals) - lead : draw.integer(0, lastTick));
  }
  return ticks
    .sort((a, b) => a - b)
    .map((at, i) => ({
      id: `${prefix}action ${i + 1}`,
      at: Math.max(0, at),
      act: oneOf(draw, mix),
    }));
}
