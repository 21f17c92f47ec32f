/** Builds a ring of the given nodes, all at incarnation 0. */

import type { Address } from '../../../host/base/address';
import type { TokenSpace } from './token-space';
import { newOwner, TokenRing } from './token-ring';

/**
 * Builds a ring in which the given nodes are the owners.
 * @param nodes distinct addresses. If token ties are broken by arrival, list them in that order.
 */
export function ringOf(space: TokenSpace, nodes: Iterable<Address>): TokenRing {
  return TokenRing.of(
    space,
    Array.from(nodes, (address) => newOwner(address, 0, space.zoneOf(address))),
  );
}
