/**
 * Which tombstones a replica has forgotten: what they outdate may still be under way to it, for however long. In memory
 * only, for whoever restarts gets nothing that was sent before. They are dropped many at a time, as that costs less than
 * to look for the oldest each time.
 */

import { compareVersions, type Version } from './record';

/** So many of the latest are known, and up to as many before them. */
const KEYS_MIN = 16_384;

export class PurgedVersions {
  private latest = new Map<string, Version>();
  private earlier: ReadonlyMap<string, Version> = new Map();

  /** The tombstone of this version is forgotten. */
  add(key: string, version: Version): void {
    // An older tombstone may come again after a newer one is forgotten.
    if (this.outdate(key, version)) return;
    this.latest.set(key, version);
    if (this.latest.size < KEYS_MIN) return;
    this.earlier = this.latest;
    this.latest = new Map();
  }

  /** The newest tombstone of a key that is forgotten. */
  of(key: string): Version | undefined {
    return this.latest.get(key) ?? this.earlier.get(key);
  }

  /** Whether a version of a key was outdated by a tombstone that is forgotten. */
  outdate(key: string, version: Version): boolean {
    const purged = this.of(key);
    return purged !== undefined && compareVersions(version, purged) <= 0;
  }
}
