/**
 * Tracks which versions replicas are allowed to have purged. Once a delete or an expired value has
 * outlived its grace period, no replica needs to store that version or any older one.
 */

import { compareVersions, NO_VERSION, type Version } from '../../node/store/record';
import type { CompletedEvent, InvokedEvent, StoreEvent } from '../../node/store/store-events';
import type { EventSink, EventView } from '../../node/events';
import { idOf, type RequestName } from '../../history/request-id';

type Purged = Extract<StoreEvent, { kind: 'purged' }>;

/** A delete or a write with a TTL, which replicas eventually purge. */
interface Ending {
  readonly version: Version;
  /** The first tick at which replicas may purge the version. */
  readonly from: number;
}

/** Purge deadlines of one key. */
interface Endings {
  /** The newest version whose deadline has passed. */
  over: Version;
  /** Future deadlines, earliest first. */
  readonly coming: Ending[];
}

export class Forgotten implements EventSink {
  readonly kinds = ['purged', 'invoked', 'completed'];
  /** For each key, the newest version that some replica has purged. */
  private readonly gone = new Map<string, Version>();
  private readonly endings = new Map<string, Endings>();
  /** TTLs of in-flight writes. */
  private readonly ttls = new Map<RequestName, number>();

  /** @param graceTicks how long tombstones are kept; Infinity if they are never purged */
  constructor(private readonly graceTicks: number) {}

  on({ data }: EventView): void {
    const told = data as Purged | InvokedEvent | CompletedEvent;
    if (told.kind === 'purged') this.onPurged(told);
    else if (told.kind === 'completed') this.onCompleted(told);
    else if ((told.options?.ttlTicks ?? 0) > 0) this.ttls.set(idOf(told), told.options!.ttlTicks);
  }

  /** The newest version of the key that some replica has purged, or NO_VERSION. */
  of(key: string): Version {
    return this.gone.get(key) ?? NO_VERSION;
  }

  /** Whether this version of the key, or a newer one, may have been purged by `time`. */
  has(key: string, version: Version, time: number): boolean {
    // Past the deadline, a purge may be in progress even though no event has reported it yet.
    const over = newestOver(this.endings.get(key), time);
    return compareVersions(this.of(key), version) >= 0 || compareVersions(over, version) >= 0;
  }

  private onPurged({ key, version }: Purged): void {
    if (compareVersions(version, this.of(key)) > 0) this.gone.set(key, version);
  }

  private onCompleted(told: CompletedEvent): void {
    const { key, operation, version } = told;
    const request = idOf(told);
    const ttlTicks = operation === 'delete' ? 0 : this.ttls.get(request);
    this.ttls.delete(request);
    if (ttlTicks === undefined) return;
    const from = version.timestamp + Math.max(ttlTicks, this.graceTicks);
    if (from === Infinity) return;
    const endings = this.endings.get(key) ?? { over: NO_VERSION, coming: [] };
    this.endings.set(key, endings);
    const { coming } = endings;
    const after = coming.findLastIndex((other) => other.from <= from) + 1;
    coming.splice(after, 0, { version, from });
  }
}

function newestOver(endings: Endings | undefined, time: number): Version {
  if (endings === undefined) return NO_VERSION;
  const { coming } = endings;
  while (coming.length > 0 && coming[0]!.from <= time) {
    const { version } = coming.shift()!;
    if (compareVersions(version, endings.over) > 0) endings.over = version;
  }
  return endings.over;
}
