import type { Address } from '../../host/base/address';

export const REPLICA_RANKS = ['primary', 'secondary', 'tertiary'] as const;
/** A replica's rank, counted clockwise from the key's position on the ring. */
export type ReplicaRank = (typeof REPLICA_RANKS)[number];

/**
 * Selects the nodes that a fault affects. An explicit `nodes` list may include nodes that are down;
 * all other selectors choose among live nodes.
 */
export type Target =
  /** Specific nodes. */
  | { readonly nodes: readonly Address[] }
  /** One random node. */
  | { readonly draw: 'one' }
  /**
   * Half of the nodes (rounded down), with consecutive addresses starting at a random node in the
   * lower half.
   */
  | { readonly draw: 'half' }
  /** The given number of nodes, chosen at random. */
  | { readonly random: number }
  /** The server that has recently sent the most messages, of all servers or of those listed. */
  | { readonly busiest: true | readonly Address[] }
  /** The replica with the given rank, such as the primary, of the key named by `of`. */
  | { readonly replica: ReplicaRank; readonly of: string }
  /** The given number of randomly chosen replicas of the key named by `of`. */
  | { readonly replicas: number; readonly of: string }
  /** The lowest-numbered node that is not a replica of the given key. */
  | { readonly noReplicaOf: string }
  /** The coordinator of the latest operation on the key. */
  | { readonly coordinatorOf: string }
  /** The node on which this kind of event last occurred, such as a custom store's `elected`. */
  | { readonly nodeOf: string }
  /** The introducers (seed nodes), through which other nodes join. */
  | { readonly introducers: true }
  /** The nodes whose ring positions lie in `[from, to]`, clockwise and inclusive. */
  | { readonly slots: readonly [number, number] };
