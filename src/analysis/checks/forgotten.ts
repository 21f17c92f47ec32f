/**
 * What need not be known to anybody any more, since it was deleted, or has expired, and its grace is over:
 * whatever is as old as the newest of a key that a replica has forgotten, or may be about to forget.
 */

import { compareVersions, NO_VERSION, type Version } from '../../node/store/record';
import type { CompletedEvent, InvokedEvent, StoreEvent } from '../../node/store/store-events';
import type { EventSink, EventView } from '../../node/events';
import { idOf, type RequestName } from '../../history/request-id';

type Purged = Extract<StoreEvent, { kind: 'purged' }>;

/** A write that ends by itself. */
interface Ending {
  readonly version: Version;
  /** From this time on replicas may forget it. */
  readonly from: number;
}

/** Of one key. */
interface Endings {
  /** The newest that replicas may forget by now. */
  over: Version;
  /** Those that they may not yet, in the order in which they will. */
  readonly coming: Ending[];
}

export class Forgotten implements EventSink {
  readonly kinds = ['purged', 'invoked', 'completed'];
  /** Per key the newest that is gone from a replica's storage. */
  private readonly gone = new Map<string, Version>();
  private readonly endings = new Map<string, Endings>();
  /** How long values are to stay that are being written, by request. */
  private readonly ttls = new Map<RequestName, number>();

  /** @param graceTicks for so long tombstones are kept; Infinity for good */
  constructor(private readonly graceTicks: number) {}

  on({ data }: EventView): void {
    const told = data as Purged | InvokedEvent | CompletedEvent;
    if (told.kind === 'purged') this.onPurged(told);
    else if (told.kind === 'completed') this.onCompleted(told);
    else if ((told.options?.ttlTicks ?? 0) > 0) this.ttls.set(idOf(told), told.options!.ttlTicks);
  }

  /** The newest that is gone from a replica's storage; NO_VERSION where none is. */
  of(key: string): Version {
    return this.gone.get(key) ?? NO_VERSION;
  }

  /** Whether this version of the key, or a newer one, may be forgotten at a time. */
  has(key: string, version: Version, time: number): boolean {
    // By now storage may be at it.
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
