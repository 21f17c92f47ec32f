/**
 * Identifies the mapping from seeds to generated scenarios. Increase it whenever that mapping
 * changes, so that saved searches never mix the seeds of two generators.
 */

import { pluginsIn } from '../../scenario/model/cluster-plugins';
import { hasPrograms, makesSystemCalls, testsBuiltInNode } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import { faultToleranceOf } from '../fault-tolerance';
import { stopsProtocolNodes } from '../lasting-faults';

export const GENERATOR_VERSION = 10;
/**
 * Libraries change the explorer's budget, and system calls add faults. Programs and the built-in
 * production node have faults of their own.
 */
const VERSIONS = {
  libraries: 11,
  programs: 16,
  upgrades: 17,
  systemCalls: 18,
  builtInNode: 25,
  programsBeyond: 21,
  stoppedProtocol: 22,
  unusualQuorums: 24,
};

export const GENERATOR_VERSIONS = [GENERATOR_VERSION, ...Object.values(VERSIONS)];

export function generatorVersionOf(scenario: Scenario, isBeyond = false): number {
  if (isBeyond && hasPrograms(scenario)) return VERSIONS.programsBeyond;
  if (scenario.apps?.some((app) => app.upgrade !== undefined)) return VERSIONS.upgrades;
  if (hasPrograms(scenario)) return VERSIONS.programs;
  if (stopsProtocolNodes(scenario)) return VERSIONS.stoppedProtocol;
  if (makesSystemCalls(scenario)) return VERSIONS.systemCalls;
  if (testsBuiltInNode(scenario)) return VERSIONS.builtInNode;
  const { store } = scenario.cluster;
  const bootsAlone = store?.clockGuard === true && store.writeQuorum === 1;
  if (bootsAlone || faultToleranceOf(scenario).lostVotes !== undefined)
    return VERSIONS.unusualQuorums;
  return pluginsIn(scenario.cluster).some(({ libraryBytes }) => libraryBytes > 0)
    ? VERSIONS.libraries
    : GENERATOR_VERSION;
}
