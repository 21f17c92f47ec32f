/**
 * A replica's promises to reject the versions of a key below a ballot. Each is stored as a system
 * record. A promise is open until the key has a record at or above its ballot, and is then removed.
 * It never expires, because the round that asked for it may have stored its record elsewhere.
 */

import type { Host } from '../../host/host';
import type { KeyVersion, ReplicaRequest } from '../messages/store-messages';
import {
  laterVersion,
  covers,
  INTERNAL_KEY_PREFIX,
  isSameVersion,
  NO_VERSION,
} from '../data/record';
import type { Version } from '../../host/stored-record';
import { knob } from '../../host/knob';
import type { Replica } from './replica';
import type { StoredCallback, SystemRecords } from '../storage/system-records';

export const PROMISE_PREFIX = `${INTERNAL_KEY_PREFIX}promise/`;
/** The number of overdue promises at which a replica stops making promises for further keys. */
const OVERDUE_MAX = knob('consensusOverduePromises', 10_000, 1, 'causesErrors');

/** The key that a promise's system record refers to; undefined for any other record. */
export function promisedKeyOf(name: string): string | undefined {
  return name.startsWith(PROMISE_PREFIX) ? name.slice(PROMISE_PREFIX.length) : undefined;
}

interface HeldPromise {
  /** The highest ballot, which may still be on its way to storage. */
  ballot: Version;
  stored: Version;
  /** The number of writes of the system record that are in flight. */
  writes: number;
  /** When the key was last promised or settled, on the monotonic clock. */
  touchedAt: number;
  /** When the ballot was last raised. */
  raisedAt: number;
  readonly addedAt: number;
}

export class Promises {
  /** Called when there is a new promise for `sweep` to examine. */
  onAdded: (() => void) | undefined;
  private readonly byKey = new Map<string, HeldPromise>();
  /** The number of promises that had outlasted a round's timeout at the latest sweep. */
  private overdue = 0;

  constructor(
    private readonly host: Host,
    private readonly replica: Pick<Replica, 'get' | 'stateOf'>,
    private readonly systemRecords: SystemRecords,
  ) {}

  get size(): number {
    return this.byKey.size;
  }

  /** Whether the key has a promise, even one that is closed but that `sweep` has yet to remove. */
  has(key: string): boolean {
    return this.byKey.has(key);
  }

  /** Whether a write may add a promise. Promises pile up while rounds cannot reach a quorum. */
  hasRoomFor(key: string): boolean {
    return this.overdue < OVERDUE_MAX.on(this.host) || this.byKey.has(key);
  }

  /** The ballot of the key's open promise, if it has one. */
  openOf(key: string): Version | undefined {
    const ballot = this.byKey.get(key)?.ballot;
    return ballot === undefined || covers(this.versionOf(key), ballot) ? undefined : ballot;
  }

  /** When this replica first received the key's highest ballot, on the monotonic clock. */
  raisedAt(key: string): number {
    return this.byKey.get(key)?.raisedAt ?? 0;
  }

  /** The highest version of the key that this replica has promised or is storing. */
  floorOf(key: string): Version {
    const version = this.replica.stateOf(key)?.version ?? NO_VERSION;
    return laterVersion(version, this.openOf(key) ?? NO_VERSION);
  }

  /**
   * Returns the version that forbids a plain write, if there is one.
   * @param isEnabled see `Store.isAtomic`
   */
  conflictOf({ key, version, options }: ReplicaRequest, isEnabled: boolean): Version | undefined {
    // A write with a timestamp from outside the cluster is merged like a repair.
    if (version.storageId === NO_VERSION.storageId) return undefined;
    // A blind write may not count as overwritten, because the newer record may be the result of a
    // read-modify-write that did not see it.
    const isBlind = options?.isBlind === true && isEnabled;
    const floor = isBlind ? this.floorOf(key) : this.openOf(key);
    return floor === undefined || covers(version, floor) ? undefined : floor;
  }

  /** The open promises, under the names of their system records. */
  list(): KeyVersion[] {
    return [...this.byKey.keys()].flatMap((key) => {
      const version = this.openOf(key);
      return version === undefined ? [] : [{ key: PROMISE_PREFIX + key, version }];
    });
  }

  /** Whether storage has a promise or a record of the key at or above a ballot. */
  isStored(key: string, ballot: Version): boolean {
    return covers(
      laterVersion(this.byKey.get(key)?.stored ?? NO_VERSION, this.versionOf(key)),
      ballot,
    );
  }

  /** Whether a promise of this very ballot is on its way to storage. */
  isStoring(key: string, ballot: Version): boolean {
    const promise = this.byKey.get(key);
    return promise !== undefined && promise.writes > 0 && isSameVersion(promise.ballot, ballot);
  }

  /** Raises the key's promise to a ballot. The promise is honored even before it is stored. */
  add(key: string, ballot: Version, then: StoredCallback): void {
    const promise = this.entryOf(key);
    const version = laterVersion(promise.ballot, ballot);
    if (!covers(promise.ballot, ballot)) promise.raisedAt = this.host.monotonicNow();
    promise.ballot = version;
    promise.writes++;
    this.systemRecords.put(PROMISE_PREFIX + key, { version, deleted: false, value: '' }, (ok) => {
      if (ok) promise.stored = version;
      // A promise that could not be stored must not block reads while the disk is full.
      if (--promise.writes === 0) promise.ballot = promise.stored;
      then(ok);
    });
  }

  onRecovered(key: string, ballot: Version): void {
    Object.assign(this.entryOf(key), { ballot, stored: ballot });
  }

  /**
   * Removes the promises that are no longer needed. Removal is deferred to this point, so that
   * consecutive rounds on one key do not wait for additional disk writes.
   * @param settle called for each promise that has been open for `ticks`. If it returns false, the
   * promise is offered again at the next sweep, ahead of those that were settled.
   */
  sweep(isOwned: (key: string) => boolean, ticks: number, settle: (key: string) => boolean): void {
    const now = this.host.monotonicNow();
    for (const [key, promise] of this.byKey) {
      if (promise.writes > 0) continue;
      const isOld = now - promise.touchedAt >= ticks;
      if (this.openOf(key) === undefined || (isOld && !isOwned(key))) {
        this.byKey.delete(key);
        this.systemRecords.remove(PROMISE_PREFIX + key);
      } else if (isOld && settle(key)) {
        promise.touchedAt = now;
        this.byKey.delete(key);
        this.byKey.set(key, promise);
      }
    }
    this.overdue = 0;
    for (const { addedAt } of this.byKey.values()) if (now - addedAt >= ticks) this.overdue++;
  }

  private entryOf(key: string): HeldPromise {
    const promise = this.byKey.getOrInsertComputed(key, () => ({
      ballot: NO_VERSION,
      stored: NO_VERSION,
      writes: 0,
      touchedAt: 0,
      raisedAt: 0,
      addedAt: this.host.monotonicNow(),
    }));
    promise.touchedAt = this.host.monotonicNow();
    this.onAdded?.();
    return promise;
  }

  private versionOf(key: string): Version {
    return this.replica.get(key)?.version ?? NO_VERSION;
  }
}
