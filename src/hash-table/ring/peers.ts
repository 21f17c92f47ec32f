/** What a node has learned about the other nodes from its connections and handshakes. */

import type { Address } from '../../host/base/address';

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
}

/** The peers of a node that makes no handshakes: all are available. */
export const IDEAL_PEERS: Peers = {
  isConnected: () => true,
  roundTripTicksTo: () => 0,
  isStopping: () => false,
  isCongested: () => false,
  isAtomicEnabled: () => true,
};
