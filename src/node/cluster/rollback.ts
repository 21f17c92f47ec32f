/**
 * Detects that a node's data directory was replaced with an older copy, and decides how the node
 * recovers.
 */

import type { MemberProfile } from './greeting';
import type { Peer } from './identity';

/**
 * Whether a data directory has been rolled back: a peer has seen a boot or checkpoint that the
 * directory does not contain.
 * @param restores the cluster's restore count; records from before the last restore are ignored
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

/** The condition of a peer's data. `damaged` means rolled back, empty or being rebuilt. */
export type PeerCondition = 'intact' | 'damaged' | 'unknown';

/**
 * Decides how a node with a rolled-back data directory recovers. Normally it discards its data and
 * rebuilds from peers, because old data could resurrect deleted keys. If too many nodes are damaged
 * for a complete rebuild, it keeps its data instead. That happens when a whole cluster is restored
 * from backups taken at different times.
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
