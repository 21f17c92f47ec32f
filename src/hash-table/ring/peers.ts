/** What a node has learned about the other nodes from its connections and handshakes. */

import type { Address } from '../../host/base/address';

/** `PeerTable` defines what each question about a release returns for an unconnected peer. */
export interface Peers {
  /** Whether there is a connection to a peer, whose loss reveals a crash early. */
  isConnected(peer: Address): boolean;
  /** The latest round trip of a keep-alive to a peer; 0 if there was none. */
  roundTripTicksTo(peer: Address): number;
  /** Whether a node, which may be this one, has announced that it is shutting down. */
  isStopping(node: Address): boolean;
  /** Whether nodes are short of CPU time, so that an overdue message is probably only queued. */
  isCongested(): boolean;
  /** Whether all nodes are known to support atomic operations. */
  isAtomicEnabled(): boolean;
  /** Whether a peer is known to run release 0.2, which has no clock probes or ring tags in scans. */
  isLegacy(peer: Address): boolean;
  /** Whether a node, which may be this one, is known to decode the fields that release 0.3 lacks. */
  isNewerThan03(node: Address): boolean;
  /** Whether some peer is known to run release 0.3 or an earlier one. */
  hasOldPeer(): boolean;
  /**
   * Whether a peer is known to run a release without a capability. Without `purgeGuard` (0.5), it
   * accepts any copy of a purged key and cannot decode a `generation`. Without `purgeScope` (0.6),
   * it cannot decode a `PurgeScope` or a `PurgeRequest`. Without `busyKey` (0.13), it cannot decode
   * the key of a `keyBusy`.
   */
  lacks(peer: Address, capability: 'purgeGuard' | 'purgeScope' | 'busyKey'): boolean;
}

/** The peers of a node that makes no handshakes: all are available and run this release. */
export const IDEAL_PEERS: Peers = {
  isConnected: () => true,
  roundTripTicksTo: () => 0,
  isStopping: () => false,
  isCongested: () => false,
  isAtomicEnabled: () => true,
  isLegacy: () => false,
  isNewerThan03: () => true,
  hasOldPeer: () => false,
  lacks: () => false,
};
