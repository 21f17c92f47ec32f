/** The durable identity of a node: the contents of `node.json`. */

import type { Address } from '../address';
import type { SharedSettings } from './shared-settings';

export interface Contact {
  readonly host: string;
  /** 0 if the address is unknown. */
  readonly port: number;
}

/** One boot of a data directory. */
export interface Boot {
  readonly boot: number;
  /** Random for each start, so that two copies of a directory differ even if their boot numbers are equal. */
  readonly session: number;
  /** Advances periodically. Invariant: a checkpoint is durable before any peer hears of it. */
  readonly checkpoint: number;
}

/** The latest known boot of another node. Version 0.2 reports none of the optional fields except `hasLeft`. */
export interface Peer extends Contact {
  readonly number: Address;
  readonly id: string;
  /** 0 for a founding node that has not been seen running yet. */
  readonly boot: number;
  readonly session?: number | undefined;
  readonly checkpoint?: number | undefined;
  readonly storageId?: number | undefined;
  /** `Identity.restores` at the time of this record. */
  readonly restores?: number | undefined;
  /** The peer stopped while it owned nothing, so it is no longer dialed. */
  readonly hasLeft?: boolean | undefined;
}

/** A node that has no data and belongs to no cluster yet. */
export interface Candidate {
  readonly id: string;
  /** Identifies the data directory. */
  readonly storageId: number;
  /** Members of the cluster that the node must rejoin. A node that has any never creates a cluster. */
  readonly rejoin: readonly Contact[];
}

export interface Identity {
  /** Random id, chosen when the cluster was created. */
  readonly cluster: string;
  /** Owners of the ring in its first epoch. */
  readonly founders: readonly Address[];
  readonly number: Address;
  readonly id: string;
  readonly storageId: number;
  readonly boot: number;
  /** The most recent boots, oldest first. */
  readonly history: readonly Boot[];
  /** Increases whenever the whole cluster is restored from backups or a ring change is forced. */
  readonly restores: number;
  /** The address at which a peer last admitted this node. */
  readonly address?: Contact | undefined;
  /** True once the node has been an owner or a spare. From then on only an operator adds it to the ring. */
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

/** The identity of a backup in a separate cluster. Backups of one cluster forked under the same name belong together. */
export function forked(identity: Identity, name: string): Identity {
  const [original] = identity.cluster.split('/');
  return {
    ...identity,
    cluster: `${original}/${name}`,
    // The backups were taken at different times, so they must not consider each other rolled back.
    restores: identity.restores + 1,
    address: undefined,
    claimedBy: undefined,
    peers: identity.peers.map((peer) => ({ ...peer, host: '', port: 0 })),
  };
}

export function isForked({ cluster }: Identity): boolean {
  return cluster.includes('/');
}
