/**
 * Replication check: every acknowledged value eventually reaches all live nodes in its preference
 * list.
 */

import type { ReplicaTracker } from '../../trackers/replica-tracker';
import { formatNodeList } from '../format-nodes';
import {
  reportPendingProblems,
  type RawVerdict,
  nothingToCheck,
  type PendingProblem,
  pass,
  type Problem,
} from '../../../history/verdict';

const CHECK = 'replicated';

/**
 * Checks that every live replica stores the last acknowledged value of each of its keys.
 * @param now the tick at which the run ended (exclusive)
 * @param settleTicks time allowed to re-replicate a missing value
 * @param mergeTicks extra time allowed for views to merge if a live node was removed by mistake
 */
export function replicated(
  copies: ReplicaTracker,
  now: number,
  settleTicks: number,
  mergeTicks = 0,
): RawVerdict {
  const problems: PendingProblem[] = [];
  let keys = 0;
  const openTicks = settleTicks + (copies.hasDiverged ? mergeTicks : 0);
  for (const [key, { isWritten, writtenBy, expiresAt, underReplicatedSince }] of copies.keys) {
    if (!isWritten || expiresAt <= now) continue;
    keys++;
    if (underReplicatedSince === undefined) continue;
    // If clocks were skewed, a value with a TTL may have expired early on a replica, so leave the
    // result for this key undecided.
    const isInDoubt = copies.hasClockFaults && expiresAt < Infinity;
    // Restart the time limit whenever a node comes back, because the node needs time to catch up.
    const since = Math.max(underReplicatedSince, copies.lastRecoveryAt);
    const decidedAt = isInDoubt ? Infinity : since + openTicks + 1;
    problems.push({ ...describeMissingCopies(copies, key), event: writtenBy, decidedAt });
  }
  if (keys === 0) return nothingToCheck(CHECK, 'keys to check: no key has an acknowledged value');
  if (problems.length === 0) return pass(CHECK, `every key is fully replicated (${keys} checked)`);
  return reportPendingProblems(CHECK, now, problems);
}

/** Returns a problem such as `n3 lacks "k", which n1, n2 have`. */
function describeMissingCopies(copies: ReplicaTracker, key: string): Problem {
  const lacking = copies.liveReplicasLacking(key);
  const holders = copies.holders(key);
  const who = holders.length === 0 ? 'no live node' : formatNodeList(holders);
  const have = holders.length > 1 ? 'have' : 'has';
  const lack = lacking.length > 1 ? 'lack' : 'lacks';
  const description = `${formatNodeList(lacking)} ${lack} ${JSON.stringify(key)}, which ${who} ${have}`;
  return { code: holders.length === 0 ? 'lost' : 'underReplicated', key, description };
}
