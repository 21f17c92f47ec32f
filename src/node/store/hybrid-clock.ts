/**
 * Assigns versions to writes. With wall-clock versions and last write wins, a coordinator whose
 * clock is behind loses its writes to older data. A hybrid logical clock (Kulkarni et al., 2014)
 * always stamps above every version it has seen. It uses a separate logical counter, so it runs
 * ahead of the wall clock by at most the clock skew, regardless of the write rate. Timestamps
 * beyond the maximum clock offset are ignored, so that one faulty clock cannot advance all the
 * others.
 */

import type { Host } from '../host';
import { compareTimes, NO_VERSION, type HybridTime, type Version, versionAt } from './record';
import { type StoreClock, unguardedClock } from './wall-clock';

export interface ClockOptions {
  /**
   * The source of version timestamps: the `wall` clock (the default) or a `hybrid` logical clock.
   */
  readonly clock?: 'wall' | 'hybrid';
  /** The maximum tolerated offset between nodes' wall clocks, in ticks; unlimited by default. */
  readonly maxClockOffsetTicks?: number;
  /** Whether nodes check their clocks against each other. Requires `maxClockOffsetTicks`. */
  readonly clockGuard?: boolean;
}

/**
 * The number of version counter values reserved for each boot, so that none is reused after a
 * restart.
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
   * @param above a version of the same key to supersede. It does not advance this clock, so a
   * timestamp from the future stays confined to its key.
   */
  stamp(above: HybridTime = NO_VERSION): Version {
    // Clamp to 0, because a wall clock that was set back can be negative.
    const wall = Math.max(0, this.wall.now());
    // The local wall clock was too far ahead and has been corrected, so discard its old timestamps.
    if (isTooFarAhead(this.latest, this.options, wall)) this.latest = wallTime(wall);
    const time = this.options.clock !== 'hybrid' ? wallTime(wall) : timeAfter(this.latest, wall);
    this.latest = time;
    const stamped =
      above === NO_VERSION || compareTimes(time, above) > 0 ? time : timeAfter(above, wall);
    return versionAt(stamped, this.host.storageId, ++this.counter);
  }
}

/**
 * Whether a timestamp is ahead of `now` by more than the maximum offset, so that one of the two
 * clocks is wrong.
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
