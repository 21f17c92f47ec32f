/** Settings of the storage engines. */

/**
 * Selects an idealized simulated disk that stores whole records and never loses acknowledged
 * writes.
 */
export interface MemoryOptions {
  readonly kind: 'memory';
}

/** The settings of a write-ahead log (WAL). */
export interface WalOptions {
  /**
   * When the WAL is synced. `always` syncs before each acknowledgment, and writes that arrive
   * meanwhile share the next sync (group commit). `batch` also waits to collect a batch first. With
   * `never`, acknowledged writes survive a process crash but not a power loss.
   */
  readonly fsync: 'always' | 'batch' | 'never';
  /** With `fsync: 'batch'`, the maximum number of ticks to wait for a batch. At least 1. */
  readonly batchTicks: number;
  /** With `fsync: 'batch'`, the number of changes that ends the wait early. At least 1. */
  readonly batchRecords: number;
  /** Whether entries are written with checksums, which recovery verifies. */
  readonly checksum: boolean;
  /**
   * The minimum number of changes between snapshots; at least 1. With `log` storage, if half the
   * number of stored records is larger, that is used instead.
   */
  readonly snapshotEvery: number;
  /**
   * Whether a new snapshot is renamed into place before the old WAL is deleted. False is unsafe,
   * because a crash between the two steps loses data.
   */
  readonly renameBeforeTruncate: boolean;
}

/** Selects storage in a write-ahead log (WAL), with periodic compaction into a snapshot. */
export interface LogOptions extends WalOptions {
  readonly kind: 'log';
}

/**
 * Selects storage for data larger than memory: a write-ahead log (WAL) in front of a log-structured
 * merge tree. A snapshot flushes that tree instead of writing all records.
 */
export interface LsmOptions extends WalOptions {
  readonly kind: 'lsm';
}

/** A node's storage engine and its settings. */
export type StorageOptions = MemoryOptions | LogOptions | LsmOptions;

/** Storage options that the runtime (simulator or server) sets, not a scenario. */
export interface StorageRuntimeOptions {
  /** The size of the `lsm` record cache. The default is tiny, so that simulations exercise the table. */
  readonly cacheBytes?: number;
  /**
   * Whether `lsm` recovery reads every key to record a `recalled` event for it; true by default. Only the
   * simulator's checks need these events.
   */
  readonly reportsRecovered?: boolean;
  /**
   * Whether storage guards against single files being deleted, truncated or restored while the node
   * is down; true for `serve` and the production preset.
   */
  readonly guardsFiles?: boolean;
}

/** Whether a storage engine keeps a WAL in files. */
export function hasWal(storage: StorageOptions | undefined): storage is LogOptions | LsmOptions {
  return storage !== undefined && storage.kind !== 'memory';
}

/** The default storage engine. */
export const MEMORY: StorageOptions = { kind: 'memory' };

export const LOG_DEFAULTS: LogOptions = {
  kind: 'log',
  fsync: 'always',
  batchTicks: 2,
  batchRecords: 100,
  checksum: true,
  snapshotEvery: 10_000,
  renameBeforeTruncate: true,
};
