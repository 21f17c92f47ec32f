/** What the store needs from the rest of its node. */

import type { Address } from '../../host/base/address';
import type { StoreClock } from '../clock/wall-clock';
import type { Version } from '../../host/stored-record';
import type { PersistedRing } from '../ring/consensus/persisted-ring';
import type { RingSettings } from '../ring/placement/ring-settings';
import type { RingVersion } from '../ring/ring-version';
import type { StorageOptions } from '../storage/storage-options';
import type { Peers } from '../ring/peers';

/**
 * The store's dependencies on the rest of the node. If the optional ones are omitted, the store
 * uses in-memory storage, assumes that all nodes are up, and does not check ring versions.
 */
export interface StoreDependencies {
  /** The ring version that this node currently uses. */
  ring(): RingVersion;
  /** Reconstructs a past or upcoming ring version from its name, if possible. */
  ringNamed?(name: string): RingVersion | undefined;
  /** Whether the failure detector considers the node up. */
  isUp?(node: Address): boolean;
  readonly peers: Peers;
  /** See `RingPolicy.isOutdated`; false by default. */
  readonly isRingOutdated?: () => boolean;
  /** The clock for timestamps and expiry. Default: the host's wall clock. */
  readonly clock?: StoreClock | undefined;
  /** See `RequestContext.isCheckingClock`. */
  isCheckingClock?(): boolean;
  readonly storage?: StorageOptions | undefined;
  readonly rules?: Pick<RingSettings, 'policy' | 'pending' | 'epochCheck' | 'streamFrom'>;
  /**
   * Called when a peer may use a different ring version, so that the two nodes compare versions.
   */
  onRingMismatch?(node: Address): void;
  /**
   * Called with the persisted ring state, if any, before the store serves requests.
   * @param hasForgotten whether some ring state may have been lost with the node's storage
   */
  recovered?(ring: PersistedRing | undefined, hasForgotten: boolean): void;
  /**
   * Set only if the node has never served requests or voted, so that empty storage is not a loss.
   * Must durably record that this no longer holds, and then call its argument.
   */
  readonly markUsed?: ((then: () => void) => void) | undefined;
  /**
   * Whether the node has run on this data directory before, with storage that survives any crash.
   * Empty storage then means that files were damaged or deleted, and not that the disk is new.
   */
  readonly expectsData?: boolean | undefined;
  /** Called once recovery has finished. */
  serving?(): void;
  /**
   * Whether this node may vote on ring changes. A ring owner that has lost its storage is
   * temporarily barred from voting.
   */
  hasVotes?(): boolean;
  /**
   * Called when this node has finished streaming all token ranges that it gains in a ring change.
   * The argument is the name of the ring version.
   */
  streamed?(version: string): void;
  /** Called when a key's record changes on this node. `version` is undefined if it was removed. */
  readonly changed?: ((key: string, version: Version | undefined) => void) | undefined;
}
