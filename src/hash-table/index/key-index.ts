/** A token index in memory. */

import type { TokenRange } from '../ring/placement/token-range';
import { type MerkleItem, MerkleTree, type HashSums } from './merkle-tree';
import { type KeySpace, TokenIndex } from './token-index';
import { knob, type KnobSource } from '../../host/knob';

interface Entry extends MerkleItem {
  readonly key: string;
  /** The key's position in insertion order. */
  readonly order: number;
}

/** Bounds the list of keys that wait to be indexed. */
const WAITING_MAX = knob('indexWaitingKeys', 16_384, 1);

export class KeyIndex extends TokenIndex {
  private readonly indexed: MerkleTree<Entry>;
  /**
   * Keys wait until the index is read. Without anti-entropy, that takes a ring change. With it, each
   * key is indexed at once, when its hash is set.
   */
  private readonly waiting: string[] = [];
  private added = 0;

  constructor(
    space: KeySpace,
    private readonly host: KnobSource = {},
  ) {
    super(space);
    this.indexed = new MerkleTree(host);
  }

  get size(): number {
    return this.tree.size;
  }

  /** Adds a key to the index, unless it is already there. */
  override add(key: string): void {
    if (this.waiting.push(key) === WAITING_MAX.on(this.host)) this.indexWaitingKeys();
  }

  /** Removes a key from the index, if it is there. */
  override remove(key: string): void {
    const entry = this.entryOf(key);
    if (entry !== undefined) this.tree.remove(entry);
  }

  /** Sets the 64-bit hash of an indexed key, which is initially 0. */
  override setHash(key: string, low: number, high: number): void {
    this.tree.setHash(this.entryOf(key)!, low, high);
  }

  sumsOf(range: TokenRange): HashSums {
    return this.tree.sumsOf(range);
  }

  /** The keys in disjoint token ranges, in insertion order. */
  keysIn(ranges: readonly TokenRange[]): string[] {
    const found: Entry[] = [];
    for (const range of ranges) {
      this.tree.visit(range, (entries) => {
        for (const entry of entries) found.push(entry);
        return true;
      });
    }
    return found.sort((a, b) => a.order - b.order).map(({ key }) => key);
  }

  visit(range: TokenRange, visitor: (key: string, point: number) => void): void {
    this.tree.visit(range, (entries) => {
      for (const { key, point } of entries) visitor(key, point);
      return true;
    });
  }

  private get tree(): MerkleTree<Entry> {
    if (this.waiting.length > 0) this.indexWaitingKeys();
    return this.indexed;
  }

  private indexWaitingKeys(): void {
    for (const key of this.waiting.splice(0)) {
      const point = this.tokenOf(key);
      if (this.entryOf(key, point) === undefined)
        this.indexed.add({ key, point, order: ++this.added, low: 0, high: 0 });
    }
  }

  private entryOf(key: string, point = this.tokenOf(key)): Entry | undefined {
    return this.tree.find(point, (entry) => entry.key === key);
  }

  /** The prefix ends on the boundary of a Merkle tree leaf. */
  protected measure(range: TokenRange, keys: number): { count: number; last: number } {
    const prefix = { count: 0, last: range.first - 1 };
    this.tree.visit(range, (entries, last) => {
      prefix.count += entries.length;
      prefix.last = last;
      return prefix.count < keys;
    });
    return prefix;
  }
}
