/** Stores a node's own state (hints, ring, identity) alongside client data, under reserved keys. */

import type { Storage, StorageToken } from '../storage/storage';
import type { StoredRecord } from './record';

/** Receives true if the record was stored, and false if the disk was full. */
export type StoredCallback = (ok: boolean) => void;

export class SystemRecords {
  private readonly storing = new Map<StorageToken, StoredCallback>();

  constructor(private readonly storage: Storage) {}

  /**
   * Stores a system record.
   * @param name its key, which must start with `INTERNAL_KEY_PREFIX`
   */
  put(name: string, record: StoredRecord, then: StoredCallback): void {
    this.storing.set(this.storage.put(name, record), then);
  }

  remove(name: string): void {
    this.storage.remove(name);
  }

  /**
   * Handles the result of a storage operation. Ignores operations that other components submitted.
   */
  onDone(token: StorageToken, ok: boolean): void {
    const then = this.storing.get(token);
    this.storing.delete(token);
    then?.(ok);
  }
}
