/**
 * A durable version above all tombstones that a replica has purged. It stands in for them,
 * whatever the clocks say: an older write cannot resurrect a key, and a key's fencing tokens cannot
 * fall below those of its earlier holders.
 */

import {
  covers,
  INTERNAL_KEY_PREFIX,
  NO_VERSION,
  type StoredRecord,
  type Version,
  versionAt,
} from '../data/record';
import type { SystemRecords } from '../storage/system-records';
import { LONG_GRACE_TICKS } from './default-grace';

const NAME = `${INTERNAL_KEY_PREFIX}purged`;

export class PurgeMark {
  version = NO_VERSION;
  /** False if the last write of the mark failed. */
  private isStored = true;

  constructor(
    private readonly systemRecords: SystemRecords,
    private readonly graceTicks = 0,
  ) {}

  /**
   * Whether a purged tombstone may have superseded a version. New keys must exceed the mark, and
   * their tombstones stay until the clocks pass it. Versions far below the mark are therefore left to
   * the grace period, or clocks that were once years ahead would stop all purging.
   */
  covers(version: Version): boolean {
    const lead = this.version.timestamp - version.timestamp;
    return this.version !== NO_VERSION && covers(this.version, version) && lead <= LONG_GRACE_TICKS;
  }

  /** Called before a tombstone's removal is submitted, so that storage has the mark first. */
  onPurging(purged: Version): void {
    if (covers(this.version, purged) && this.isStored) return;
    // Advancing by half of the grace period makes writes rare, and keeps the mark in the past.
    this.raise(purged.timestamp + 1 + Math.floor(this.graceTicks / 2));
  }

  /** Stores a mark of at least this timestamp. */
  raise(least: number): void {
    if (least <= this.version.timestamp && this.isStored) return;
    const timestamp = Math.max(this.version.timestamp, least);
    this.version = versionAt({ timestamp }, 0, 0);
    this.isStored = true;
    this.systemRecords.put(
      NAME,
      { version: NO_VERSION, deleted: false, value: String(timestamp) },
      (ok) => {
        this.isStored &&= ok;
      },
    );
  }

  /** Loads the mark during recovery. Returns false for any other record. */
  onRecovered(name: string, { value }: StoredRecord): boolean {
    if (name === NAME) this.version = versionAt({ timestamp: Number(value) }, 0, 0);
    return name === NAME;
  }
}
