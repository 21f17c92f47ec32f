/**
 * A Merkle tree (Merkle, 1987) over the 32-bit token space. A leaf that grows too large splits into
 * 16 children, which moves only its own items. Each node holds the sum of its items' hashes instead
 * of a hash of its children. An update therefore touches only one path and no siblings, and a
 * digest can be computed for any range, not only for whole subtrees.
 */

import type { TokenRange } from '../ring/placement/token-range';
import { knob, type KnobSource } from '../../host/knob';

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
const ITEMS_MAX = knob('indexLeafKeys', 64, 1);
/**
 * A subtree with at most this share of `ITEMS_MAX` is merged into one leaf. It is well below 1, to
 * avoid repeated splitting and merging.
 */
const COLLAPSE_SHARE = 1 / 4;
/** The token bits consumed at each level of the tree. */
const BITS = 4;
const FAN_OUT = 1 << BITS;

class TreeNode<T extends MerkleItem> implements HashSums {
  count = 0;
  low = 0;
  high = 0;
  /** A leaf's items, in no particular order. Empty for an inner node. */
  items: T[] = [];
  /** The token of each item as a signed integer, so that a search need not load the items. */
  points: number[] = [];
  children: readonly TreeNode<T>[] | undefined;
}

export class MerkleTree<T extends MerkleItem> {
  private readonly root = new TreeNode<T>();
  private readonly itemsMax: number;

  constructor(host: KnobSource = {}) {
    this.itemsMax = ITEMS_MAX.on(host);
  }

  get size(): number {
    return this.root.count;
  }

  add(item: T): void {
    let node = this.root;
    let shift = 32 - BITS;
    addItem(node, 1, item);
    for (; node.children !== undefined; shift -= BITS) {
      node = childAt(node.children, item.point, shift);
      addItem(node, 1, item);
    }
    append(node, item);
    if (node.items.length > this.itemsMax && shift >= 0) splitLeaf(node, shift);
  }

  /** Returns the item with this token that matches, if there is one. */
  find(point: number, isMatch: (item: T) => boolean): T | undefined {
    let node = this.root;
    for (let shift = 32 - BITS; node.children !== undefined; shift -= BITS)
      node = childAt(node.children, point, shift);
    const { points, items } = node;
    for (let i = 0; i < points.length; i++)
      if (points[i] === (point | 0) && isMatch(items[i]!)) return items[i];
    return undefined;
  }

  /** Removes an item, which must be in the tree. */
  remove(item: T): void {
    let node = this.root;
    addItem(node, -1, item);
    for (let shift = 32 - BITS; node.children !== undefined; shift -= BITS) {
      if (node.count <= this.itemsMax * COLLAPSE_SHARE) {
        for (const each of itemsOf(node)) append(node, each);
        node.children = undefined;
      } else {
        node = childAt(node.children, item.point, shift);
        addItem(node, -1, item);
      }
    }
    const { items, points } = node;
    const index = items.indexOf(item);
    items[index] = items.at(-1)!;
    points[index] = points.at(-1)!;
    items.pop();
    points.pop();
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
      const { items, points } = node;
      const isInside = (_: T, i: number) => points[i]! >>> 0 >= first && points[i]! >>> 0 <= last;
      if (!visitor(items.filter(isInside), Math.min(end, last))) return;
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
    const { items, points } = node;
    for (let i = 0; i < items.length; i++)
      if (points[i]! >>> 0 < end) addItem(sums, sign, items[i]!);
  }
}

function childAt<T extends MerkleItem>(
  children: readonly TreeNode<T>[],
  point: number,
  shift: number,
): TreeNode<T> {
  return children[(point >>> shift) & (FAN_OUT - 1)]!;
}

function append<T extends MerkleItem>(leaf: TreeNode<T>, item: T): void {
  leaf.items.push(item);
  leaf.points.push(item.point | 0);
}

function splitLeaf<T extends MerkleItem>(node: TreeNode<T>, shift: number): void {
  const children = Array.from({ length: FAN_OUT }, () => new TreeNode<T>());
  for (const item of node.items) {
    const into = childAt(children, item.point, shift);
    addItem(into, 1, item);
    append(into, item);
  }
  node.items = [];
  node.points = [];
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
