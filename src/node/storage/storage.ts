/** The interface between the store and its storage engine. */

import type { DiskResult, DiskToken, TimerKind } from '../host';
import type { StoredRecord } from '../store/record';

/** Identifies a put or a removal until it is acknowledged. */
export type StorageToken = number;

/** Receives the results of storage operations, never from within the call that submitted them. */
export interface StorageListener {
  /** Receives a batch of records during recovery. May be called several times. */
  loaded(records: readonly (readonly [string, StoredRecord])[]): void;
  /** Called after the last batch of recovered records. */
  recovered(): void;
  /**
   * Called when a put or removal completes. If `ok` is true, it is as durable as the engine's
   * settings allow. Otherwise it had no effect.
   */
  done(token: StorageToken, ok: boolean): void;
}

/** A node's records, by key. Operations are applied in submission order. */
export interface Storage {
  /** Loads the stored records. Must be called once, before any other method. */
  recover(): void;
  /** Stores a record, replacing the key's previous one. */
  put(key: string, record: StoredRecord): StorageToken;
  /** Removes a key. Never fails, but may be delayed while the disk is full. */
  remove(key: string): StorageToken;
  /** Handles the result of a disk operation that this engine submitted. */
  onDisk(token: DiskToken, result: DiskResult): void;
  /** Handles a timer event. Returns false if the timer belongs to another component. */
  onTimer(kind: TimerKind): boolean;
}
