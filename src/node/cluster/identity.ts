/** The durable identity of a node: the contents of `node.json`. */

import type { Address } from '../address';
import type { SharedSettings } from './shared-settings';

export interface Contact {
  readonly host: string;
  /** The TCP port, or 0 if the address is unknown. */
  readonly port: number;
}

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
 * What this node knows about a peer and its latest boot. Version 0.2 reports none of the optional
 * fields except `hasLeft`.
 */
export interface Peer extends Contact {
  readonly number: Address;
  readonly id: string;
  /** The peer's latest known boot number; 0 for a founding node that has not been seen running. */
  readonly boot: number;
  readonly session?: number | undefined;
  readonly checkpoint?: number | undefined;
  readonly storageId?: number | undefined;
  /** The cluster's restore count (`Identity.restores`) when this record was made. */
  readonly restores?: number | undefined;
  /**
   * Whether the peer has left the cluster: it stopped while it owned no token ranges. It is then no
   * longer dialed.
   */
  readonly hasLeft?: boolean | undefined;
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
  readonly number: Address;
  readonly id: string;
  readonly storageId: number;
  readonly boot: number;
  /** The most recent boots, oldest first. */
  readonly history: readonly Boot[];
  /** Increases whenever the whole cluster is restored from backups or a ring change is forced. */
  readonly restores: number;
  /** This node's network address when a peer last accepted it as a member. */
  readonly address?: Contact | undefined;
  /**
   * Whether the node has ever been a ring owner or a spare. If so, it no longer adds itself to the
   * ring automatically.
   */
  readonly isMember: boolean;
  readonly peers: readonly Peer[];
  /** Settings that the stored data depends on. Early versions did not record them. */
  readonly settings?: SharedSettings | undefined;
  /** Set if this node created a cluster by mistake: the address of a member of the cluster it belongs to. */
  readonly claimedBy?: Contact | undefined;
}

export type StoredIdentity = Candidate | Identity;

export function addressOf({ host, port }: Contact): string {
  return `${host}:${port}`;
}

export function contactOf({ host, port }: Contact): Contact {
  return { host, port };
}

export function isSameAddress(a: Contact, b: Contact): boolean {
  return a.port === b.port && a.host === b.host;
}

/**
 * Returns the identity with which a backup starts as a separate cluster. Backups of one cluster
 * that are forked under the same name form one new cluster.
 */
export function forked(identity: Identity, name: string): Identity {
  const [original] = identity.cluster.split('/');
  return {
    ...identity,
    cluster: `${original}/${name}`,
    // Count the fork as a restore. The backups were taken at different times, so the nodes would
    // otherwise report each other as rolled back.
    restores: identity.restores + 1,
    address: undefined,
    claimedBy: undefined,
    peers: identity.peers.map((peer) => ({ ...peer, host: '', port: 0 })),
  };
}

export function isForked({ cluster }: Identity): boolean {
  return cluster.includes('/');
}
