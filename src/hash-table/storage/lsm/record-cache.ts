/**
 * Caches decoded records, and the absence of records. It has two generations: when the newer one is
 * full, the older one is discarded, which is cheaper than evicting entries one by one.
 */

import type { StoredRecord } from '../../../host/stored-record';
import { recordBytes } from '../../data/record-size';

/** A cached record, or null if the key is known to have none. */
type Cached = StoredRecord | null;

const NO_VALUE = { value: '' };

export class RecordCache {
  private latest = new Map<string, Cached>();
  private earlier = new Map<string, Cached>();
  /** The estimated memory use of `latest`. */
  private bytes = 0;

  constructor(private readonly maxBytes: number) {}

  clear(): void {
    this.latest.clear();
    this.earlier.clear();
    this.bytes = 0;
  }

  /** Returns undefined if the key is not cached. */
  get(key: string): Cached | undefined {
    const recent = this.latest.get(key);
    if (recent !== undefined) return recent;
    const older = this.earlier.get(key);
    if (older !== undefined) this.set(key, older);
    return older;
  }

  set(key: string, record: Cached): void {
    const before = this.latest.get(key);
    if (before !== undefined) this.bytes -= recordBytes(key, before ?? NO_VALUE);
    this.bytes += recordBytes(key, record ?? NO_VALUE);
    this.latest.set(key, record);
    if (2 * this.bytes < this.maxBytes) return;
    this.earlier = this.latest;
    this.latest = new Map();
    this.bytes = 0;
  }
}
