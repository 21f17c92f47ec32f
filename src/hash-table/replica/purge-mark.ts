/**
 * A durable version above all tombstones that a replica has purged. It stands in for them,
 * whatever the clocks say: an older write cannot resurrect a key, and a key's fencing tokens cannot
 * fall below those of its earlier holders.
 */

import { covers, INTERNAL_KEY_PREFIX, NO_VERSION, versionAt } from '../data/record';
import type { StoredRecord, Version } from '../../host/stored-record';
import type { KeyVersion } from '../messages/store-messages';
import type { SystemRecords } from '../storage/system-records';
import { LONG_GRACE_TICKS } from './default-grace';

const NAME = `${INTERNAL_KEY_PREFIX}purged`;

export class PurgeMark {
  version = NO_VERSION;
  /** The timestamp of the mark on disk. */
  private stored = 0;
  /** The calls that wait for `version` to be stored; undefined unless its write is in flight. */
  private waiting: (() => void)[] | undefined;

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

  /** Calls `then` once storage has a mark above these versions, and never if the disk is full. */
  raiseAbove(entries: readonly KeyVersion[], then: () => void): void {
    const least = entries.reduce((most, { version }) => Math.max(most, version.timestamp + 1), 0);
    // Advancing by half of the grace period makes writes rare, and keeps the mark in the past.
    const lead = least > this.version.timestamp ? Math.floor(this.graceTicks / 2) : 0;
    this.raise(least + lead, then);
  }

  /** Like `raiseAbove`, for a mark of at least this timestamp. */
  raise(least: number, then: () => void): void {
    if (least <= this.stored) {
      then();
      return;
    }
    // A write for each of a peer's retries would keep a slow disk from ever catching up.
    if (this.waiting !== undefined && least <= this.version.timestamp) {
      this.waiting.push(then);
      return;
    }
    const waiting = [then];
    this.waiting = waiting;
    const timestamp = Math.max(this.version.timestamp, least);
    const record = { version: NO_VERSION, deleted: false, value: String(timestamp) };
    this.version = versionAt({ timestamp }, 0, 0);
    this.systemRecords.put(NAME, record, (ok) => {
      if (this.waiting === waiting) this.waiting = undefined;
      if (!ok) return;
      this.stored = timestamp;
      for (const each of waiting) each();
    });
  }

  /** Loads the mark during recovery. Returns false for any other record. */
  onRecovered(name: string, { value }: StoredRecord): boolean {
    if (name !== NAME) return false;
    this.stored = Number(value);
    this.version = versionAt({ timestamp: this.stored }, 0, 0);
    return true;
  }
}
