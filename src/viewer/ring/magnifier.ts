/** Magnifies the arcs around the selected key, for a ring whose arcs are too short to read. */

import type { TokenRing } from '../../hash-table/ring/placement/token-ring';
import { nodeName } from '../../host/base/address';
import { element } from '../ui/dom';
import { hueStyle } from './arcs';
import type { TokenWalk } from './key-card';

/** A ring with up to this many tokens needs no magnifier. */
const TOKENS_MAX = 24;
/** How far the magnifier reaches beyond the key and its last replica, in arcs of average length. */
const REACH = 1.5;

/** Returns the arcs from left to right, and then the key's mark. */
export function magnify(ring: TokenRing, { position, tokens }: TokenWalk): HTMLElement[] {
  if (ring.tokenCount <= TOKENS_MAX) return [];
  const { size } = ring.space;
  const reach = Math.ceil((REACH * size) / ring.tokenCount);
  const start = (position - reach + size) % size;
  const length = Math.min(size, 2 * reach + ((tokens.at(-1)!.token - position + size) % size));
  const arcs = [];
  for (let offset = 0; offset < length;) {
    const from = (start + offset) % size;
    const { token, owner } = ring.walkFrom(from, 1)[0]!;
    const span = Math.min(length - offset, ((token - from + size) % size) + 1);
    const arc = element('span', '', element('span', '', nodeName(owner.address)));
    arc.style.cssText = `${hueStyle(owner.address)}; width: ${(100 * span) / length}%`;
    arc.title = nodeName(owner.address);
    arcs.push(arc);
    offset += span;
  }
  const mark = element('b', 'accent', '◆');
  mark.style.left = `${(100 * reach) / length}%`;
  return [...arcs, mark];
}
