/** The interface between the store and its storage engine. */

import type { DiskResult, DiskToken } from '../../host/host';
import type { TokenIndex } from '../index/token-index';
import type { StoredRecord, Version } from '../../host/stored-record';

/** Identifies a put or a removal until it is acknowledged. */
export type StorageToken = number;

/** Receives the results of storage operations, never from within the call that submitted them. */
export interface StorageListener {
  /**
   * Receives a batch of records during recovery. May be called several times. Storage with a table
   * passes no client keys, and only the first record of each collection.
   */
  loaded(records: readonly (readonly [string, StoredRecord])[]): void;
  /** Called after the last batch of recovered records. */
  recovered(): void;
  /**
   * Called when a put or removal completes. If `ok` is true, it is as durable as the engine's
   * settings allow. Otherwise it had no effect. Consecutive failures may be reported in any order.
   */
  done(token: StorageToken, ok: boolean): void;
}

/** A node's records, by key. Operations are applied in submission order. */
export interface Storage {
  /** Set if the records stay on disk. The store then reads them here and keeps no copy. */
  readonly table?: DiskRecords;
  /** Set if the engine records how far its WAL has been synced. */
  readonly watermark?: { content(): Uint8Array | undefined } | undefined;
  /** Whether this boot's recovery set damaged files aside. Set only with `guardsFiles`. */
  readonly hasSetAside?: boolean;
  /** Loads the stored records. Must be called once, before any other method. */
  recover(): void;
  /** Stores a record, replacing the key's previous one. */
  put(key: string, record: StoredRecord): StorageToken;
  /** Removes a key. Never fails, but may be delayed while the disk is full. */
  remove(key: string): StorageToken;
  /** Handles the result of a disk operation that this engine submitted. */
  onDisk(token: DiskToken, result: DiskResult): void;
}

/**
 * System records whose names share a prefix, by the rest of their names. A collection may be too
 * large for memory, so storage with a table does not load it at startup.
 */
export interface RecordCollection {
  get(key: string): StoredRecord | undefined;
  isEmpty(): boolean;
  /** Iterates over the records. Those that are added meanwhile may be omitted. */
  entries(): Generator<readonly [string, StoredRecord], void>;
}

/** Whether a deadline is the expiry time of a value or the timestamp of a tombstone. */
export type DeadlineKind = 'expiry' | 'tombstone';

export interface Deadline {
  readonly kind: DeadlineKind;
  readonly time: number;
  readonly key: string;
  /** A cursor. The positions of one kind sort by time, and after the empty string. */
  readonly position: string;
}

/** The state of `lsm` storage, for monitoring. */
export interface TableStatus {
  readonly tombstones: number;
  /** The number of values that have a TTL. */
  readonly expiring: number;
  /** The total size of all stored keys and records, before compression. */
  readonly liveBytes: number;
  /** The number of reads since the node started that the record cache has answered. */
  readonly cacheHits: number;
  /** The number of reads since the node started that the record cache could not answer. */
  readonly cacheMisses: number;
}

/**
 * Reads the acknowledged records from disk. A read that finds corruption does not return: it
 * restarts the node.
 */
export interface DiskRecords {
  readonly index: TokenIndex;
  /** The highest version that was ever stored. */
  readonly newest: Version;
  get(key: string): StoredRecord | undefined;
  /** Like `get`, but cheaper because it may omit the record's values. */
  peek(key: string): StoredRecord | undefined;
  /** The encoded size of the key's record; 0 if it has none. It is as cheap as `peek`. */
  sizeOf(key: string): number;
  /** All client keys and their records, for debugging and tests. */
  entries(): Iterable<readonly [string, StoredRecord]>;
  deadlineOf(key: string, record: StoredRecord): Deadline | undefined;
  /** Returns the first `limit` deadlines from a position up to a time. */
  deadlines(kind: DeadlineKind, from: string, until: number, limit: number): Deadline[];
  /** A view of a collection of system records that includes changes in flight. */
  collection(prefix: string): RecordCollection;
  status(): TableStatus;
}
