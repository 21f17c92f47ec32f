/**
 * Tracks which versions replicas are allowed to have purged. Once a delete or an expired value has
 * outlived its grace period, no replica needs to store that version or any older one.
 */

import { compareVersions, covers, NO_VERSION } from '../../hash-table/data/record';
import type { Version } from '../../host/stored-record';
import type { StoreCompletedEvent, StoreEvent } from '../../hash-table/messages/store-events';
import type { EventSink, ViewFor } from '../../host/base/events';
import { requestKey, type RequestKey } from '../../history/request-key';
import { joinVersions, proposedWrite, type Write } from '../state/acknowledged-writes';

type Purged = Extract<StoreEvent, { kind: 'purged' }>;

/** The time from which replicas may purge a tombstone or a value with a TTL. */
interface PurgeDeadline {
  readonly version: Version;
  /** The first tick at which replicas may purge the version. */
  readonly from: number;
}

/** Purge deadlines of one key. */
interface KeyDeadlines {
  /** Covers each version that has been purged, or whose grace period has ended. */
  purgeable: Version;
  /** Versions whose grace period has not ended yet, earliest deadline first. */
  readonly upcoming: PurgeDeadline[];
}

export class PurgeTracker implements EventSink {
  readonly kinds = ['purged', 'invoked', 'completed', 'proposed'] as const;
  /** For each key, the newest version that some replica has purged. */
  private readonly purged = new Map<string, Version>();
  private readonly deadlines = new Map<string, KeyDeadlines>();
  /** TTLs of in-flight writes. */
  private readonly ttls = new Map<RequestKey, number>();

  /** @param graceTicks how long tombstones are kept; Infinity if they are never purged */
  constructor(private readonly graceTicks: number) {}

  on({ data }: ViewFor<PurgeTracker>): void {
    if (data.kind === 'purged') this.onPurged(data);
    else if (data.kind === 'completed') this.onCompleted(data);
    else if (data.kind === 'proposed') this.onWritten(data.key, proposedWrite(data));
    else if ((data.options?.ttlTicks ?? 0) > 0)
      this.ttls.set(requestKey(data), data.options!.ttlTicks);
  }

  /** The newest version of the key that some replica has purged, or NO_VERSION. */
  newestPurged(key: string): Version {
    return this.purged.get(key) ?? NO_VERSION;
  }

  /** Whether this version of the key, or a newer one, may have been purged by `time`. */
  mayBePurged(key: string, version: Version, time: number): boolean {
    // Also count versions whose grace period has ended, because a replica may be purging one
    // without having reported it yet.
    return covers(newestPurgeable(this.deadlines.get(key), time), version);
  }

  /** Records that replicas may purge a version from a given tick on. */
  allowPurge(key: string, version: Version, from: number): void {
    const deadlines = this.deadlines.getOrInsertComputed(key, () => ({
      purgeable: NO_VERSION,
      upcoming: [],
    }));
    const { upcoming } = deadlines;
    const after = upcoming.findLastIndex((other) => other.from <= from) + 1;
    upcoming.splice(after, 0, { version, from });
  }

  onPurged({ key, version }: Pick<Purged, 'key' | 'version'>): void {
    if (compareVersions(version, this.newestPurged(key)) > 0) this.purged.set(key, version);
    this.allowPurge(key, version, 0);
  }

  private onCompleted(payload: StoreCompletedEvent): void {
    const { key, operation, version } = payload;
    const request = requestKey(payload);
    const expiresAt = version.timestamp + (this.ttls.get(request) ?? Infinity);
    this.ttls.delete(request);
    this.onWritten(key, { version, isValue: operation !== 'delete', expiresAt });
  }

  private onWritten(key: string, write: Write | undefined): void {
    if (write === undefined) return;
    const { version, isValue, expiresAt } = write;
    const from = Math.max(isValue ? expiresAt : 0, version.timestamp + this.graceTicks);
    if (from < Infinity) this.allowPurge(key, version, from);
  }
}

function newestPurgeable(deadlines: KeyDeadlines | undefined, time: number): Version {
  if (deadlines === undefined) return NO_VERSION;
  const { upcoming } = deadlines;
  while (upcoming.length > 0 && upcoming[0]!.from <= time) {
    const { version } = upcoming.shift()!;
    deadlines.purgeable = joinVersions(deadlines.purgeable, version);
  }
  return deadlines.purgeable;
}
