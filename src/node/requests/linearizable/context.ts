/** The node services that the components of per-key consensus depend on. */

import type { Address } from '../../base/address';
import type { Host } from '../../host/host';
import type { RingVersion } from '../../ring/ring-version';
import type { Coordinator, CoordinatorOptions } from '../eventual/coordinator';
import type { VersionClock } from '../../clock/hybrid-clock';
import type { Replica, ReplicaOptions } from '../../replica/replica';
import type { SystemRecords } from '../../storage/system-records';

export interface AtomicDependencies {
  readonly host: Host;
  readonly options: CoordinatorOptions & ReplicaOptions;
  readonly clock: VersionClock;
  readonly replica: Replica;
  readonly coordinator: Coordinator;
  readonly systemRecords: SystemRecords;
  ring(): RingVersion;
  /**
   * Whether every node is known to honor promises. Until then, this node makes none, and its
   * clients' requests do not use consensus.
   */
  isEnabled(): boolean;
  /** See `Store.servesRing`. */
  servesRing(tag: number): boolean;
  /** Whether the replica has all of its data for a key, so that it may answer requests for it. */
  isIntact(key: string): boolean;
  /** The key's current and pending replicas, with the primary first. */
  replicasOf(key: string): readonly Address[];
  /** Whether a node is believed to be up and connected. */
  isReachable(node: Address): boolean;
  onRingMismatch(node: Address): void;
}

export interface AtomicContext extends AtomicDependencies {
  /** The interval at which timeouts are checked, which is cheaper than a timer for each request. */
  readonly sweepTicks: number;
  /** Makes sure that a sweep is scheduled. Sweeps then repeat until no state is left. */
  scheduleSweep(): void;
  after(ticks: number, action: () => void): void;
}
