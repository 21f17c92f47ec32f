/** The settings of a replica. */

import type { ClockOptions } from '../clock/hybrid-clock';
import type { StorageRuntimeOptions } from '../storage/storage-options';
import type { TombstoneGraceOptions } from './expiry';
import type { MemoryLimitOptions } from './memory-budget';

/** Settings for a replica's conflict resolution, deduplication and tombstone purging. */
export interface ReplicaOptions extends TombstoneGraceOptions, ClockOptions, MemoryLimitOptions {
  /**
   * How to break a tie between writes with the same timestamp. `actor` (the default) compares their
   * writers, so all replicas agree. `arrival` keeps the write that arrives last, which is unsafe
   * because replicas can diverge.
   */
  readonly ties?: 'actor' | 'arrival';
  /**
   * Whether duplicate requests are detected; true by default. False is unsafe, and meant for
   * demonstrations.
   */
  readonly dedupe?: boolean;
  /**
   * Purges a tombstone as soon as its grace period ends, even if a replica has not received it.
   * This can resurrect deleted keys, and is meant for demonstrations.
   */
  readonly forgetUnheard?: boolean;
}

/** Options set by the runtime (simulator or server), not by a scenario. */
export interface ReplicaRuntimeOptions extends StorageRuntimeOptions {
  /**
   * Whether replies to puts include the replaced value; true by default. Only the simulator's
   * consistency checks need it.
   */
  readonly reportsReplaced?: boolean;
}
