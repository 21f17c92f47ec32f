/**
 * The news that a node has restarted races with the timeouts that its outage has started. A correct
 * protocol can lose that race, and remove the live node, in only two ways: the news has had no time to
 * spread, or an earlier removal is spreading ahead of it.
 */

import type { Address } from '../../host/base/address';
import type { ViewFor } from '../../host/base/events';
import type { MemberStanding } from './member-standing';

/**
 * The settle time is over twice the time to detect a failure. News must travel much faster than
 * that, or the protocol would also remove nodes that never failed.
 */
const NEWS_PER_SETTLE_TIME = 8;

/** Returns the time that a running node needs to make itself known to all others. */
export function newsTicksOf(settleTicks: number): number {
  return settleTicks / NEWS_PER_SETTLE_TIME;
}

interface Race {
  /** When the new boot first had another member. Until then, it may have nobody to tell. */
  rejoinedAt: number;
  isLost: boolean;
}

export class RestartRaces {
  /** For each node, the race that began when it last went down. */
  private readonly races = new Map<Address, Race>();

  constructor(private readonly settleTicks: number) {}

  on({ kind, node, time, data }: ViewFor<MemberStanding>): void {
    if (kind === 'crashed' || kind === 'stopped')
      this.races.set(node, { rejoinedAt: Infinity, isLost: false });
    else if (kind === 'joined' && data.member !== node) {
      const race = this.races.get(node);
      if (race?.rejoinedAt === Infinity) race.rejoinedAt = time;
    } else if ((kind === 'removed' || kind === 'left') && this.excuses(data.member, time)) {
      const race = this.races.get(data.member);
      if (race !== undefined) race.isLost = true;
    }
  }

  /** Whether a node that has not learned of the member's restart may remove it. */
  excuses(member: Address, time: number): boolean {
    const race = this.races.get(member);
    if (race === undefined || race.isLost) return true;
    return time - race.rejoinedAt <= newsTicksOf(this.settleTicks);
  }
}
