/** Maps node ids, which are strings, to the node numbers that the protocols use as addresses. */

import type { Address } from '../../host/base/address';
import { Digest } from '../../host/base/fields';
import type { Peer } from './identity';

/**
 * The lowest node number that hashing a node id can produce. Lower numbers are reserved for ids
 * such as `node3`, which use their numeric suffix.
 */
const FIRST_HASHED = 1_000_000;
const HASHED_COUNT = 7_000_000;

/** Returns the trailing digits of a node id, which version 0.2 uses as the node number. */
export function suffixOf(id: string): Address | undefined {
  const [digits] = /[1-9][0-9]{0,5}$/.exec(id) ?? [];
  return digits === undefined ? undefined : Number(digits);
}

/**
 * Chooses an unused node number for a new node. Ids such as `node3` and `n3` use their numeric
 * suffix. Other ids are hashed, so that `eu-1` and `us-1` can join concurrently without getting the
 * same number.
 * @returns undefined if a peer still runs version 0.2 and the id does not end in an unused number
 */
export function numberFor(id: string, peers: readonly Peer[]): Address | undefined {
  const isFree = (number: Address) => peers.every((peer) => peer.number !== number);
  const needsSuffix = peers.some((peer) => peer.storageId === undefined && peer.hasLeft !== true);
  const suffix = needsSuffix || /^n(ode)?[0-9]+$/.test(id) ? suffixOf(id) : undefined;
  if (suffix !== undefined && isFree(suffix)) return suffix;
  if (needsSuffix) return undefined;
  const digest = new Digest();
  for (;;) {
    digest.addText(id);
    const number = FIRST_HASHED + ((digest.low >>> 0) % HASHED_COUNT);
    if (isFree(number)) return number;
  }
}
