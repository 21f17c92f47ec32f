/**
 * A Merkle tree (Merkle, 1987) over the 32-bit token space. A leaf that grows too large splits into
 * 16 children, which moves only its own items. Each node holds the sum of its items' hashes instead
 * of a hash of its children. An update therefore touches only one path and no siblings, and a
 * digest can be computed for any range, not only for whole subtrees.
 */

import type { TokenRange } from '../ring/placement/token-range';

/** Tokens range from 0 to `TOKEN_COUNT - 1`. */
export const TOKEN_COUNT = 0x1_0000_0000;

/** An item's token, and its hash as two 32-bit words. */
export interface MerkleItem {
  readonly point: number;
  low: number;
  high: number;
}

/** The number of items, and the sums of their hash words modulo 2^32. */
export interface HashSums {
  count: number;
  low: number;
  high: number;
}

/** A leaf with more items is split, unless it covers a single token. */
const ITEMS_MAX = 64;
/**
 * A subtree with at most this many items is merged into one leaf. The threshold is well below
 * `ITEMS_MAX`, to avoid repeated splitting and merging.
 */
const COLLAPSE_THRESHOLD = ITEMS_MAX / 4;
/** The token bits consumed at each level of the tree. */
const BITS = 4;
const FAN_OUT = 1 << BITS;

class TreeNode<T extends MerkleItem> implements HashSums {
  count = 0;
  low = 0;
  high = 0;
  /** A leaf's items, in no particular order. Empty for an inner node. */
  items: T[] = [];
  children: readonly TreeNode<T>[] | undefined;
}

export class MerkleTree<T extends MerkleItem> {
  private readonly root = new TreeNode<T>();

  add(item: T): void {
    let node = this.root;
    let shift = 32 - BITS;
    addItem(node, 1, item);
    for (; node.children !== undefined; shift -= BITS) {
      node = childAt(node.children, item.point, shift);
      addItem(node, 1, item);
    }
    node.items.push(item);
    if (node.items.length > ITEMS_MAX && shift >= 0) splitLeaf(node, shift);
  }

  /** Removes an item, which must be in the tree. */
  remove(item: T): void {
    let node = this.root;
    addItem(node, -1, item);
    for (let shift = 32 - BITS; node.children !== undefined; shift -= BITS) {
      if (node.count <= COLLAPSE_THRESHOLD) {
        node.items = itemsOf(node);
        node.children = undefined;
      } else {
        node = childAt(node.children, item.point, shift);
        addItem(node, -1, item);
      }
    }
    const { items } = node;
    items[items.indexOf(item)] = items.at(-1)!;
    items.pop();
  }

  /** Updates the hash of an item, which must be in the tree. */
  setHash(item: T, low: number, high: number): void {
    let node = this.root;
    const more = { low: low - item.low, high: high - item.high };
    addTo(node, 1, 0, more);
    for (let shift = 32 - BITS; node.children !== undefined; shift -= BITS) {
      node = childAt(node.children, item.point, shift);
      addTo(node, 1, 0, more);
    }
    item.low = low | 0;
    item.high = high | 0;
  }

  /**
   * Visits the items in a range one leaf at a time, in token order, until the visitor returns
   * false.
   */
  visit({ first, last }: TokenRange, visitor: (items: readonly T[], end: number) => boolean): void {
    let at = first;
    while (at <= last) {
      let node = this.root;
      let width = TOKEN_COUNT;
      for (let shift = 32 - BITS; node.children !== undefined; shift -= BITS) {
        node = childAt(node.children, at, shift);
        width /= FAN_OUT;
      }
      const end = at - (at % width) + width - 1;
      const isInside = ({ point }: T) => point >= first && point <= last;
      if (!visitor(node.items.filter(isInside), Math.min(end, last))) return;
      at = end + 1;
    }
  }

  /** The count and hash sums of the items in a range, in O(log n) time. */
  sumsOf({ first, last }: TokenRange): HashSums {
    const sums = { count: 0, low: 0, high: 0 };
    this.addBefore(last + 1, 1, sums);
    this.addBefore(first, -1, sums);
    return sums;
  }

  private addBefore(end: number, sign: 1 | -1, sums: HashSums): void {
    let node = this.root;
    if (end === TOKEN_COUNT) {
      addTo(sums, sign, node.count, node);
      return;
    }
    for (let shift = 32 - BITS; node.children !== undefined; shift -= BITS) {
      const next = childAt(node.children, end, shift);
      for (const before of node.children) {
        if (before === next) break;
        addTo(sums, sign, before.count, before);
      }
      node = next;
    }
    for (const item of node.items) if (item.point < end) addTo(sums, sign, 1, item);
  }
}

function childAt<T extends MerkleItem>(
  children: readonly TreeNode<T>[],
  point: number,
  shift: number,
): TreeNode<T> {
  return children[(point >>> shift) & (FAN_OUT - 1)]!;
}

function splitLeaf<T extends MerkleItem>(node: TreeNode<T>, shift: number): void {
  const children = Array.from({ length: FAN_OUT }, () => new TreeNode<T>());
  for (const item of node.items) {
    const into = childAt(children, item.point, shift);
    addItem(into, 1, item);
    into.items.push(item);
  }
  node.items = [];
  node.children = children;
}

function itemsOf<T extends MerkleItem>({ children, items }: TreeNode<T>): T[] {
  return children === undefined ? items : children.flatMap((node) => itemsOf(node));
}

/** Adds an item's hash and count to `sums` if `sign` is 1, or subtracts them if it is -1. */
function addItem(sums: HashSums, sign: 1 | -1, item: MerkleItem): void {
  addTo(sums, sign, 1, item);
}

function addTo(
  sums: HashSums,
  sign: 1 | -1,
  count: number,
  { low, high }: Pick<HashSums, 'low' | 'high'>,
): void {
  sums.count += sign * count;
  sums.low = (sums.low + sign * low) | 0;
  sums.high = (sums.high + sign * high) | 0;
}
