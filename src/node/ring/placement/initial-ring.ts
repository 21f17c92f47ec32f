/** Builds a ring of the given nodes, all at incarnation 0. */

import type { Address } from '../../address';
import type { TokenSpace } from './token-space';
import { TokenRing } from './token-ring';

/** @param nodes distinct addresses, in arrival order if ties are broken by arrival */
export function ringOf(space: TokenSpace, nodes: Iterable<Address>): TokenRing {
  return TokenRing.of(
    space,
    Array.from(nodes, (address) => ({ address, incarnation: 0 })),
  );
}
