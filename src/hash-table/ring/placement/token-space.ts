/** The partitioner: hashes keys and node names to ring positions. */

import { type Address, nodeName } from '../../../host/base/address';
import { positionOfKey, positionOfNode, RING_SIZE } from './course-hash';
import { murmur3 } from '../../../host/base/murmur3';
import type { RingSettings, RingTies } from './ring-settings';
import { type NodeZone, type ZoneLookup, zoneLookup } from './zones';

const CACHE_MAX = 4096;
/** The highest address whose tokens all token spaces share. */
const SHARED_ADDRESS_MAX = 16;
/**
 * Tokens by their count and owner, which are all that they depend on. Every boot of a simulated
 * server and client creates a token space, and would otherwise hash the same tokens again.
 */
const sharedTokens = new Map<number, Map<Address, Uint32Array>>();

export interface TokenSpace {
  /** The number of ring positions. They range from 0 to size - 1. */
  readonly size: number;
  /** How to order owners that share a token. */
  readonly ties: RingTies;
  positionOf(key: string): number;
  /** Returns a node's tokens in ascending order. There is at least one. */
  tokensOf(address: Address): Uint32Array;
  /** The zones that all nodes know from the start. A ring change can give an owner another one. */
  readonly zoneOf: ZoneLookup;
}

/**
 * Creates the partitioner. With the `course` hash, each node has one token among 512 positions.
 * With `murmur3`, token i of node n3 is the MurmurHash3_x86_32 (seed 0) of the string `n3#i`,
 * counting i from 0, and a key's position is the hash of the key.
 */
export function createTokenSpace(
  { hash, tokens, ties }: Pick<RingSettings, 'hash' | 'tokens' | 'ties'>,
  zones?: readonly NodeZone[],
): TokenSpace {
  const zoneOf = zoneLookup(zones);
  if (hash === 'course') {
    const tokensOf = (address: Address) => Uint32Array.of(positionOfNode(address));
    return { size: RING_SIZE, ties, positionOf: cachePositions(positionOfKey), tokensOf, zoneOf };
  }
  return {
    size: 0x1_0000_0000,
    ties,
    positionOf: murmur3,
    tokensOf: hashedTokens(tokens),
    zoneOf,
  };
}

/** Caches the positions of recent keys, because the 64-bit course hash is slow in JavaScript. */
function cachePositions(positionOf: TokenSpace['positionOf']): TokenSpace['positionOf'] {
  const known = new Map<string, number>();
  return (key) => {
    const found = known.get(key);
    if (found !== undefined) return found;
    const position = positionOf(key);
    if (known.size === CACHE_MAX) known.clear();
    known.set(key, position);
    return position;
  };
}

/** Returns a function that computes each node's tokens once and caches them. */
function hashedTokens(count: number): TokenSpace['tokensOf'] {
  const own = new Map<Address, Uint32Array>();
  const shared = sharedTokens.getOrInsert(count, new Map());
  return (address) => {
    const known = address <= SHARED_ADDRESS_MAX ? shared : own;
    return known.getOrInsertComputed(address, () =>
      Uint32Array.from({ length: count }, (_, i) => murmur3(`${nodeName(address)}#${i}`)).sort(),
    );
  };
}
