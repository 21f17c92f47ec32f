/**
 * Returns the first integer from `low` up to but excluding `high` that passes `test`, or else `high`.
 * Once an integer passes, all higher ones must. The ring and the key index inline this loop for speed.
 */
export function binarySearch(low: number, high: number, test: (at: number) => boolean): number {
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (test(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
