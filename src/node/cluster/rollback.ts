/** Detects a data directory that is older than its peers remember, and decides how to recover. */

import type { MemberProfile } from './greeting';
import type { Peer } from './identity';

/**
 * Whether a peer's record shows a boot or checkpoint that a directory does not contain.
 * @param restores the cluster's restore count; records from before the last restore prove nothing
 */
export function isRolledBack(
  directory: Pick<MemberProfile, 'boot' | 'history'>,
  record: Peer,
  restores: number,
): boolean {
  if ((record.restores ?? 0) < restores) return false;
  if (record.boot > directory.boot) return true;
  const own = directory.history.find(({ boot }) => boot === record.boot);
  if (own === undefined || record.session === undefined) return false;
  return own.session !== record.session || own.checkpoint < (record.checkpoint ?? 0);
}

/** `damaged` means rolled back, empty or rebuilding. */
export type PeerCondition = 'intact' | 'damaged' | 'unknown';

/**
 * How a rolled-back node recovers. It normally discards its data, which may contain keys whose tombstones were purged.
 * But backups are taken one node at a time, so after a full restore nearly all nodes look rolled back to the one that
 * was copied last. If too many nodes are damaged for a rebuild to be complete, they keep their data.
 */
export function recoveryFor(
  peers: readonly PeerCondition[],
  { replicas, writeQuorum }: { readonly replicas: number; readonly writeQuorum: number },
): 'rebuild' | 'restore' | 'wait' {
  const count = (condition: PeerCondition) => peers.filter((each) => each === condition).length;
  const nodes = peers.length + 1;
  const tolerated = Math.max(1, Math.min(writeQuorum, Math.ceil(nodes / 2)) - 1);
  if (replicas === 1 || count('damaged') + 1 > tolerated) return 'restore';
  const needed = Math.min(peers.length, Math.floor(nodes / 2) + 1);
  return count('intact') >= needed ? 'rebuild' : 'wait';
}
