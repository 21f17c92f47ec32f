/**
 * Convergence check: once faults have healed and the cluster is quiet, all replicas of a key store
 * the same version, including tombstones, and no other node stores the key.
 */

import type { Address } from '../../node/address';
import { compareVersions, NO_VERSION } from '../../node/store/record';
import type { Copies, KeyCopies } from './copies';
import type { Forgotten } from './forgotten';
import { named } from './named';
import {
  againstInTime,
  type Judged,
  nothingToJudge,
  type OpenProblem,
  pass,
} from '../../history/verdict';

const CHECK = 'replicasAgree';

/**
 * @param now the first tick that was not run
 * @param settleTicks time allowed for replicas to converge
 * @param mergeTicks extra time allowed if live nodes were removed from views
 */
export function replicasAgree(
  copies: Copies,
  forgotten: Forgotten,
  now: number,
  settleTicks: number,
  mergeTicks = 0,
): Judged {
  const problems: OpenProblem[] = [];
  const openTicks = settleTicks + (copies.wasApart ? mergeTicks : 0);
  const lastMove = Math.max(copies.lastReturn, copies.lastFailure);
  for (const [key, kept] of copies.keys) {
    const decidedAt = Math.max(kept.changedAt, lastMove) + openTicks + 1;
    for (const [i, inWords] of problemsOf(copies, forgotten, key, kept).entries()) {
      problems.push({ inWords, event: i === 0 ? kept.writtenBy : 0, decidedAt });
    }
  }
  if (copies.keys.size === 0) return nothingToJudge(CHECK, 'keys to check: no key was written');
  if (problems.length === 0)
    return pass(CHECK, `the replicas of every key agree (${copies.keys.size} checked)`);
  return againstInTime(CHECK, now, problems);
}

/** The keys whose replicas disagree, in order of first appearance. */
export function differingKeys(copies: Copies, forgotten: Forgotten): string[] {
  return [...copies.keys]
    .filter(([key, kept]) => problemsOf(copies, forgotten, key, kept).length > 0)
    .map(([key]) => key);
}

function problemsOf(
  copies: Copies,
  forgotten: Forgotten,
  key: string,
  { held }: KeyCopies,
): string[] {
  const right = copies.rightNodes(key);
  const name = JSON.stringify(key);
  const strays = copies.keepers(key).filter((node) => !right.includes(node));
  const [first, ...others] = right.filter((node) => held.has(node));
  const versionOf = (node: Address | undefined) => held.get(node!) ?? NO_VERSION;
  const different = others.filter((node) => {
    return compareVersions(versionOf(node), versionOf(first)) !== 0;
  });
  const missing = first === undefined ? [] : right.filter((node) => !held.has(node));
  // A replica without the key may simply have purged the tombstone before the others.
  const isForgotten = compareVersions(versionOf(first), forgotten.of(key)) === 0;
  return [
    ...(strays.length > 0 ? [`${named(strays)} stored ${name} despite not owning it`] : []),
    ...(missing.length > 0 && !isForgotten ? [`${named(missing)} had no copy of ${name}`] : []),
    ...(different.length > 0
      ? [`${named(different)} had a different version of ${name} than ${named([first!])}`]
      : []),
  ];
}
