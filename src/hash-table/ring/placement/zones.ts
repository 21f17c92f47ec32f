/**
 * Zone-aware placement. A zone is a group of nodes that can fail together, such as a rack. A node
 * without a zone counts as a zone of its own.
 *
 * A key's replicas are chosen in rounds. The first round takes the first owner of each zone,
 * clockwise from the key. If there are fewer zones than replicas, the next round takes the second
 * owner of each zone, and so on. The rest of the store relies on three properties of this order:
 *
 * - The primary is the first owner clockwise, as it is without zones.
 * - The list for a smaller count is a prefix of the list for a larger one.
 * - Adding or removing an owner changes only the lists that contain it, and by one replica.
 *
 * A replacement in another zone can change two replicas of a key. Each new replica then streams
 * from a different old one, in its own zone if possible.
 */

import type { Address } from '../../../host/base/address';

export const ZONE_LENGTH_MAX = 63;
export const ZONE_NAME = /^[A-Za-z0-9][\w.-]{0,62}$/;
export const ZONE_NAME_RULE = `a zone's name has at most ${ZONE_LENGTH_MAX} letters, digits, dots, hyphens and underscores, and starts with a letter or digit`;

export interface NodeZone {
  readonly node: Address;
  readonly zone: string;
}

/** Returns a node's zone, or undefined if it has none. */
export type ZoneLookup = (node: Address) => string | undefined;

export function zoneLookup(zones: readonly NodeZone[] = []): ZoneLookup {
  const byNode = new Map(zones.map(({ node, zone }) => [node, zone]));
  return (node) => byNode.get(node);
}

export class ZonePlacement {
  /** The zone of each owner, or its index if it has none. */
  private readonly zones: readonly (string | number)[];
  /** The place in a preference list at which each round begins. */
  private readonly roundStarts: number[] = [0];

  constructor(owners: readonly { readonly zone?: string | undefined }[]) {
    this.zones = owners.map(({ zone }, index) => zone ?? index);
    const sizes = new Map<string | number, number>();
    const roundSizes: number[] = [];
    for (const zone of this.zones) {
      const round = sizes.get(zone) ?? 0;
      sizes.set(zone, round + 1);
      roundSizes[round] = (roundSizes[round] ?? 0) + 1;
    }
    for (const size of roundSizes) this.roundStarts.push(this.roundStarts.at(-1)! + size);
  }

  /**
   * Returns a preference list, as indices of owners.
   * @param holders the index of each token's owner, in ring order
   * @param first the index of the token at which the list starts
   * @param length at most the number of owners
   */
  listFrom(holders: Uint32Array, first: number, length: number): number[] {
    const list = new Array<number>(length);
    const nextPlaces = this.roundStarts.filter((start) => start < length);
    const met = new Map<string | number, number[]>();
    for (let i = first, size = 0; size < length; i++) {
      const holder = holders[i % holders.length]!;
      const zone = this.zones[holder]!;
      const earlier = met.get(zone) ?? [];
      const round = earlier.length;
      if ((nextPlaces[round] ?? length) === length || earlier.includes(holder)) continue;
      met.set(zone, [...earlier, holder]);
      list[nextPlaces[round]!++] = holder;
      size++;
    }
    return list;
  }
}
