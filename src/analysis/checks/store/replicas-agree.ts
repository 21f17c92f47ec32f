/**
 * Convergence check: once faults have healed and the cluster is quiet, all replicas of a key store
 * the same version, including tombstones, and no other node stores the key.
 */

import type { Address } from '../../../host/base/address';
import { isSameVersion, NO_VERSION } from '../../../hash-table/data/record';
import type { Version } from '../../../host/stored-record';
import type { ReplicaTracker } from '../../state/replica-tracker';
import { formatNodeList } from '../format-nodes';
import {
  reportPendingProblems,
  type RawVerdict,
  type PendingProblem,
  pass,
  type Problem,
} from '../../../history/verdict';
import { Tally } from '../violations';
import { allowedTicks, type FindLag, type Timing, withMissed } from './replica-deadline';

const CHECK = 'replicasAgree';

/**
 * Checks that the live replicas of each key store the same version.
 * @param now the tick at which the run ended (exclusive)
 */
export function replicasAgree(copies: ReplicaTracker, now: number, timing: Timing): RawVerdict {
  const open: PendingProblem[] = [];
  const tally = new Tally();
  const lastMove = timing.lastFault ?? Math.max(copies.lastRecoveryAt, copies.lastFailureAt);
  for (const [key, { changedAt, writtenBy, isWritten, acknowledged }] of copies.keys) {
    const isDeleted =
      !isWritten && acknowledged !== NO_VERSION && copies.liveReplicas(key).length > 0;
    if (isDeleted || copies.nodesStoring(key).length > 0) tally.examined++;
    else tally.excuse('that no live node stores');
    if (isPartlyPurged(copies, key)) tally.excuse('with a partly purged tombstone');
    const decidedAt = Math.max(changedAt, lastMove) + allowedTicks(copies, timing) + 1;
    for (const [i, problem] of findDisagreements(copies, key).entries())
      open.push({ ...problem, event: i === 0 ? writtenBy : 0, decidedAt });
  }
  const problems = withMissed(open, timing);
  const found =
    problems.length === 0
      ? pass(CHECK, `the replicas of every key agree (${tally.examined} checked)`)
      : reportPendingProblems(CHECK, Math.min(now, copies.unknownSince), problems);
  return tally.conclude(
    found,
    `keys to check${copies.keys.size === 0 ? ': no key was written' : ''}`,
  );
}

/** Finds a disagreement about a copy that existed in the earlier state already. */
export const findOldDisagreement: FindLag = (copies, key, due) => {
  const { held, purged } = copies.keys.get(key)!;
  const versions = copies.liveReplicas(key).map((node) => held.get(node) ?? NO_VERSION);
  const isOld = (node: Address) =>
    due.held.has(node) || [...due.held.values()].some((old) => isSameVersion(old, held.get(node)!));
  const isStray = (node: Address) => isOld(node) && !copies.replicasOf(key).includes(node);
  return findDisagreements(copies, key).find(({ code }) =>
    code === 'strayCopy'
      ? copies.nodesStoring(key).some(isStray)
      : [...due.held.values()].some((old) => isSplitBy(copies, old, versions, purged)),
  );
};

/** Whether some replicas have a version and others lack it, other than by having purged it. */
function isSplitBy(
  copies: ReplicaTracker,
  old: Version,
  versions: readonly Version[],
  purged: Version,
): boolean {
  const covers = copies.covers.bind(copies);
  const isOutdated = versions.some((each) => each !== NO_VERSION && !covers(each, purged));
  const lacks = (each: Version) => !covers(each === NO_VERSION && !isOutdated ? purged : each, old);
  return versions.some((each) => covers(each, old)) && versions.some(lacks);
}

/** The keys whose replicas disagree, in order of first appearance. */
export function differingKeys(copies: ReplicaTracker): string[] {
  return [...copies.keys.keys()].filter((key) => findDisagreements(copies, key).length > 0);
}

/** Whether some replicas have purged a tombstone that others still store. */
function isPartlyPurged(copies: ReplicaTracker, key: string): boolean {
  const { held, purged } = copies.keys.get(key)!;
  const versions = copies.liveReplicas(key).map((node) => held.get(node));
  const first = versions.find((each) => each !== undefined);
  return first !== undefined && isSameVersion(first, purged) && versions.includes(undefined);
}

function findDisagreements(copies: ReplicaTracker, key: string): Problem[] {
  const { held } = copies.keys.get(key)!;
  const replicas = copies.liveReplicas(key);
  const name = JSON.stringify(key);
  const strays = copies.nodesStoring(key).filter((node) => !replicas.includes(node));
  const [first, ...others] = replicas.filter((node) => held.has(node));
  const versionOf = (node: Address | undefined) => held.get(node!) ?? NO_VERSION;
  const different = others.filter((node) => {
    return !isSameVersion(versionOf(node), versionOf(first));
  });
  const missing = first === undefined ? [] : replicas.filter((node) => !held.has(node));
  const isPurged = missing.length > 0 && isPartlyPurged(copies, key);
  const problem = (code: string, nodes: readonly Address[], what: string) =>
    nodes.length === 0 ? [] : [{ code, key, description: `${formatNodeList(nodes)} ${what}` }];
  const than = first === undefined ? '' : formatNodeList([first]);
  return [
    ...problem('strayCopy', strays, `stored ${name} despite not owning it`),
    ...problem('missingCopy', isPurged ? [] : missing, `had no copy of ${name}`),
    ...problem('differentVersion', different, `had a different version of ${name} than ${than}`),
  ];
}
