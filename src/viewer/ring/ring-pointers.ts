/** Judges each pointer of a plug-in's ring against the order of the positions. */

import { pluralize } from '../../common/pluralize';
import { type Address, nodeName } from '../../host/base/address';
import type { PlacedNode } from '../worker/protocol';

export interface Pointer {
  readonly from: Address;
  readonly to: Address;
  /** `next` and `skips` lead to a node's first live successor, and `dead` to those before it. */
  readonly kind: 'next' | 'skips' | 'dead' | 'other';
}

const NAMES_MAX = 5;

/** @param ring in the order of position */
export function pointersOf(ring: readonly PlacedNode[]): Pointer[] {
  const members = ring.filter(({ successors }) => successors.length > 0).map(({ node }) => node);
  const next = new Map(members.map((node, i) => [node, members[(i + 1) % members.length]]));
  return ring.flatMap(({ node: from, successors, pointers }) => {
    const best = successors.findIndex((to) => next.has(to));
    return [...successors, ...pointers].map((to, i): Pointer => {
      if (i === best) return { from, to, kind: to === next.get(from) ? 'next' : 'skips' };
      return { from, to, kind: i < (best < 0 ? successors.length : best) ? 'dead' : 'other' };
    });
  });
}

/** The text equivalent of the pointers: the cycles that they form, and what is wrong. */
export function describePointers(pointers: readonly Pointer[]): string {
  const of = (...kinds: Pointer['kind'][]) => pointers.filter(({ kind }) => kinds.includes(kind));
  if (of('other').length === pointers.length) return '';
  const best = new Map(of('next', 'skips').map(({ from, to }) => [from, to]));
  const seen = new Set<Address>();
  const sizes: number[] = [];
  for (const start of best.keys()) {
    const path: Address[] = [];
    let node = start;
    for (; best.has(node) && !seen.has(node); node = best.get(node)!) {
      seen.add(node);
      path.push(node);
    }
    if (path.includes(node)) sizes.push(path.length - path.indexOf(node));
  }
  const list = (label: string, some: readonly Pointer[]) => {
    const names = [...new Set(some.map(({ from }) => nodeName(from)))];
    const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
    return names.length === 0 ? '' : ` ${label}: ${names.slice(0, NAMES_MAX).join(', ')}${more}.`;
  };
  const rings =
    sizes.length === 1
      ? `One ring of ${pluralize(sizes[0]!, 'node')}.`
      : sizes.length === 0
        ? 'No ring.'
        : `${sizes.length} separate rings.`;
  const stranded = of('dead').filter(({ from }) => !best.has(from));
  return (
    rings +
    list('No live successor (red)', stranded) +
    list('Skipping a member (amber)', of('skips'))
  );
}
