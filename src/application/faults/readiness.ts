/** Decides when a host of a rolling restart may stop, and when it is ready again. */

import { type Address, isClient, nodeName } from '../../host/base/address';
import { customProtocolOf } from '../../membership/protocols';
import { findClockProblem, findStopProblem, type StopProblem } from '../../node/cluster/health';
import type { NodeStatus } from '../../node/node';
import type { Scenario } from '../../scenario/model/scenario';
import { runsOnlyPlugin } from '../../scenario/model/under-test';
import type { RunParts } from '../application';

/** Returns why a running host is not ready, or undefined if it is. */
export function readinessProblem(
  { cluster }: Scenario,
  { kernel, deployment, apps }: Pick<RunParts, 'kernel' | 'deployment' | 'apps'>,
  host: Address,
): string | undefined {
  if (isClient(host)) return apps!.listensAgain(host) ? undefined : 'not listening as before';
  if (deployment !== undefined) return deployment.server(host).reactor!.healthProblem();
  if (runsOnlyPlugin(cluster)) return undefined;
  const { members, store, clock } = kernel.status(host) as NodeStatus;
  if (store?.isRecovered === false) return 'replaying the WAL';
  // A plug-in may keep partial views.
  if (customProtocolOf(cluster.membership) === undefined) {
    const running = kernel.upNodes();
    const view = new Set(members);
    const known = running.filter((node) => view.has(nodeName(node))).length;
    if (2 * known <= running.length) return `it knows ${known} of ${running.length} running nodes`;
  }
  if (store?.isRebuilding === true) return 'rebuilding lost data from other replicas';
  return clock && findClockProblem(clock);
}

/** Returns what `/may-stop` says against the stop of a running node. */
export function stopProblem(
  deployment: RunParts['deployment'],
  node: Address,
): StopProblem | undefined {
  return findStopProblem(deployment!.server(node).reactor!.main.node.queries);
}

export function builtInIntroducersOf({ cluster }: Scenario): readonly Address[] | undefined {
  const isCustom = runsOnlyPlugin(cluster) || customProtocolOf(cluster.membership) !== undefined;
  return isCustom ? undefined : cluster.membership.introducers;
}
