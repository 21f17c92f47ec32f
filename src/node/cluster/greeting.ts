/** The request and response with which nodes discover, admit and monitor each other. */

import type { Address } from '../address';
import type { Boot, Contact, Peer } from './identity';
import type { SharedSettings } from './shared-settings';

/** Interval between greetings to a node that is not connected. A tick is a millisecond. */
export const ROUND_TICKS = 250;
/** How long a starting node waits for silent peers before it decides without them. */
export const STARTUP_WAIT_TICKS = 3 * ROUND_TICKS;
/** A node that has not responded for this long counts as disconnected. */
export const SILENCE_TICKS = 3_000;

/** A node's description of itself. */
export interface Profile extends Contact {
  readonly id: string;
  readonly session: number;
  /** Undefined for version 0.2. */
  readonly storageId?: number | undefined;
  readonly settings: SharedSettings;
  /** `--bootstrap-expect`, while the node is willing to create a cluster. */
  readonly expects?: number | undefined;
  /** Undefined while the node belongs to no cluster. */
  readonly member?: MemberProfile | undefined;
}

export const MEMBER_STATES = ['starting', 'rolledBack', 'active'] as const;

export interface MemberProfile {
  readonly cluster: string;
  readonly number: Address;
  /** Only active nodes exchange membership and store messages. */
  readonly state: (typeof MEMBER_STATES)[number];
  readonly boot: number;
  readonly history: readonly Boot[];
  readonly restores: number;
  readonly isRebuilding: boolean;
}

export interface Greeting {
  readonly sender: Profile;
  /** On the sender's monotonic clock. */
  readonly sentAt: number;
  /** Requests the whole peer table instead of only the sender's own record. */
  readonly wantsPeers: boolean;
  /** Whether the receiver is in the sender's `--join` list. */
  readonly isListed: boolean;
}

export interface GreetingReply {
  readonly sender: Profile;
  /** Copied from the greeting. */
  readonly sentAt: number;
  readonly founders: readonly Address[];
  readonly peers: readonly Peer[];
  /** Why the two nodes cannot be in one cluster. */
  readonly rejection?: string | undefined;
  /** The address of another connected node with the greeter's id. */
  readonly duplicate?: Contact | undefined;
  /** Current and pending ring owners. Only an intact node reports them, and only to a rolled-back one. */
  readonly owners?: readonly Address[] | undefined;
}

export function peerOf(profile: Profile, { number, boot, history, restores }: MemberProfile): Peer {
  const { id, host, port, storageId } = profile;
  return { number, id, host, port, storageId, restores, ...history.at(-1), boot };
}
