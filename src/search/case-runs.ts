/** Spreads the conformance cases over the seeds of a search whose scenario was derived. */

import { CASES } from '../application/conformance/cases';
import { reasonToSkip, scenarioOfCase } from '../application/conformance/conformance';
import { InputError } from '../common/input-error';
import { customProtocolOf } from '../membership/protocols';
import { pluginsOf } from '../scenario/builder/plugins';
import { noticeTicksOf, ownerOf, pluginsIn, optionsOf } from '../scenario/model/cluster-plugins';
import type { Scenario } from '../scenario/model/scenario';
import { faultToleranceOf } from './fault-tolerance';
import type { FaultMode } from './saved-search';
import { seedNumberOf } from './seed-number';
import { kindsIn } from './step-kinds';

/** A symbol survives a modified copy, but is in no saved run or reproducer. */
const CASES_OF = Symbol.for('ringsim.cases');
/** The work that a case may do for each seed, in pairs of nodes times detection times. */
const WORK_PER_SEED = 40;
/** Even the most costly case runs once in this many seeds. */
const PERIOD_MAX = 25;
/** Every case has run after this many seeds. */
const FIRST_ROUND = 10;

/** Makes a search of the scenario include the cases, if it has a custom membership protocol. */
export function withCases(scenario: Scenario): Scenario {
  const { cluster } = scenario;
  if (customProtocolOf(cluster.membership) === undefined || ownerOf(cluster)) return scenario;
  let cases: readonly Scenario[] | undefined;
  return Object.assign({ [CASES_OF]: () => (cases ??= buildCases(scenario)) }, scenario);
}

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

function buildCases(scenario: Scenario): Scenario[] {
  const { cluster } = scenario;
  const { protocols } = pluginsOf(scenario);
  const [plugin] = pluginsIn(cluster);
  // An assumption may exclude the outage that must lead to a removal.
  const excused = plugin!.assumptions(optionsOf(plugin!, cluster)).size > 0 && {
    expectFailure: [],
  };
  return CASES.flatMap((each) => {
    if (reasonToSkip(each, customProtocolOf(cluster.membership)!) !== undefined) return [];
    try {
      return { ...scenarioOfCase(each, cluster.membership.protocol, protocols, '1'), ...excused };
    } catch (error) {
      // The protocol's `problem` rejects a cluster of this size.
      if (error instanceof InputError) return [];
      throw error;
    }
  });
}
