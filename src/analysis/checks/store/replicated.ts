/**
 * Replication check: every acknowledged value eventually reaches all live nodes in its preference
 * list, or a given number of live nodes.
 */

import { covers } from '../../../hash-table/data/record';
import type { KeyReplication, ReplicaTracker } from '../../state/replica-tracker';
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

const CHECK = 'replicated';

/** @param now the tick at which the run ended (exclusive) */
export function replicated(copies: ReplicaTracker, now: number, timing: Timing): RawVerdict {
  const open: PendingProblem[] = [];
  const tally = new Tally();
  for (const [key, state] of copies.keys) {
    const { isWritten, writtenBy, expiresAt, underReplicatedSince, changedAt } = state;
    if (!isWritten || expiresAt <= now) continue;
    tally.examined++;
    if (underReplicatedSince === undefined) continue;
    // If clocks were skewed, a value with a TTL may have expired early on a replica, so leave the
    // result for this key undecided.
    const isInDoubt = copies.hasClockFaults && expiresAt < Infinity;
    // The default limit restarts whenever a node comes back, because it needs time to catch up.
    const since =
      timing.lastFault === undefined
        ? Math.max(underReplicatedSince, copies.lastRecoveryAt)
        : Math.max(changedAt, timing.lastFault);
    const decidedAt = isInDoubt ? Infinity : since + allowedTicks(copies, timing) + 1;
    open.push({ ...describeMissingCopies(copies, key, state), event: writtenBy, decidedAt });
  }
  const problems = withMissed(open, timing);
  const found =
    problems.length === 0
      ? pass(CHECK, `every key is fully replicated (${tally.examined} checked)`)
      : reportPendingProblems(CHECK, Math.min(now, copies.unknownSince), problems);
  return tally.conclude(found, 'keys to check: no key has an acknowledged value');
}

export const findMissingCopies: FindLag = (copies, key, due) => {
  const { underReplicatedSince, held, purged, expiresAt } = copies.keys.get(key)!;
  const state = { ...due, held };
  const isNeeded = due.isWritten && !covers(purged, due.acknowledged);
  if (underReplicatedSince === undefined || !isNeeded || !copies.isUnderReplicated(state))
    return undefined;
  return {
    ...describeMissingCopies(copies, key, state),
    until: Math.min(due.expiresAt, expiresAt),
  };
};

/** Returns a problem such as `n3 lacks "k", which n1, n2 have`. */
function describeMissingCopies(
  copies: ReplicaTracker,
  key: string,
  state: KeyReplication,
): Problem {
  const lacking = copies.liveReplicasLacking(key, state);
  const holders = copies.holders(key, state);
  const who = holders.length === 0 ? 'no live node' : formatNodeList(holders);
  const have = holders.length > 1 ? 'have' : 'has';
  const lack = lacking.length > 1 ? 'lack' : 'lacks';
  const name = JSON.stringify(key);
  const shortage =
    copies.required === undefined
      ? `no replica is up for ${name}`
      : `${copies.required} of the live nodes must store ${name}`;
  const what = lacking.length === 0 ? shortage : `${formatNodeList(lacking)} ${lack} ${name}`;
  const description = `${what}, which ${who} ${have}`;
  return { code: holders.length === 0 ? 'lost' : 'underReplicated', key, description };
}
