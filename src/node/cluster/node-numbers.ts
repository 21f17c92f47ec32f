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

/**
 * Chooses an unused node number for a new node. Ids such as `node3` and `n3` use their numeric
 * suffix. Other ids are hashed, so that `eu-1` and `us-1` can join concurrently without getting the
 * same number.
 */
export function numberFor(id: string, peers: readonly Peer[]): Address {
  const isFree = (number: Address) => peers.every((peer) => peer.number !== number);
  const [suffix] = (/^n(ode)?[0-9]+$/.test(id) ? /[1-9][0-9]{0,5}$/.exec(id) : null) ?? [];
  if (suffix !== undefined && isFree(Number(suffix))) return Number(suffix);
  const digest = new Digest();
  for (;;) {
    digest.addText(id);
    const number = FIRST_HASHED + ((digest.low >>> 0) % HASHED_COUNT);
    if (isFree(number)) return number;
  }
}
