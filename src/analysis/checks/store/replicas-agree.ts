/**
 * Convergence check: once faults have healed and the cluster is quiet, all replicas of a key store
 * the same version, including tombstones, and no other node stores the key.
 */

import type { Address } from '../../../host/base/address';
import { compareVersions, isSameVersion, NO_VERSION } from '../../../hash-table/data/record';
import type { ReplicaTracker, KeyReplication } from '../../trackers/replica-tracker';
import type { PurgeTracker } from '../../trackers/purge-tracker';
import { formatNodeList } from '../format-nodes';
import {
  reportPendingProblems,
  type RawVerdict,
  nothingToCheck,
  type PendingProblem,
  pass,
  type Problem,
} from '../../../history/verdict';

const CHECK = 'replicasAgree';

/**
 * Checks that the live replicas of each key store the same version.
 * @param now the tick at which the run ended (exclusive)
 * @param settleTicks time allowed for replicas to converge
 * @param mergeTicks extra time allowed for views to merge if a live node was removed by mistake
 */
export function replicasAgree(
  copies: ReplicaTracker,
  purges: PurgeTracker,
  now: number,
  settleTicks: number,
  mergeTicks = 0,
): RawVerdict {
  const problems: PendingProblem[] = [];
  const openTicks = settleTicks + (copies.hasDiverged ? mergeTicks : 0);
  const lastMove = Math.max(copies.lastRecoveryAt, copies.lastFailureAt);
  for (const [key, state] of copies.keys) {
    const decidedAt = Math.max(state.changedAt, lastMove) + openTicks + 1;
    for (const [i, problem] of findDisagreements(copies, purges, key, state).entries()) {
      problems.push({ ...problem, event: i === 0 ? state.writtenBy : 0, decidedAt });
    }
  }
  if (copies.keys.size === 0) return nothingToCheck(CHECK, 'keys to check: no key was written');
  if (problems.length === 0)
    return pass(CHECK, `the replicas of every key agree (${copies.keys.size} checked)`);
  return reportPendingProblems(CHECK, now, problems);
}

/** The keys whose replicas disagree, in order of first appearance. */
export function differingKeys(copies: ReplicaTracker, purges: PurgeTracker): string[] {
  return [...copies.keys]
    .filter(([key, state]) => findDisagreements(copies, purges, key, state).length > 0)
    .map(([key]) => key);
}

function findDisagreements(
  copies: ReplicaTracker,
  purges: PurgeTracker,
  key: string,
  { held }: KeyReplication,
): Problem[] {
  const replicas = copies.liveReplicas(key);
  const name = JSON.stringify(key);
  const strays = copies.nodesStoring(key).filter((node) => !replicas.includes(node));
  const [first, ...others] = replicas.filter((node) => held.has(node));
  const versionOf = (node: Address | undefined) => held.get(node!) ?? NO_VERSION;
  const different = others.filter((node) => {
    return !isSameVersion(versionOf(node), versionOf(first));
  });
  const missing = first === undefined ? [] : replicas.filter((node) => !held.has(node));
  // Do not report replicas that lack the key if the others hold only a tombstone that is being
  // purged. Replicas purge at different times.
  const isPurged = compareVersions(versionOf(first), purges.newestPurged(key)) === 0;
  const problem = (code: string, nodes: readonly Address[], what: string) =>
    nodes.length === 0 ? [] : [{ code, key, description: `${formatNodeList(nodes)} ${what}` }];
  const than = first === undefined ? '' : formatNodeList([first]);
  return [
    ...problem('strayCopy', strays, `stored ${name} despite not owning it`),
    ...problem('missingCopy', isPurged ? [] : missing, `had no copy of ${name}`),
    ...problem('differentVersion', different, `had a different version of ${name} than ${than}`),
  ];
}
