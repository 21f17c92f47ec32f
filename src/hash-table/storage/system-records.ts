/** Stores a node's own state (hints, ring, identity) alongside client data, under reserved keys. */

import { InFlightMap } from '../../host/base/in-flight-map';
import type { RecordCollection, Storage, StorageToken } from './storage';
import { INTERNAL_KEY_PREFIX } from '../data/record';
import type { StoredRecord } from '../../host/stored-record';
import { knob, type KnobSource } from '../../host/knob';

/** The prefix of the storage keys of hints. A replica's address, a space and a client key follow. */
export const HINT_PREFIX = `${INTERNAL_KEY_PREFIX}hint `;

/** Returns the prefix of the collection that a system record belongs to, if any. */
export function collectionOf(name: string): string | undefined {
  if (!name.startsWith(HINT_PREFIX)) return undefined;
  return name.slice(0, name.indexOf(' ', HINT_PREFIX.length) + 1);
}

/** Receives true if the record was stored, and false if the disk was full. */
export type StoredCallback = (ok: boolean) => void;

/** With a table, the number of removals in flight at which work on collections pauses. */
const REMOVALS_MAX = knob('storagePendingRemovals', 4_000, 1);

export class SystemRecords {
  private readonly storing = new InFlightMap<StorageToken, StoredCallback>();
  private readonly removals = new Set<StorageToken>();

  constructor(
    private readonly storage: Storage,
    private readonly host: KnobSource = {},
  ) {}

  /**
   * Stores a system record.
   * @param name its key, which must start with `INTERNAL_KEY_PREFIX`
   */
  put(name: string, record: StoredRecord, then: StoredCallback): void {
    this.storing.set(this.storage.put(name, record), then);
  }

  /** Whether collections stay on disk. If not, their owners keep them in memory. */
  get hasTable(): boolean {
    return this.storage.table !== undefined;
  }

  /** Returns a view of a collection, or undefined if its owner must keep it in memory. */
  collection(prefix: string): RecordCollection | undefined {
    return this.storage.table?.collection(prefix);
  }

  /** Whether to postpone further removals, because each takes memory until the disk has stored it. */
  get isBacklogged(): boolean {
    return this.removals.size >= REMOVALS_MAX.on(this.host);
  }

  remove(name: string): void {
    const token = this.storage.remove(name);
    if (this.hasTable) this.removals.add(token);
  }

  /**
   * Handles the result of a storage operation. Ignores operations that other components submitted.
   */
  onDone(token: StorageToken, ok: boolean): void {
    const then = this.storing.get(token);
    this.storing.delete(token);
    this.removals.delete(token);
    then?.(ok);
  }
}
