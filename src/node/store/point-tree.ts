/**
 * A Merkle tree (Merkle, 1987) over the 32-bit token space. A leaf that grows too large splits into
 * 16 children, which moves only its own items. Each node holds the sum of its items' hashes instead
 * of a hash of its children. An update therefore touches only one path and no siblings, and a
 * digest can be computed for any range, not only for whole subtrees.
 */

import type { Arc } from '../ring/arcs';

/** Tokens range from 0 to `TOKEN_COUNT - 1`. */
export const POINTS = 0x1_0000_0000;

/** An item's token, and its hash as two 32-bit words. */
export interface Placed {
  readonly point: number;
  low: number;
  high: number;
}

/** The number of items, and the sums of their hash words modulo 2^32. */
export interface Sums {
  count: number;
  low: number;
  high: number;
}

/** A leaf with more items is split, unless it covers a single token. */
const ITEMS_MAX = 64;
/** A subtree this small collapses into a leaf. The gap to `ITEMS_MAX` prevents thrashing. */
const ITEMS_FEW = ITEMS_MAX / 4;
/** The token bits consumed at each level of the tree. */
const BITS = 4;
const PARTS = 1 << BITS;

class Part<T extends Placed> implements Sums {
  count = 0;
  low = 0;
  high = 0;
  /** Unordered; empty for an inner node. */
  items: T[] = [];
  parts: readonly Part<T>[] | undefined;
}

export class PointTree<T extends Placed> {
  private readonly whole = new Part<T>();

  add(item: T): void {
    let part = this.whole;
    let shift = 32 - BITS;
    change(part, 1, item);
    for (; part.parts !== undefined; shift -= BITS) {
      part = partAt(part.parts, item.point, shift);
      change(part, 1, item);
    }
    part.items.push(item);
    if (part.items.length > ITEMS_MAX && shift >= 0) cut(part, shift);
  }

  /** The item must be in the tree. */
  remove(item: T): void {
    let part = this.whole;
    change(part, -1, item);
    for (let shift = 32 - BITS; part.parts !== undefined; shift -= BITS) {
      if (part.count <= ITEMS_FEW) {
        part.items = itemsOf(part);
        part.parts = undefined;
      } else {
        part = partAt(part.parts, item.point, shift);
        change(part, -1, item);
      }
    }
    const { items } = part;
    items[items.indexOf(item)] = items.at(-1)!;
    items.pop();
  }

  /** Updates the hash of an item, which must be in the tree. */
  mark(item: T, low: number, high: number): void {
    let part = this.whole;
    const more = { low: low - item.low, high: high - item.high };
    addTo(part, 1, 0, more);
    for (let shift = 32 - BITS; part.parts !== undefined; shift -= BITS) {
      part = partAt(part.parts, item.point, shift);
      addTo(part, 1, 0, more);
    }
    item.low = low | 0;
    item.high = high | 0;
  }

  /**
   * Visits the items in a range one leaf at a time, in token order, until the visitor returns
   * false.
   */
  visit({ first, last }: Arc, visitor: (items: readonly T[], end: number) => boolean): void {
    let at = first;
    while (at <= last) {
      let part = this.whole;
      let width = POINTS;
      for (let shift = 32 - BITS; part.parts !== undefined; shift -= BITS) {
        part = partAt(part.parts, at, shift);
        width /= PARTS;
      }
      const end = at - (at % width) + width - 1;
      const isInside = ({ point }: T) => point >= first && point <= last;
      if (!visitor(part.items.filter(isInside), Math.min(end, last))) return;
      at = end + 1;
    }
  }

  /** The count and hash sums of the items in a range, in O(log n) time. */
  sumsOf({ first, last }: Arc): Sums {
    const sums = { count: 0, low: 0, high: 0 };
    this.addBefore(last + 1, 1, sums);
    this.addBefore(first, -1, sums);
    return sums;
  }

  private addBefore(end: number, sign: 1 | -1, sums: Sums): void {
    let part = this.whole;
    if (end === POINTS) {
      addTo(sums, sign, part.count, part);
      return;
    }
    for (let shift = 32 - BITS; part.parts !== undefined; shift -= BITS) {
      const next = partAt(part.parts, end, shift);
      for (const before of part.parts) {
        if (before === next) break;
        addTo(sums, sign, before.count, before);
      }
      part = next;
    }
    for (const item of part.items) if (item.point < end) addTo(sums, sign, 1, item);
  }
}

function partAt<T extends Placed>(
  parts: readonly Part<T>[],
  point: number,
  shift: number,
): Part<T> {
  return parts[(point >>> shift) & (PARTS - 1)]!;
}

function cut<T extends Placed>(part: Part<T>, shift: number): void {
  const parts = Array.from({ length: PARTS }, () => new Part<T>());
  for (const item of part.items) {
    const into = partAt(parts, item.point, shift);
    change(into, 1, item);
    into.items.push(item);
  }
  part.items = [];
  part.parts = parts;
}

function itemsOf<T extends Placed>({ parts, items }: Part<T>): T[] {
  return parts === undefined ? items : parts.flatMap((part) => itemsOf(part));
}

/** Adds an item to the sums, or subtracts it. */
function change(sums: Sums, sign: 1 | -1, item: Placed): void {
  addTo(sums, sign, 1, item);
}

function addTo(
  sums: Sums,
  sign: 1 | -1,
  count: number,
  { low, high }: Pick<Sums, 'low' | 'high'>,
): void {
  sums.count += sign * count;
  sums.low = (sums.low + sign * low) | 0;
  sums.high = (sums.high + sign * high) | 0;
}
