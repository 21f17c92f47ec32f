/** Chooses the key of each generated operation. */

import type { ClientsOptions } from '../../scenario/sections/clients';
import type { RandomRoot } from '../../simulation/random';
import { binarySearch } from '../../common/binary-search';
import { shuffle } from './shuffle';

/**
 * Returns a zero-based key index.
 * @param client the client's number, from 1
 * @param sequence how many operations the client has started before this one since it booted
 * @param share a uniform random number from 0 to 1
 */
export type KeyChooser = (client: number, sequence: number, share: number) => number;

export function keyChooser({ keys, count }: ClientsOptions, random: RandomRoot): KeyChooser {
  if (keys.distribution === 'uniform' || keys.distribution === 'zipf') {
    const shares = cumulativeShares(keys);
    return (_client, _sequence, share) => firstAbove(shares, share);
  }
  const order = Array.from({ length: keys.count }, (_, i) => i);
  if (keys.distribution === 'shuffled') shuffle(order, random.stream('client key order'));
  // The clients start at evenly spaced positions.
  return (client, sequence) =>
    order[(Math.floor(((client - 1) * keys.count) / count) + sequence) % keys.count]!;
}

/** Returns the cumulative probability distribution from which clients pick keys. */
function cumulativeShares({ count, distribution }: ClientsOptions['keys']): Float64Array {
  const shares = new Float64Array(count);
  let sum = 0;
  for (let i = 0; i < count; i++) sum += distribution === 'zipf' ? 1 / (i + 1) : 1;
  let upTo = 0;
  for (let i = 0; i < count; i++) {
    upTo += (distribution === 'zipf' ? 1 / (i + 1) : 1) / sum;
    shares[i] = upTo;
  }
  return shares;
}

/**
 * Returns the index of the first element of a sorted array that exceeds `value`, or the last index
 * if none does.
 */
function firstAbove(rising: Float64Array, value: number): number {
  return binarySearch(0, rising.length - 1, (i) => rising[i]! > value);
}
