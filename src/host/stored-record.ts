/** The shape of the records that a record-based disk stores. */

export interface Dot {
  readonly actor: number;
  readonly counter: number;
}

export interface VectorEntry extends Dot {
  /** The timestamp of the latest write that added or saw a sibling from this actor. */
  readonly usedAt: number;
  /** Whether the record has a sibling from this actor. Such an entry is never pruned. */
  readonly hasSibling: boolean;
}

/** Entries in ascending order of actor, with at most one for each. */
export type VersionVector = readonly VectorEntry[];

/** A reading of a wall clock or a hybrid logical clock. */
export interface HybridTime {
  /** Wall-clock time in ticks. For a hybrid clock, the newest wall-clock time that it has seen. */
  readonly timestamp: number;
  /**
   * A hybrid clock's logical counter, which orders events with the same timestamp. A counter of 0
   * is represented as undefined.
   */
  readonly logical?: number | undefined;
}

/**
 * The version of a write. Versions are ordered by timestamp, then by the writer's id and a counter
 * that the writer never reuses, so two writes never tie.
 */
export interface Version extends HybridTime {
  readonly storageId: number;
  readonly counter: number;
  /**
   * With vector clocks, a record's causal history. The other fields are then those of the highest
   * version that any write in that history was assigned, which is called the write's stamp.
   */
  readonly vector?: VersionVector | undefined;
}

/** Identifies a write under vector clocks, so that a retry is not applied again. */
export interface Receipt {
  readonly stamp: Version;
  /** Whether the write was retried, so that it may have a second dot elsewhere. */
  readonly isRetry: boolean;
}

/** One of the concurrent values of a key. */
export interface Sibling extends Dot, Receipt {
  readonly value: string;
  readonly expiresAt?: number | undefined;
}

/** A value, or the tombstone that a delete leaves. With vector clocks, see `siblingRecord`. */
export interface StoredRecord {
  readonly version: Version;
  readonly deleted: boolean;
  /** The stored value; empty for a tombstone. */
  readonly value: string;
  /**
   * The wall-clock time at which the value expires; undefined for tombstones and values without a
   * TTL. On expiry, the value becomes a tombstone with the same version. A tombstone dated at the
   * expiry time would wrongly supersede writes made in between.
   */
  readonly expiresAt?: number | undefined;
  /** With vector clocks, the key's values, highest stamp first. */
  readonly siblings?: readonly Sibling[] | undefined;
  /** With vector clocks, recently replaced writes and deletes, highest stamp first. */
  readonly receipts?: readonly Receipt[] | undefined;
}
