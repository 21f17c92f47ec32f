/** Set operations on token ranges. A normalized list of ranges is sorted and disjoint. */

/**
 * An inclusive range of ring positions. Ranges never wrap around; a wrapping range is split in two.
 * Sets of node addresses use the same representation.
 */
export interface TokenRange {
  readonly first: number;
  readonly last: number;
}

/** Sorts ranges and merges those that overlap or are adjacent. */
export function mergeRanges(ranges: readonly TokenRange[]): TokenRange[] {
  const merged: TokenRange[] = [];
  for (const range of [...ranges].sort((a, b) => a.first - b.first)) {
    const before = merged.at(-1);
    if (before === undefined || range.first > before.last + 1) merged.push(range);
    else if (range.last > before.last)
      merged[merged.length - 1] = { first: before.first, last: range.last };
  }
  return merged;
}

/** The positions in (after, upTo], clockwise. Equal bounds mean the whole ring. */
export function rangesBetween(after: number, upTo: number, size: number): TokenRange[] {
  if (after < upTo) return [{ first: after + 1, last: upTo }];
  const ends: TokenRange[] = [{ first: 0, last: upTo }];
  if (after < size - 1) ends.push({ first: after + 1, last: size - 1 });
  return ends;
}

/** Whether a normalized list of ranges contains a position. */
export function rangesContain(ranges: readonly TokenRange[], position: number): boolean {
  let low = 0;
  let high = ranges.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (ranges[middle]!.last < position) low = middle + 1;
    else high = middle;
  }
  return low < ranges.length && ranges[low]!.first <= position;
}

/** The number of positions in a list of disjoint ranges. */
export function countPositions(ranges: readonly TokenRange[]): number {
  return ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0);
}

/** Removes one range from a list of ranges, preserving their order. */
export function subtractRange(
  ranges: readonly TokenRange[],
  { first, last }: TokenRange,
): TokenRange[] {
  const rest: TokenRange[] = [];
  for (const range of ranges) {
    if (range.first < first)
      rest.push({ first: range.first, last: Math.min(range.last, first - 1) });
    if (range.last > last) rest.push({ first: Math.max(range.first, last + 1), last: range.last });
  }
  return rest;
}

/** The intersection of two normalized lists. The result is normalized too. */
export function intersectRanges(a: readonly TokenRange[], b: readonly TokenRange[]): TokenRange[] {
  const common: TokenRange[] = [];
  for (let i = 0, k = 0; i < a.length && k < b.length;) {
    const first = Math.max(a[i]!.first, b[k]!.first);
    const last = Math.min(a[i]!.last, b[k]!.last);
    if (first <= last) common.push({ first, last });
    if (a[i]!.last === last) i++;
    else k++;
  }
  return common;
}
