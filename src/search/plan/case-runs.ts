/** Spreads the conformance cases over the seeds of a search whose scenario was derived. */

import { noticeTicksOf } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { faultToleranceOf } from './fault-tolerance';
import type { FaultMode } from './options';
import { seedNumberOf } from './seed-number';
import { kindsIn } from './step-kinds';

/** A symbol survives a modified copy, but is in no saved run or reproducer. */
export const CASES_OF = Symbol.for('ringsim.cases');
/** The work that a case may do for each seed, in pairs of nodes times detection times. */
const WORK_PER_SEED = 40;
/** Even the most costly case runs once in this many seeds. */
const PERIOD_MAX = 25;
/** Every case has run after this many seeds. */
const FIRST_ROUND = 10;

/** Returns the cases that a seed runs. A cheap case runs more often. */
export function casesOfSeed(scenario: Scenario, seed: string, mode: FaultMode): Scenario[] {
  const all = (scenario as { readonly [CASES_OF]?: () => Scenario[] })[CASES_OF];
  if (all === undefined || mode === 'none') return [];
  return all().filter((each, index) => {
    const { nodes } = each.cluster;
    const work = (nodes * nodes * each.durationTicks) / noticeTicksOf(each);
    const period = Math.min(PERIOD_MAX, Math.ceil(work / WORK_PER_SEED));
    const turn = 1 + (index % Math.min(period, FIRST_ROUND));
    return (seedNumberOf(seed) - turn) % period === 0 && isAllowed(each, mode);
  });
}

function isAllowed(scenario: Scenario, mode: FaultMode): boolean {
  if (mode === 'beyond') return true;
  const { kinds } = faultToleranceOf(scenario, typeof mode === 'string' ? undefined : mode);
  const needed = kindsIn(scenario, scenario.faults);
  if (scenario.cluster.later.length > 0) needed.push('membership');
  if (scenario.network.loss?.probability) needed.push('loss');
  return needed.every((kind) => kinds?.includes(kind) !== false);
}
