/** Builds the conformance cases of a derived scenario. This loads zod, which a plain run must not. */

import { CASES } from '../../application/conformance/cases';
import { reasonToSkip, scenarioOfCase } from '../../application/conformance/conformance';
import { InputError } from '../../common/input-error';
import { customProtocolOf } from '../../membership/protocols';
import { pluginsOf } from '../../scenario/builder/plugins';
import { optionsOf, ownerOf, pluginsIn } from '../../scenario/model/cluster-plugins';
import type { Scenario } from '../../scenario/model/scenario';
import { CASES_OF } from './case-runs';

/** Makes a search of the scenario include the cases, if it has a custom membership protocol. */
export function withCases(scenario: Scenario): Scenario {
  const { cluster } = scenario;
  if (customProtocolOf(cluster.membership) === undefined || ownerOf(cluster)) return scenario;
  let cases: readonly Scenario[] | undefined;
  return Object.assign({ [CASES_OF]: () => (cases ??= buildCases(scenario)) }, scenario);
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
