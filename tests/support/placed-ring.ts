/** Rings whose nodes stand where a test puts them. */

import type { Address } from '../../src/node/address';
import { positionOfKey, RING_SIZE } from '../../src/node/ring/placement/course-hash';
import type { RingTies } from '../../src/node/ring/ring-settings';
import type { TokenSpace } from '../../src/node/ring/placement/token-space';
import { RingVersion } from '../../src/node/ring/ring-version';
import { TokenRing } from '../../src/node/ring/placement/token-ring';

/** A node on the course's 512 slots. */
export interface PlacedOwner {
  readonly address: Address;
  readonly incarnation: number;
  /** Its slot. */
  readonly position: number;
}

/** The course's slots, with each node's tokens as given. */
export function placedSpace(
  tokens: ReadonlyMap<Address, readonly number[]>,
  ties: RingTies = 'address',
): TokenSpace {
  const tokensOf = (address: Address) => Uint32Array.from(tokens.get(address)!).sort();
  return { size: RING_SIZE, ties, positionOf: positionOfKey, tokensOf };
}

export function placedRing(owners: readonly PlacedOwner[]): TokenRing {
  const tokens = new Map(owners.map(({ address, position }) => [address, [position]]));
  const placed = owners.map(({ address, incarnation }) => ({ address, incarnation }));
  return TokenRing.of(placedSpace(tokens), placed);
}

/** A version of a ring on the course's slots, a token a node. */
export function placedVersion(epoch: number, owners: readonly PlacedOwner[]): RingVersion {
  return new RingVersion(epoch, placedRing(owners));
}
