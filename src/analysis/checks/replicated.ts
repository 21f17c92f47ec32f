/**
 * Replication check: every acknowledged value eventually reaches all live nodes in its preference
 * list.
 */

import type { Copies } from './copies';
import { named } from './named';
import {
  againstInTime,
  type Judged,
  nothingToJudge,
  type OpenProblem,
  pass,
} from '../../history/verdict';

const CHECK = 'replicated';

/**
 * @param now the first tick that was not run
 * @param settleTicks time allowed to restore a missing copy
 * @param mergeTicks extra time allowed if live nodes were removed from views
 */
export function replicated(
  copies: Copies,
  now: number,
  settleTicks: number,
  mergeTicks = 0,
): Judged {
  const problems: OpenProblem[] = [];
  let keys = 0;
  const openTicks = settleTicks + (copies.wasApart ? mergeTicks : 0);
  for (const [key, { isWritten, writtenBy, expiresAt, shortSince }] of copies.keys) {
    if (!isWritten || expiresAt <= now) continue;
    keys++;
    if (shortSince === undefined) continue;
    // With a skewed clock, the value may have legitimately expired on that replica.
    const isInDoubt = copies.areClocksOff && expiresAt < Infinity;
    // A node that has only just returned needs time to send or receive copies.
    const since = Math.max(shortSince, copies.lastReturn);
    const decidedAt = isInDoubt ? Infinity : since + openTicks + 1;
    problems.push({ inWords: lacks(copies, key), event: writtenBy, decidedAt });
  }
  if (keys === 0) return nothingToJudge(CHECK, 'keys to check: no key has an acknowledged value');
  if (problems.length === 0) return pass(CHECK, `every key is fully replicated (${keys} checked)`);
  return againstInTime(CHECK, now, problems);
}

/** Returns text such as `n3 lacks "k", which n1, n2 have`. */
function lacks(copies: Copies, key: string): string {
  const lacking = copies.lacking(key);
  const holders = copies.holders(key);
  const who = holders.length === 0 ? 'no live node' : named(holders);
  const have = holders.length > 1 ? 'have' : 'has';
  const lack = lacking.length > 1 ? 'lack' : 'lacks';
  return `${named(lacking)} ${lack} ${JSON.stringify(key)}, which ${who} ${have}`;
}
