/**
 * Decides whether a key has changed since a WATCH. Versions never repeat, so they reveal even a
 * write that restored the old value.
 */

import { covers, isSameVersion } from '../../data/record';
import type { Version } from '../../../host/stored-record';
import { knob } from '../../../host/knob';
import { ExpiringTable } from '../../replica/expiring-table';
import type { Result } from '../command';
import type { RequestContext } from '../request-context';

/** @param startedAt the wall-clock time before the read began */
export function watchOf({ version, existed }: Result, startedAt: number): string {
  const { timestamp, logical = 0, storageId, counter } = version;
  return [timestamp, logical, storageId, counter, Number(existed), startedAt].join();
}

export interface WatchedKey {
  /** A version since which the key has not been written. */
  readonly since: Version;
  /** Expiry leaves the version as it is, so only this reveals it. */
  readonly exists: boolean;
  /** The time before which a write may have been deleted and purged without a trace. */
  readonly horizon: number;
}

export function isUnchanged(watch: string, { since, exists, horizon }: WatchedKey): boolean {
  const [timestamp = 0, logical, storageId = 0, counter = 0, existed, startedAt = -1] = watch
    .split(',')
    .map(Number);
  const version = { timestamp, logical, storageId, counter };
  // A key that was purged and written again has a higher version, so only a missing key hides writes.
  return (exists || startedAt >= horizon) && existed === Number(exists) && covers(version, since);
}

const IDLE_KEYS_MIN = knob('watchIdleKeys', 1_024, 0, 'causesErrors');

/**
 * A coordinator's rounds that wrote nothing. Each round gives the record a new version, so without
 * this, reads could abort transactions. They are kept for half of the grace period, and beyond that
 * for the latest keys, unless memory runs out. Forgetting is safe.
 */
export class IdleRounds {
  private readonly byKey: ExpiringTable<Record<'since' | 'base' | 'ballot', Version>>;
  private readonly keysMin: number;

  constructor({ host, replica, options }: RequestContext) {
    this.keysMin = IDLE_KEYS_MIN.on(host);
    this.byKey = new ExpiringTable(host, replica.retryMemory, (options.graceTicks ?? Infinity) / 2);
  }

  /** The oldest version that is known to lead to `version` without a write. */
  since(key: string, version: Version): Version {
    const last = this.byKey.get(key);
    if (last === undefined) return version;
    // The last round need not have been chosen.
    const isKnown = isSameVersion(version, last.ballot) || isSameVersion(version, last.base);
    return isKnown ? last.since : version;
  }

  add(key: string, base: Version, ballot: Version): void {
    this.byKey.expire(this.keysMin);
    this.byKey.set(key, { since: this.since(key, base), base, ballot }, 0);
  }
}

/**
 * See `WatchedKey.horizon`. Half of the grace period is left as a margin for clock skew. A replica
 * of the key knows more, because no purge begins before its own mark has passed the tombstone. Its
 * margin also covers a write that was stamped a whole grace period before it was stored.
 */
export function purgeHorizon({ options, store }: RequestContext, key: string, now: number): number {
  const { graceTicks = Infinity } = options;
  const mark = store.repairs.isSettled(key) ? store.purgeMark.version.timestamp : Infinity;
  const marked = mark === 0 ? 0 : mark + 2 * graceTicks;
  return Math.max(0, Math.min(marked, now - Math.ceil(graceTicks / 2)));
}
