/**
 * A string-keyed map that grows incrementally. A native Map with a million keys rehashes all of
 * them at once, which blocks a node for too long. Here a full Map splits into 16 children by the
 * next bits of the key hash (a burst trie; Heinz, Zobel and Williams, 2002).
 */

import { murmur3 } from './murmur3';

/**
 * The maximum number of keys in a leaf before it splits. All leaves fill up at about the same time,
 * so a small limit keeps the pauses for splitting short.
 */
const KEYS_MAX = 1_024;
const HASH_BITS = 32;
const BITS = 4;
const FAN_OUT = 1 << BITS;

/** Has no entries of its own once it has split into children. */
class TrieNode<V> extends Map<string, V> {
  children: readonly TrieNode<V>[] | undefined;

  /** @param shift the number of bits of a hash that lead to this trie node */
  constructor(readonly shift: number) {
    super();
  }
}

export class HashTrie<V> {
  private readonly root = new TrieNode<V>(0);
  private count = 0;

  get size(): number {
    return this.count;
  }

  has(key: string): boolean {
    return this.leafOf(key).has(key);
  }

  get(key: string): V | undefined {
    return this.leafOf(key).get(key);
  }

  set(key: string, value: V): void {
    const entries = this.leafOf(key);
    const before = entries.size;
    entries.set(key, value);
    this.count += entries.size - before;
    if (entries.size > KEYS_MAX) split(entries);
  }

  /** Deletes a key. Returns false if it was not present. */
  delete(key: string): boolean {
    const isDeleted = this.leafOf(key).delete(key);
    if (isDeleted) this.count--;
    return isDeleted;
  }

  /**
   * Iterates over all entries. Small maps, which have not split yet, iterate in insertion order.
   * Entries added during iteration may or may not be visited. A key is visited twice only if it is
   * deleted and added again.
   */
  [Symbol.iterator](): Generator<readonly [string, V], void> {
    return entriesOf(this.root);
  }

  *keys(): Generator<string, void> {
    for (const [key] of this) yield key;
  }

  private leafOf(key: string): TrieNode<V> {
    let part = this.root;
    // A small map consists of a single leaf, so there is no need to hash the key.
    if (part.children === undefined) return part;
    const hash = murmur3(key);
    while (part.children !== undefined) part = childAt(part.children, hash, part.shift);
    return part;
  }
}

function split<V>(part: TrieNode<V>): void {
  const { shift } = part;
  // Keys with identical hashes cannot be split any further.
  if (shift === HASH_BITS) return;
  const children = Array.from({ length: FAN_OUT }, () => new TrieNode<V>(shift + BITS));
  for (const [each, value] of part) {
    childAt(children, murmur3(each), shift).set(each, value);
  }
  part.clear();
  part.children = children;
}

function childAt<V>(children: readonly TrieNode<V>[], hash: number, shift: number): TrieNode<V> {
  return children[(hash >>> shift) & (FAN_OUT - 1)]!;
}

function* entriesOf<V>(part: TrieNode<V>): Generator<readonly [string, V], void> {
  const { size } = part;
  const visited: string[] = [];
  for (const entry of part) {
    // Visit no more entries than the leaf had at the start, so that concurrent inserts cannot
    // prolong the iteration forever.
    if (visited.length === size) break;
    visited.push(entry[0]);
    yield entry;
  }
  if (part.children === undefined) return;
  // The leaf may have split during iteration. Skip the keys already visited, because repeating them
  // could double the size of a snapshot.
  const skipped = new Set(visited);
  for (const each of part.children) {
    for (const entry of entriesOf(each)) if (!skipped.has(entry[0])) yield entry;
  }
}
