/**
 * Gives writes their versions. By the wall clock alone a coordinator whose clock is behind stamps its
 * writes older than what is there, and they are lost (last write wins). A hybrid logical clock (Kulkarni
 * and others, 2014) never stamps below what it has seen: whoever has read a version writes above it. It
 * counts beside the time, so that it is ahead of no wall clock but by as much as these are apart, however
 * many writes there are. A time that is further ahead of this node's wall clock than clocks are to be apart is
 * left alone: else one wrong clock would put all ahead.
 */

import type { Host } from '../host';
import { compareTimes, NO_VERSION, type StampTime, type Version, versionAt } from './record';
import { type StoreClock, unguardedClock } from './store-clock';

export interface ClockOptions {
  /** What stamps versions: the wall clock (unless given), or a hybrid clock above it. */
  readonly clock?: 'wall' | 'hybrid';
  /** Ticks by which wall clocks are apart at most; any number unless given. */
  readonly maxClockOffsetTicks?: number;
  /** Whether nodes check their clocks against each other. Requires `maxClockOffsetTicks`. */
  readonly clockGuard?: boolean;
}

/** Counters of versions start anew, and higher, at each boot: no actor is ever used twice. */
const COUNTERS_PER_BOOT = 0x1_0000_0000;
const LOGICAL_MAX = 0xffff_ffff;

export class VersionClock {
  private latest: StampTime = wallTime(0);
  private counter: number;

  constructor(
    private readonly host: Host,
    private readonly options: ClockOptions,
    readonly wall: StoreClock = unguardedClock(host),
  ) {
    this.counter = host.boot * COUNTERS_PER_BOOT;
  }

  /** A time was seen, of a version or of what a client knows. */
  observe(time: StampTime): void {
    if (compareTimes(time, this.latest) <= 0) return;
    if (!isTooFarAhead(time, this.options, this.wall.now())) this.latest = time;
  }

  /**
   * A version for a write, never given before.
   * @param above a version of the same key to supersede. It does not advance this clock, so a
   * timestamp from the future stays confined to its key.
   */
  stamp(above: StampTime = NO_VERSION): Version {
    // One that was set back may be before all time.
    const wall = Math.max(0, this.wall.now());
    // The wall clock was ahead itself, and has been set back.
    if (isTooFarAhead(this.latest, this.options, wall)) this.latest = wallTime(wall);
    const time = this.options.clock !== 'hybrid' ? wallTime(wall) : timeAfter(this.latest, wall);
    this.latest = time;
    const stamped =
      above === NO_VERSION || compareTimes(time, above) > 0 ? time : timeAfter(above, wall);
    return versionAt(stamped, this.host.storageId, ++this.counter);
  }
}

/** Whether clocks are not that far apart: the one that stamped this time is wrong, or this one is. */
export function isTooFarAhead(
  { timestamp }: StampTime,
  { maxClockOffsetTicks = Infinity }: ClockOptions,
  now: number,
): boolean {
  return timestamp - now > maxClockOffsetTicks;
}

function wallTime(timestamp: number): StampTime {
  return { timestamp, logical: undefined };
}

/** What a hybrid logical clock shows next, that has seen this time. */
export function timeAfter(seen: StampTime, wall: number): StampTime {
  if (wall > seen.timestamp) return wallTime(wall);
  if (seen.logical === LOGICAL_MAX) return wallTime(seen.timestamp + 1);
  return { timestamp: seen.timestamp, logical: (seen.logical ?? 0) + 1 };
}
