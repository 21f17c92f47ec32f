/** Set operations on token ranges. A normalized list of ranges is sorted and disjoint. */

/**
 * An inclusive range of ring positions. Ranges never wrap around; a wrapping range is split in two.
 * Sets of node addresses use the same representation.
 */
export interface Arc {
  readonly first: number;
  readonly last: number;
}

/** Sorts ranges and merges those that overlap or are adjacent. */
export function mergeArcs(arcs: readonly Arc[]): Arc[] {
  const merged: Arc[] = [];
  for (const arc of [...arcs].sort((a, b) => a.first - b.first)) {
    const before = merged.at(-1);
    if (before === undefined || arc.first > before.last + 1) merged.push(arc);
    else if (arc.last > before.last)
      merged[merged.length - 1] = { first: before.first, last: arc.last };
  }
  return merged;
}

/** The positions in (after, upTo], clockwise. Equal bounds mean the whole ring. */
export function arcsBetween(after: number, upTo: number, size: number): Arc[] {
  if (after < upTo) return [{ first: after + 1, last: upTo }];
  const ends: Arc[] = [{ first: 0, last: upTo }];
  if (after < size - 1) ends.push({ first: after + 1, last: size - 1 });
  return ends;
}

/** Whether a normalized list of ranges contains a position. */
export function arcsHold(arcs: readonly Arc[], position: number): boolean {
  let low = 0;
  let high = arcs.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (arcs[middle]!.last < position) low = middle + 1;
    else high = middle;
  }
  return low < arcs.length && arcs[low]!.first <= position;
}

/** The number of positions in a list of disjoint ranges. */
export function positionsIn(arcs: readonly Arc[]): number {
  return arcs.reduce((sum, { first, last }) => sum + last - first + 1, 0);
}

/** Removes one range from a list of ranges, preserving their order. */
export function arcsWithout(arcs: readonly Arc[], { first, last }: Arc): Arc[] {
  const rest: Arc[] = [];
  for (const arc of arcs) {
    if (arc.first < first) rest.push({ first: arc.first, last: Math.min(arc.last, first - 1) });
    if (arc.last > last) rest.push({ first: Math.max(arc.first, last + 1), last: arc.last });
  }
  return rest;
}

/** The intersection of two normalized lists. The result is normalized too. */
export function commonArcs(a: readonly Arc[], b: readonly Arc[]): Arc[] {
  const common: Arc[] = [];
  for (let i = 0, k = 0; i < a.length && k < b.length;) {
    const first = Math.max(a[i]!.first, b[k]!.first);
    const last = Math.min(a[i]!.last, b[k]!.last);
    if (first <= last) common.push({ first, last });
    if (a[i]!.last === last) i++;
    else k++;
  }
  return common;
}
