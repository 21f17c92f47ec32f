/** Ballots are ordinary versions with a mark that tells them from the versions of plain writes. */

import type { VersionClock } from '../../clock/hybrid-clock';
import { versionAt } from '../../data/record';
import type { Host } from '../../../host/host';
import type { Version } from '../../../host/stored-record';

/** Added to the counter of a ballot. No other version has a counter above this. */
const BALLOT_MARK = 0x10_0000_0000_0000;
/** A fencing token holds a ballot's timestamp and this many values of its logical counter. */
const LOGICAL_RANGE = 0x10_0000;
/** A ballot that is ahead of the clock skips a random number of logical values, below this. */
const LOGICAL_SPREAD = 256;

/**
 * Returns a unique ballot whose time is later than that of `above`. If that is ahead of the clocks, all
 * competing coordinators would choose the next time, and ballots with equal times reject each other.
 */
export function nextBallot(clock: VersionClock, random: Host['random'], above: Version): Version {
  const { timestamp, logical = 0 } = above;
  const skipped = timestamp > clock.wall.now() ? random.below(LOGICAL_SPREAD) : 0;
  const version = clock.stamp(skipped === 0 ? above : { timestamp, logical: logical + skipped });
  const fits = (version.logical ?? 0) < LOGICAL_RANGE;
  return asBallot(fits ? version : clock.stamp({ timestamp: version.timestamp + 1 }));
}

export function asBallot(version: Version): Version {
  return versionAt(version, version.storageId, version.counter + BALLOT_MARK);
}

export function isBallot({ counter }: Version): boolean {
  return counter >= BALLOT_MARK;
}

/** Tokens grow with each round, because a replica promises only ballots with a later time. */
export function tokenOf({ timestamp, logical = 0 }: Version): string {
  return String(BigInt(timestamp) * BigInt(LOGICAL_RANGE) + BigInt(logical));
}
