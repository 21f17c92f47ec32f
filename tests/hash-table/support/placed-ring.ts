/** Rings with token positions chosen by the test. */

import type { Address } from '../../../src/host/base/address';
import { positionOfKey, RING_SIZE } from '../../../src/hash-table/ring/placement/course-hash';
import type { RingTies } from '../../../src/hash-table/ring/placement/ring-settings';
import type { TokenSpace } from '../../../src/hash-table/ring/placement/token-space';
import { RingVersion } from '../../../src/hash-table/ring/ring-version';
import { TokenRing } from '../../../src/hash-table/ring/placement/token-ring';

/** A node on the course's 512 slots. */
export interface PlacedOwner {
  readonly address: Address;
  readonly incarnation: number;
  /** The node's slot. */
  readonly position: number;
}

/** The course's token space, with the given tokens for each node. */
export function placedSpace(
  tokens: ReadonlyMap<Address, readonly number[]>,
  ties: RingTies = 'address',
): TokenSpace {
  const tokensOf = (address: Address) => Uint32Array.from(tokens.get(address)!).sort();
  return { size: RING_SIZE, ties, positionOf: positionOfKey, tokensOf, zoneOf: () => undefined };
}

export function placedRing(owners: readonly PlacedOwner[]): TokenRing {
  const tokens = new Map(owners.map(({ address, position }) => [address, [position]]));
  const placed = owners.map(({ address, incarnation }) => ({ address, incarnation }));
  return TokenRing.of(placedSpace(tokens), placed);
}

/** A ring version in the course's token space, with one token per node. */
export function placedVersion(epoch: number, owners: readonly PlacedOwner[]): RingVersion {
  return new RingVersion(epoch, placedRing(owners));
}
