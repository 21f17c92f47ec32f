/**
 * Assigns versions to writes. With wall-clock timestamps and last write wins, a write from a
 * coordinator with a slow clock can lose to older data. A hybrid logical clock (Kulkarni et al.,
 * 2014) avoids this by issuing timestamps higher than any it has seen. Its logical counter is
 * separate from the timestamp, so a high write rate does not push it ahead of the wall clock. It
 * ignores timestamps that exceed the maximum clock offset, so that one faulty clock cannot advance
 * all the others.
 */

import type { Host } from '../../host/host';
import { compareTimes, NO_VERSION, versionAt } from '../data/record';
import type { HybridTime, Version } from '../../host/stored-record';
import { type StoreClock, unguardedClock } from './wall-clock';

export interface ClockOptions {
  /**
   * The source of version timestamps: the `wall` clock (the default) or a `hybrid` logical clock.
   * `vector` also uses a hybrid clock, but keeps concurrent writes as siblings.
   */
  readonly clock?: 'wall' | 'hybrid' | 'vector';
  /** The maximum tolerated offset between nodes' wall clocks, in ticks; unlimited by default. */
  readonly maxClockOffsetTicks?: number;
  /** Whether nodes check their clocks against each other. Requires `maxClockOffsetTicks`. */
  readonly clockGuard?: boolean;
}

/**
 * Each boot gets its own block of this many version counter values, so that a node never reuses a
 * counter after a restart.
 */
const COUNTERS_PER_BOOT = 0x1_0000_0000;
const LOGICAL_MAX = 0xffff_ffff;

export class VersionClock {
  private latest: HybridTime = wallTime(0);
  private counter: number;

  constructor(
    private readonly host: Host,
    private readonly options: ClockOptions,
    readonly wall: StoreClock = unguardedClock(host),
  ) {
    this.counter = host.boot * COUNTERS_PER_BOOT;
  }

  /** Advances the clock to a timestamp from a peer, client or disk, unless it is too far ahead. */
  observe(time: HybridTime): void {
    if (compareTimes(time, this.latest) <= 0) return;
    if (!isTooFarAhead(time, this.options, this.wall.now())) this.latest = time;
  }

  /**
   * Returns a new, unique version for a write.
   * @param above an existing version that the new one must exceed. The clock itself is not advanced
   * to it, so a far-future timestamp on one key does not affect other keys.
   */
  stamp(above: HybridTime = NO_VERSION): Version {
    // Clamp to 0, because a wall clock that was set back can be negative.
    const wall = Math.max(0, this.wall.now());
    // If the latest timestamp is too far in the future, the wall clock has been set back. Reset the
    // hybrid clock to the wall clock.
    if (isTooFarAhead(this.latest, this.options, wall)) this.latest = wallTime(wall);
    const time = hasHybridTime(this.options) ? timeAfter(this.latest, wall) : wallTime(wall);
    this.latest = time;
    const stamped =
      above === NO_VERSION || compareTimes(time, above) > 0 ? time : timeAfter(above, wall);
    return versionAt(stamped, this.host.storageId, ++this.counter);
  }
}

/** Whether writes get their timestamps from a hybrid logical clock. */
export function hasHybridTime({ clock = 'wall' }: ClockOptions): boolean {
  return clock !== 'wall';
}

/**
 * Whether a timestamp is ahead of `now` by more than the maximum clock offset. If so, either the
 * writer's clock or the local clock is wrong.
 */
export function isTooFarAhead(
  { timestamp }: HybridTime,
  { maxClockOffsetTicks = Infinity }: ClockOptions,
  now: number,
): boolean {
  return timestamp - now > maxClockOffsetTicks;
}

function wallTime(timestamp: number): HybridTime {
  return { timestamp, logical: undefined };
}

/** The next reading of a hybrid logical clock whose newest observed time is `seen`. */
export function timeAfter(seen: HybridTime, wall: number): HybridTime {
  if (wall > seen.timestamp) return wallTime(wall);
  if (seen.logical === LOGICAL_MAX) return wallTime(seen.timestamp + 1);
  return { timestamp: seen.timestamp, logical: (seen.logical ?? 0) + 1 };
}
