import type { Address } from '../../node/address';

export const REPLICA_RANKS = ['primary', 'secondary', 'tertiary'] as const;
/** A replica's rank, counted clockwise from the key's position on the ring. */
export type ReplicaRank = (typeof REPLICA_RANKS)[number];

/**
 * Selects the nodes that a fault affects. Except for `nodes`, selectors consider only live nodes.
 */
export type Target =
  /** Specific nodes. */
  | { readonly nodes: readonly Address[] }
  /** One random node. */
  | { readonly draw: 'one' }
  /** Half of all nodes (rounded down), consecutive from a random node in the lower half. */
  | { readonly draw: 'half' }
  /** This many random nodes. */
  | { readonly random: number }
  /** A replica of the key `of`, by rank. */
  | { readonly replica: ReplicaRank; readonly of: string }
  /** This many random replicas of the key `of`. */
  | { readonly replicas: number; readonly of: string }
  /** The lowest node that is not a replica of the key. */
  | { readonly noReplicaOf: string }
  /** The coordinator of the latest operation on the key. */
  | { readonly coordinatorOf: string }
  /** The introducers. */
  | { readonly introducers: true }
  /** The nodes in the ring slots `[from, to]`, clockwise and inclusive. */
  | { readonly slots: readonly [number, number] };
