/** Computes what each zone of a ring stores, and what its loss would cost. */

import type { Address } from '../../host/base/address';
import { type Owner, splitRanges, type TokenRing } from './placement/token-ring';
import { votesAt } from './range-votes';
import { RingVersion } from './ring-version';

export interface ZoneLoad {
  readonly zone: string;
  readonly nodes: readonly Address[];
  /** The fraction of the key space that the zone's average node stores. */
  readonly sharePerNode: number;
  /** The fraction of the key space that has no quorum while the zone is down. */
  readonly withoutQuorum: number;
}

/**
 * Returns the load of each zone, sorted by name.
 * @param quorum the larger of R and W
 * @param down the nodes that are unavailable already
 * @param next the ring after the change that is in progress
 */
export function zoneLoadsOf(
  ring: TokenRing,
  replicas: number,
  quorum: number,
  down: readonly Address[] = [],
  next?: TokenRing,
): ZoneLoad[] {
  const { size } = ring.space;
  const zones = [...new Set(ring.owners.flatMap(({ zone }) => zone ?? []))].sort();
  const ranges =
    zones.length === 0 ? [] : splitRanges([{ first: 0, last: size - 1 }], [ring, next ?? ring]);
  const version = new RingVersion(0, ring, next);
  return zones.map((zone) => {
    const nodes = ring.owners.flatMap((owner) => (owner.zone === zone ? owner.address : []));
    const isLost = (owner: Owner) => owner.zone === zone || down.includes(owner.address);
    let stored = 0;
    let unavailable = 0;
    for (const { first, last } of ranges) {
      const list = ring.preferenceListAt(last, replicas);
      const inZone = list.filter((owner) => owner.zone === zone).length;
      stored += inZone * (last - first + 1);
      if (votesAt(version, last, replicas, isLost) < Math.min(quorum, list.length))
        unavailable += last - first + 1;
    }
    return {
      zone,
      nodes,
      sharePerNode: stored / size / nodes.length,
      withoutQuorum: unavailable / size,
    };
  });
}
