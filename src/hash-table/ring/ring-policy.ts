/**
 * The interface of the component that decides a node's ring versions. A policy calls its
 * `onVersion` callback with each new version, at most once per tick and never before the node has
 * started.
 */

import type { Address } from '../../host/base/address';
import type { Message } from '../../host/base/message';
import type { RingFacts } from './diagnosis';
import type { RingSettings } from './placement/ring-settings';
import type { RingStatus } from './ring-status';
import type { PersistedRing } from './consensus/persisted-ring';
import type { RingVersion } from './ring-version';
import type { TokenRing } from './placement/token-ring';
import type { ZoneLookup } from './placement/zones';

/** A node's ring configuration. */
export interface RingOptions {
  readonly settings: RingSettings;
  /** The initial ring under the `operator` policy, or an empty ring under `auto`. */
  readonly initial: TokenRing;
  /** The zone that a joining node has announced. Default: its zone in `initial.space`. */
  readonly zoneOf?: ZoneLookup;
  /** Whether nodes report conditions that block ring changes to their peers. Default: false. */
  readonly reportsHealth?: boolean;
}

export interface RingPolicy {
  /** The ring version that this node currently uses. */
  readonly current: RingVersion;
  status(): RingStatus;
  /** Whether this node holds an operator's request that has not been decided. */
  readonly hasRequests?: boolean;
  /**
   * Returns the information needed to diagnose ring problems. Available only under the `operator`
   * policy with `reportsHealth`.
   */
  facts?(): RingFacts | undefined;
  /**
   * Whether this node can vote on ring changes. An owner that has lost its storage cannot vote
   * until the other owners have decided a new ring state that it proposed.
   */
  readonly hasVotes: boolean;
  /** Whether this node knows of a newer ring than it uses, because it has not stored that one yet. */
  readonly isOutdated: boolean;
  /**
   * Reconstructs a ring version from the name that an earlier boot stored. Returns undefined for an
   * invalid name.
   */
  versionNamed(name: string): RingVersion | undefined;
  /** Called when a member enters the view or restarts with a new incarnation. */
  joined(member: Address, incarnation: number): void;
  /** Called when a member is removed from the view or leaves. */
  removed(member: Address): void;
  /**
   * Restores the ring persisted by an earlier boot, if any. Called once, before the node serves
   * requests.
   * @param hasLostState whether the storage may have lost data
   */
  recovered(persisted: PersistedRing | undefined, hasLostState: boolean): void;
  /**
   * Called when this node has finished streaming the token ranges that it gains in the ring version
   * `name`, or immediately if it gains none. The call is repeated after a restart, and is ignored
   * if that version is outdated.
   */
  onStreamingDone(name: string): void;
  /** Exchanges ring states with another node, so that the one that is behind catches up. */
  syncWith(node: Address): void;
  /** Omitted by a policy that sends no messages. */
  onMessage?(from: Address, message: Message): void;
  /** Handles an operator's command. Returns false if it does not belong to this policy. */
  onCommand(command: Message): boolean;
}
