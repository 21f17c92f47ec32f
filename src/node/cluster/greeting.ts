/**
 * The handshake messages. Nodes exchange a `Greeting` and a `GreetingReply` to discover each other,
 * to run startup checks and as a keep-alive.
 */

import type { Address } from '../../host/base/address';
import type { NodeZone } from '../../hash-table/ring/placement/zones';
import type { Boot, Peer } from './identity';
import type { Contact } from '../../host/base/contact';
import type { SharedSettings } from './shared-settings';

/** Ticks between attempts to connect to a disconnected peer. On a real node, a tick is 1 ms. */
export const ROUND_TICKS = 250;
/** How long a starting node waits for unresponsive peers before it continues without them. */
export const STARTUP_WAIT_TICKS = 3 * ROUND_TICKS;
/** A node that has not responded for this long counts as disconnected. */
export const SILENCE_TICKS = 3_000;

/** The revision of the messages between nodes. Each revision only adds messages and optional fields. */
export const PROTOCOL = 4;
/** The lowest revision that a peer may have, which is that of release 0.13. */
export const PROTOCOL_MIN = 4;

/** A node's identity, address, settings and state, which it sends in every handshake message. */
export interface Profile extends Contact {
  readonly id: string;
  readonly session: number;
  /** Identifies the node's data directory. */
  readonly storageId: number;
  readonly settings: SharedSettings;
  /** Whether the node can take part in atomic operations. */
  readonly supportsAtomic?: boolean | undefined;
  readonly zone?: string | undefined;
  /** Always sent, and never read: a peer of revision 4 requires it if the cluster has zones. */
  readonly supportsZones?: boolean | undefined;
  /** The node's `PROTOCOL`. Without one, the node is too old. */
  readonly protocol?: number | undefined;
  /**
   * The node's `--bootstrap-expect` value. Undefined if the flag is not set or the node has already
   * found a cluster.
   */
  readonly expects?: number | undefined;
  /** The node's cluster membership; undefined while it belongs to no cluster. */
  readonly member?: MemberProfile | undefined;
}

export const MEMBER_STATES = ['starting', 'rolledBack', 'active'] as const;

export interface MemberProfile {
  readonly cluster: string;
  readonly number: Address;
  /** The node's startup state. Only `active` nodes exchange membership and store messages. */
  readonly state: (typeof MEMBER_STATES)[number];
  readonly boot: number;
  readonly history: readonly Boot[];
  readonly restores: number;
  readonly isRebuilding: boolean;
  /** See `Identity.isAtomic`. */
  readonly isAtomic?: boolean | undefined;
  /** Whether the node is still to add itself to the ring; see `Identity.isMember`. */
  readonly isWaiting?: boolean | undefined;
  /**
   * The node's `NodeCondition`s and its `unreachedCondition`, if it has any. Receivers ignore names
   * that they do not know.
   */
  readonly conditions?: readonly string[] | undefined;
}

const UNREACHED = 'unreached:';

/** The condition that lists the peers that do not answer a node in time. */
export function unreachedCondition(peers: readonly Address[]): string[] {
  return peers.length === 0 ? [] : [UNREACHED + peers.join()];
}

export function parseUnreached(conditions: readonly string[]): Address[] {
  const condition = conditions.find((each) => each.startsWith(UNREACHED));
  return condition?.slice(UNREACHED.length).split(',').map(Number) ?? [];
}

export interface Greeting {
  readonly sender: Profile;
  /** When this handshake request was sent, on the sender's monotonic clock. */
  readonly sentAt: number;
  /**
   * Whether the sender requests the receiver's whole peer table. If false, the reply contains only
   * the entry that describes the sender.
   */
  readonly wantsPeers: boolean;
  /** Whether the receiver is in the sender's `--join` list. */
  readonly isListed: boolean;
}

export interface GreetingReply {
  readonly sender: Profile;
  /** The `sentAt` value of the handshake request that this reply answers. */
  readonly sentAt: number;
  readonly founders: readonly Address[];
  readonly founderZones?: readonly NodeZone[] | undefined;
  readonly peers: readonly Peer[];
  /** Why the handshake was rejected, such as a different cluster id or mismatched settings. */
  readonly rejection?: string | undefined;
  /**
   * If the responder is already connected to another node with the requester's id, that node's
   * address.
   */
  readonly duplicate?: Contact | undefined;
  /**
   * The current and pending ring owners. Included only if the requester's data directory was rolled
   * back and the responder's data is intact.
   */
  readonly owners?: readonly Address[] | undefined;
  /**
   * The ids of the cluster members and would-be founders that the responder has heard from. Included
   * only while the responder belongs to no cluster and its `--join` list has a name or port range.
   */
  readonly heardFrom?: readonly string[] | undefined;
}

/** The reason to refuse a peer below `PROTOCOL_MIN`. Both nodes log it. */
export function describeOldPeer(id: string): string {
  return `${id} runs a release before 0.13; upgrade every node to 0.13 first, or stop all nodes and then start them with the new release`;
}

export function peerOf(profile: Profile, member: MemberProfile): Peer {
  const { number, boot, history, restores, isWaiting } = member;
  const { id, host, port, storageId, supportsAtomic, zone } = profile;
  const { session, checkpoint } = history.at(-1) ?? {};
  // Every handshake builds this record, and a literal is far cheaper than spreads.
  return {
    number,
    id,
    host,
    port,
    storageId,
    supportsAtomic,
    zone,
    restores,
    boot,
    session,
    checkpoint,
    isWaiting,
  };
}
