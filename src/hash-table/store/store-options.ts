/** The settings of the replicated key-value store. */

import type { ClockOptions } from '../clock/hybrid-clock';
import type { SiblingOptions } from '../conflicts/dotted-write';
import type { AntiEntropyOptions } from '../repair/anti-entropy';
import type { HintOptions } from '../repair/hinted-handoff';
import type { StabilizerOptions } from '../repair/stabilizer';
import type { MemoryLimitOptions } from '../replica/memory-budget';
import type { ReplicaOptions } from '../replica/replica-options';

/** The replication factor and quorum sizes. */
export interface QuorumOptions {
  /** The replication factor, N. */
  readonly replicas: number;
  /** The number of replies that a read needs, R. */
  readonly readQuorum: number;
  /** The number of acknowledgments that a write needs, W. */
  readonly writeQuorum: number;
  /** Ticks after which an operation without a quorum times out. */
  readonly operationTimeoutTicks: number;
  /**
   * `strict` uses only the key's replicas and requires R + W > N. `sloppy` replaces a replica that
   * is down with the next node on the ring that is up (Dynamo, 2007, section 4.6). By default, only
   * the key's replicas are used, and any R and W are allowed.
   */
  readonly quorum?: 'strict' | 'sloppy';
  /**
   * Whether R and W are capped at the number of ring owners, so that a cluster can grow from one
   * node. Otherwise, operations fail while the ring is too small.
   */
  readonly startsSmall?: boolean;
}

export interface CoordinatorOptions extends QuorumOptions, ClockOptions, MemoryLimitOptions {
  /**
   * How a read repairs replicas that returned stale data. `none` (the default) does not repair
   * them. `async` sends them the newest record after responding to the client. `blocking` repairs
   * them before responding, like Cassandra's monotonic quorum reads: if 2R > N, a later read cannot
   * return older data.
   */
  readonly readRepair?: 'none' | 'async' | 'blocking';
  /**
   * Which replicas a read is sent to first: `all` (the default), or only a `quorum`, which reduces
   * load. If that quorum is slow or rejects the read, the remaining replicas are queried, like
   * Cassandra's speculative retry.
   */
  readonly readFrom?: 'all' | 'quorum';
}

/** Settings of the replicated key-value store. */
export interface StoreOptions
  extends CoordinatorOptions, ReplicaOptions, StabilizerOptions, SiblingOptions {
  /** Hinted handoff settings; disabled by default. */
  readonly hints?: HintOptions;
  /** Anti-entropy settings; disabled by default. */
  readonly antiEntropy?: AntiEntropyOptions;
}
