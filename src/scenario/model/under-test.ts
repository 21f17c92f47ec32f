/**
 * What a scenario tests, besides the built-in protocols and store. The user's code is of two kinds, and
 * a scenario can have both:
 *
 * - A plug-in is a custom protocol or store. It runs on the nodes, with built-in code or alone.
 * - An app runs on a machine of its own. It is a program if it is a server or a client of the user's
 *   own system. Any other app only uses the built-in store.
 */

import { isProgram } from '../sections/apps';
import { ownerOf, pluginsIn, type Selection } from './cluster-plugins';
import type { Scenario } from './scenario';

/** Whether the scenario has a plug-in or an app. */
export function hasUserCode({ apps, cluster }: Scenario): boolean {
  return apps !== undefined || hasPlugins(cluster);
}

export function hasPlugins(cluster: Selection): boolean {
  return pluginsIn(cluster).length > 0;
}

/** Whether the check `invariants` applies to the built-in node, instead of to a plug-in. */
export function hasBuiltInInvariants(cluster: Scenario['cluster']): boolean {
  return cluster.preset !== undefined && cluster.recorded === undefined && !hasPlugins(cluster);
}

/** Whether a search tests the built-in production node, and not a plug-in or an app. */
export function testsBuiltInNode({ apps, cluster }: Scenario): boolean {
  return apps === undefined && hasBuiltInInvariants(cluster);
}

export function isAudited({ cluster, expect, expectFailure }: Scenario): boolean {
  const isListed = [...expect, ...expectFailure].some(({ check }) => check === 'invariants');
  return isListed && hasBuiltInInvariants(cluster);
}

export function hasAsyncPlugin(cluster: Selection): boolean {
  return pluginsIn(cluster).some(({ isAsync }) => isAsync);
}

/** Whether a plug-in is the only code on the nodes, which then have no built-in failure detector. */
export function runsOnlyPlugin(cluster: Selection): boolean {
  return ownerOf(cluster) !== undefined;
}

/** Whether the scenario has servers (named apps) or a client. */
export function hasPrograms({ apps = [] }: Pick<Scenario, 'apps'>): boolean {
  return apps.some(isProgram);
}

/** Whether the scenario has an app with `client: true`, with which its runs end. */
export function hasClient({ apps = [] }: Pick<Scenario, 'apps'>): boolean {
  return apps.some(({ client }) => client === true);
}

/** Whether the scenario has programs, or a plug-in that may use sockets or files. */
export function makesSystemCalls(scenario: Scenario): boolean {
  return hasPrograms(scenario) || pluginsIn(scenario.cluster).some((each) => each.makesSystemCalls);
}
