/**
 * Merkle digests of token ranges. A range's digest is the sum of its records' hashes, so it does
 * not depend on insertion order (incremental hashing; Bellare and Micciancio, 1997). The key index
 * maintains the sums.
 *
 * Only the key and version are hashed, since a version identifies one write. An expired value and
 * its tombstone hash the same, which is safe because each replica expires values on its own.
 *
 * Two different ranges with equal counts collide with probability 2^-64. The difference then goes
 * undetected until a record in the range changes or a different range is compared. Additive hashes
 * do not resist an attacker who chooses colliding keys.
 */

import { Digest } from '../../host/base/fields';
import type { TokenRange } from '../ring/placement/token-range';
import { fmix32 } from '../../host/base/murmur3';
import type { TokenIndex } from './token-index';
import type { HashSums } from './merkle-tree';
import { versionField } from '../data/record';
import type { Version } from '../../host/stored-record';

/**
 * The digest of a token range: its record count, and the sums of the low and high 32-bit words of
 * the record hashes.
 */
export type RangeDigest = Readonly<HashSums>;

const digest = new Digest();

/** The hash of a key's record, as two 32-bit words. `lsm` storage persists sums of these hashes. */
export function hashOf(key: string, version: Version): Omit<HashSums, 'count'> {
  digest.reset();
  digest.addText(key);
  versionField.digest(version, digest);
  // Apply the MurmurHash3 finalizer, because poorly mixed hashes could cancel out in a sum.
  return { low: fmix32(digest.low), high: fmix32(digest.high) };
}

export class RangeDigests {
  /**
   * @param index the key index that stores the hashes. The caller must call `set` for every key in
   * it.
   */
  constructor(private readonly index: TokenIndex) {}

  /** Updates the hash of an indexed key to reflect its current version. */
  set(key: string, version: Version): void {
    if (this.index.setHash === undefined) return;
    const { low, high } = hashOf(key, version);
    this.index.setHash(key, low, high);
  }

  /** The digest of a token range, in O(log n) time. */
  of(points: TokenRange): RangeDigest {
    const { count, low, high } = this.index.sumsOf(points);
    return { count, low: low >>> 0, high: high >>> 0 };
  }
}
