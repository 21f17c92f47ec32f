/**
 * Remembers the versions of recently purged tombstones, because messages with older writes can be
 * delayed indefinitely. This is kept only in memory, since a restarted node receives no messages
 * sent before its boot. Entries are evicted a generation at a time, which is cheaper than tracking
 * the oldest.
 */

import { compareVersions, type Version } from '../record';

/**
 * Purged keys are remembered in two generations of this size, so at least this many recent ones are
 * known.
 */
const KEYS_PER_GENERATION = 16_384;

export class PurgedVersions {
  private latest = new Map<string, Version>();
  private earlier: ReadonlyMap<string, Version> = new Map();

  add(key: string, version: Version): void {
    // Keep the newest purged version. An older tombstone can arrive and be purged after a newer
    // one.
    if (this.supersedes(key, version)) return;
    this.latest.set(key, version);
    if (this.latest.size < KEYS_PER_GENERATION) return;
    this.earlier = this.latest;
    this.latest = new Map();
  }

  /** The version of the key's newest purged tombstone. */
  get(key: string): Version | undefined {
    return this.latest.get(key) ?? this.earlier.get(key);
  }

  /** Whether a purged tombstone of the key is at least as new as `version`. */
  supersedes(key: string, version: Version): boolean {
    const purged = this.get(key);
    return purged !== undefined && compareVersions(version, purged) <= 0;
  }
}
