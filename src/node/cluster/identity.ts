/** The durable identity of a node: the contents of `node.json`. */

import type { Address } from '../../host/base/address';
import type { NodeZone } from '../../hash-table/ring/placement/zones';
import type { SharedSettings } from './shared-settings';
import type { Contact } from '../../host/base/contact';

/** A record of one start of a node, kept to detect a rollback of its data directory. */
export interface Boot {
  readonly boot: number;
  /**
   * A random id for this start. It distinguishes two copies of a data directory that have the same
   * boot number.
   */
  readonly session: number;
  /**
   * A counter that increases periodically while the node runs. Each value is saved to disk before
   * it is sent to any peer.
   */
  readonly checkpoint: number;
}

/**
 * What this node knows about a peer and its latest boot. A record from `node.json` of format 1
 * has no optional fields other than `hasLeft`.
 */
export interface Peer extends Contact {
  readonly number: Address;
  readonly id: string;
  /**
   * The peer's latest known boot number. It is 0 if the peer helped to create the cluster but has
   * not yet been seen active.
   */
  readonly boot: number;
  readonly session?: number | undefined;
  readonly checkpoint?: number | undefined;
  readonly storageId?: number | undefined;
  /** The cluster's restore count (`Identity.restores`) when this record was made. */
  readonly restores?: number | undefined;
  /**
   * Whether the peer has left the cluster, meaning that it stopped while it owned no token ranges.
   * This node does not try to reconnect to such a peer.
   */
  readonly hasLeft?: boolean | undefined;
  /** Whether the peer's latest known boot can take part in atomic operations. */
  readonly supportsAtomic?: boolean | undefined;
  readonly zone?: string | undefined;
  /** See `MemberProfile.isWaiting`. */
  readonly isWaiting?: boolean | undefined;
  /**
   * Whether a join of the peer has begun and not finished. It stays set if the join is canceled, so
   * that the peer cannot add itself again, even with an empty data directory.
   */
  readonly hasBegunJoin?: boolean | undefined;
}

/** A node that has no data and belongs to no cluster yet. */
export interface Candidate {
  readonly id: string;
  /** Identifies the data directory. */
  readonly storageId: number;
  /**
   * Members of the cluster that the node must rejoin. If the list is not empty, the node never
   * creates a new cluster.
   */
  readonly rejoin: readonly Contact[];
}

export interface Identity {
  /** The cluster id, chosen at random when the cluster was created. */
  readonly cluster: string;
  /** The nodes that created the cluster. They own the initial ring. */
  readonly founders: readonly Address[];
  /** The founders' zones in the initial ring; undefined if none had one. */
  readonly founderZones?: readonly NodeZone[] | undefined;
  readonly number: Address;
  readonly id: string;
  /** The zone with which this data directory joined the cluster. */
  readonly zone?: string | undefined;
  readonly storageId: number;
  readonly boot: number;
  /** The most recent boots, oldest first. */
  readonly history: readonly Boot[];
  /**
   * The cluster's restore count. It increases when the cluster is restored from backups or a node
   * is force-removed. Rollback detection ignores peer records with a lower count.
   */
  readonly restores: number;
  /** This node's network address when a peer last accepted it as a member. */
  readonly address?: Contact | undefined;
  /**
   * Whether the node has ever owned tokens, begun to join the ring, or run as a spare (a member
   * without tokens). Once this is true, the node never asks to be added to the ring automatically.
   */
  readonly isMember: boolean;
  /**
   * Whether the node has never served a request or voted on a ring change. Its store may then be
   * empty after a crash without having lost anything.
   */
  readonly isNew?: boolean | undefined;
  readonly peers: readonly Peer[];
  /**
   * The settings that cannot change once data is stored, such as the replication factor. A file of
   * format 1 may lack them.
   */
  readonly settings?: SharedSettings | undefined;
  /**
   * The address of a member of this node's original cluster. Set only if the node lost its data and
   * then created a separate cluster by mistake.
   */
  readonly claimedBy?: Contact | undefined;
  /**
   * Whether the cluster has enabled atomic operations, which it does once every node supports them.
   * From then on it refuses nodes that do not, because they would ignore promises.
   */
  readonly isAtomic?: boolean | undefined;
}

export type StoredIdentity = Candidate | Identity;

/**
 * Returns a copy of a backup's identity with a new cluster id, so that the backup can start as a
 * separate cluster. Backups of several nodes that are forked with the same `name` form one cluster.
 */
export function forked(identity: Identity, name: string): Identity {
  const [original] = identity.cluster.split('/');
  return {
    ...identity,
    cluster: `${original}/${name}`,
    // Increment the restore count to reset rollback detection. The backups were taken at different
    // times, so the nodes would otherwise report each other as rolled back.
    restores: identity.restores + 1,
    address: undefined,
    claimedBy: undefined,
    peers: identity.peers.map((peer) => ({ ...peer, host: '', port: 0 })),
  };
}

export function isForked({ cluster }: Identity): boolean {
  return cluster.includes('/');
}
