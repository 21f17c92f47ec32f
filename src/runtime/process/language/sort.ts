/**
 * Sorting, with the same calls of the comparator in every engine. The language leaves the order to
 * the engine if a comparator is inconsistent, as `() => Math.random() - 0.5` is.
 */

/** Its result goes through `Math.sign`, which rejects a big integer as the engine does. */
type Comparator = (a: unknown, b: unknown) => number;
/** Whether an item must move ahead of one that is now before it. */
type Overtakes = (later: unknown, earlier: unknown) => boolean;
type Sort = (this: unknown[], compare?: unknown) => unknown[];

/** Below this length, an array gets the order of Node.js, whatever the comparator. */
const MERGE_LENGTH_MIN = 64;
/** Below this length, `sort` in Node.js does not look for an ordered run, although `toSorted` does. */
const RUN_LENGTH_MIN = 8;

/** Returns the ordered run at the start, reversed if it is descending. */
function firstRun(items: unknown[], overtakes: Overtakes): unknown[] {
  const isDescending = overtakes(items[1], items[0]);
  let run = 2;
  while (run < items.length && overtakes(items[run], items[run - 1]) === isDescending) run++;
  return isDescending ? items.slice(0, run).reverse() : items.slice(0, run);
}

/** Inserts the items that follow the first run by binary search. */
function insertionSort(items: unknown[], overtakes: Overtakes, runLengthMin = 2): unknown[] {
  const sorted = items.length < runLengthMin ? items.slice(0, 1) : firstRun(items, overtakes);
  for (const item of items.slice(sorted.length)) {
    let low = 0;
    let high = sorted.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (overtakes(item, sorted[middle])) high = middle;
      else low = middle + 1;
    }
    sorted.splice(low, 0, item);
  }
  return sorted;
}

function mergeSort(items: unknown[], overtakes: Overtakes, lengthMin: number): unknown[] {
  if (items.length < lengthMin) return insertionSort(items, overtakes);
  const left = mergeSort(items.slice(0, items.length >> 1), overtakes, lengthMin);
  const right = mergeSort(items.slice(items.length >> 1), overtakes, lengthMin);
  let l = 0;
  let r = 0;
  return items.map(() =>
    l === left.length || (r < right.length && overtakes(right[r], left[l]))
      ? right[r++]
      : left[l++],
  );
}

function sortArray(array: unknown[], compare: Comparator, isCopy = false): unknown[] {
  const present: unknown[] = [];
  Array.prototype.forEach.call(array, (item) => present.push(item));
  const defined = present.filter((item) => item !== undefined);
  const overtakes: Overtakes = (a, b) => Math.sign(compare(a, b)) < 0;
  const sorted =
    isCopy || defined.length >= RUN_LENGTH_MIN
      ? mergeSort(defined, overtakes, MERGE_LENGTH_MIN)
      : insertionSort(defined, overtakes, RUN_LENGTH_MIN);
  // Undefined items follow the others, and holes come last.
  for (let i = 0; i < array.length; i++) {
    if (i < present.length) array[i] = sorted[i];
    else Reflect.deleteProperty(array, i);
  }
  return array;
}

/** As in Node.js, this only merges, and passes the earlier item first. */
function sortTypedArray(array: unknown[], compare: Comparator): unknown[] {
  const sorted = mergeSort([...array], (a, b) => Math.sign(compare(b, a)) > 0, 2);
  return Object.assign(array, sorted);
}

function replacements(
  prototype: object,
  sortWith: typeof sortArray,
  copy: (array: never) => unknown,
) {
  const owner = prototype as Record<'sort' | 'toSorted', Sort>;
  const { sort, toSorted } = owner;
  // The default order is consistent, and the engine rejects an invalid comparator.
  const own: typeof owner = {
    sort(compare) {
      if (typeof compare !== 'function') return sort.call(this, compare);
      return sortWith(this, compare as Comparator);
    },
    toSorted(compare) {
      if (typeof compare !== 'function') return toSorted.call(this, compare);
      return sortWith(copy(this as never) as unknown[], compare as Comparator, true);
    },
  };
  return { owner, own, native: { sort, toSorted } };
}

const TYPED_ARRAY = Object.getPrototypeOf(Uint8Array.prototype) as Uint8Array;
const ARRAYS = replacements(Array.prototype, sortArray, Array.from);
const TYPED_ARRAYS = replacements(TYPED_ARRAY, sortTypedArray, (array) =>
  TYPED_ARRAY.map.call(array, (item) => item),
);

/** The prototypes are shared with the simulator, so they have these methods only during a turn. */
export function useSort(version: 'own' | 'native'): void {
  ARRAYS.owner.sort = ARRAYS[version].sort;
  ARRAYS.owner.toSorted = ARRAYS[version].toSorted;
  TYPED_ARRAYS.owner.sort = TYPED_ARRAYS[version].sort;
  TYPED_ARRAYS.owner.toSorted = TYPED_ARRAYS[version].toSorted;
}
