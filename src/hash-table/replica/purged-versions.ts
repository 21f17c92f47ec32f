/**
 * Remembers the versions of recently purged tombstones, so that a delayed message with an older
 * write cannot resurrect the key. The versions are not persisted, because a restarted node never
 * receives messages that were sent before the restart.
 */

import { covers } from '../data/record';
import type { Version } from '../../host/stored-record';
import { knob, type KnobSource } from '../../host/knob';

/**
 * The number of purged keys per map. When the current map is full, it replaces the previous one, so
 * at least this many recent keys are always remembered.
 */
export const KEYS_PER_GENERATION = knob('purgeRememberedKeys', 16_384, 1, 'causesErrors');

export class PurgedVersions {
  /** Increases whenever this replica may lose track of purges. */
  generation = 0;
  private latest = new Map<string, Version>();
  private earlier: ReadonlyMap<string, Version> = new Map();

  constructor(private readonly host: KnobSource = {}) {}

  add(key: string, version: Version): void {
    // Keep the newest purged version. An older tombstone can arrive and be purged after a newer
    // one.
    if (this.supersedes(key, version)) return;
    this.latest.set(key, version);
    if (this.latest.size < KEYS_PER_GENERATION.on(this.host)) return;
    this.earlier = this.latest;
    this.latest = new Map();
    this.generation++;
  }

  /** Called when this node may gain keys, whose earlier purges it has not seen. */
  onMovement(): void {
    this.generation += 2;
  }

  /** Whether every key that has been purged since the start of a generation is still remembered. */
  reachesBackTo(generation: number): boolean {
    return generation === this.generation || generation === this.generation - 1;
  }

  /** The version of the key's newest purged tombstone. */
  get(key: string): Version | undefined {
    return this.latest.get(key) ?? this.earlier.get(key);
  }

  /** Whether a purged tombstone of the key is at least as new as `version`. */
  supersedes(key: string, version: Version): boolean {
    const purged = this.get(key);
    return purged !== undefined && covers(purged, version);
  }
}
