/** Yields candidates, is told whether each reproduces the failure, and returns the smallest. */
export type Search<T> = Generator<T, T, boolean>;

/**
 * Finds a 1-minimal sublist by delta debugging: tries to remove all items, then halves, and finally
 * single items.
 */
export function* minimize<T>(items: readonly T[]): Search<readonly T[]> {
  let kept = items;
  let size = kept.length;
  while (kept.length > 0) {
    const before = kept.length;
    for (let from = 0; from < kept.length;) {
      const rest = kept.toSpliced(from, size);
      if (yield rest) kept = rest;
      else from += size;
    }
    // Stop once a round of single-item removals removes nothing. After any removal, another item
    // may have become unnecessary.
    if (size === 1 && kept.length === before) break;
    size = Math.max(1, Math.min(Math.ceil(size / 2), kept.length));
  }
  return kept;
}

/**
 * Like `minimize`, but tries no item, then each item alone from the last to the first, and then
 * removes one at a time. An item that never changes the answer does not change the result.
 */
export function* minimizeSingly<T>(items: readonly T[]): Search<readonly T[]> {
  for (const few of [[], ...items.map((item) => [item]).reverse()])
    if (few.length === items.length || (yield few)) return few;
  let kept = items;
  for (let before = Infinity; kept.length < before;) {
    before = kept.length;
    for (const item of kept) {
      const rest = kept.filter((other) => other !== item);
      if (yield rest) kept = rest;
    }
  }
  return kept;
}

/** Finds the smallest integer that reproduces the failure by binary search. */
export function* bisect(tooSmall: number, largeEnough: number): Search<number> {
  let low = tooSmall;
  let high = largeEnough;
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (yield middle) high = middle;
    else low = middle;
  }
  return high;
}
