/**
 * Indexes a replica's keys by token, so that a range can be listed without scanning all keys. If
 * the ring has few positions, many keys share each one. The index therefore extends a key's ring
 * position to a 32-bit token by appending bits of a second hash. Tokens sort in the same order as
 * positions, so a range of positions maps to one range of tokens.
 */

import { Digest } from '../../fields';
import { HashTrie } from '../../hash-trie';
import type { TokenRange } from '../../ring/placement/token-range';
import type { TokenSpace } from '../../ring/placement/token-space';
import { type MerkleItem, TOKEN_COUNT, MerkleTree, type HashSums } from './merkle-tree';

interface Entry extends MerkleItem {
  readonly key: string;
  /** The key's position in insertion order. */
  readonly order: number;
}

export class KeyIndex {
  private readonly entries = new HashTrie<Entry>();
  private readonly tree = new MerkleTree<Entry>();
  private readonly tokensPerPosition: number;
  private readonly digest = new Digest();
  private added = 0;

  constructor(private readonly space: Pick<TokenSpace, 'size' | 'positionOf'>) {
    this.tokensPerPosition = TOKEN_COUNT / space.size;
  }

  get size(): number {
    return this.entries.size;
  }

  /** Adds a key to the index, unless it is already there. */
  add(key: string): void {
    if (this.entries.has(key)) return;
    const entry = { key, point: this.computeToken(key), order: ++this.added, low: 0, high: 0 };
    this.entries.set(key, entry);
    this.tree.add(entry);
  }

  /** Removes a key from the index, if it is there. */
  remove(key: string): void {
    const entry = this.entries.get(key);
    if (entry === undefined) return;
    this.entries.delete(key);
    this.tree.remove(entry);
  }

  /** Sets the 64-bit hash of an indexed key, which is initially 0. */
  setHash(key: string, low: number, high: number): void {
    this.tree.setHash(this.entries.get(key)!, low, high);
  }

  /** The number of keys in a token range, and the sums of their hashes. */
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

  /**
   * Splits token ranges in two for batch processing. `first` covers about `keys` keys, and `rest`
   * covers the remaining tokens. `first` ends on a Merkle tree leaf boundary, so it may hold more
   * keys than requested.
   * @param keys the batch size; at least 1
   */
  splitRanges(
    ranges: readonly TokenRange[],
    keys: number,
  ): { first: TokenRange[]; rest: TokenRange[] } {
    const first: TokenRange[] = [];
    const rest: TokenRange[] = [];
    let left = keys;
    for (const range of ranges) {
      let end = range.first - 1;
      if (left > 0) {
        this.tree.visit(range, (entries, last) => {
          left -= entries.length;
          end = last;
          return left > 0;
        });
        first.push({ first: range.first, last: end });
      }
      if (end < range.last) rest.push({ first: end + 1, last: range.last });
    }
    return { first, rest };
  }

  /** Calls the visitor with each key in a token range and its token, in no particular order. */
  visit(range: TokenRange, visitor: (key: string, point: number) => void): void {
    this.tree.visit(range, (entries) => {
      for (const { key, point } of entries) visitor(key, point);
      return true;
    });
  }

  /** Converts a range of ring positions to a token range. */
  toTokenRange({ first, last }: TokenRange): TokenRange {
    const { tokensPerPosition } = this;
    return { first: first * tokensPerPosition, last: (last + 1) * tokensPerPosition - 1 };
  }

  /**
   * Returns the 32-bit token of a key, whether or not it is indexed. Tokens of indexed keys are
   * cached.
   */
  tokenOf(key: string): number {
    return this.entries.get(key)?.point ?? this.computeToken(key);
  }

  private computeToken(key: string): number {
    const { space, tokensPerPosition, digest } = this;
    const position = space.positionOf(key);
    if (tokensPerPosition === 1) return position;
    digest.reset();
    digest.addText(key);
    // Take the token's low bits from the high bits of the hash, because those depend on every
    // character of the key.
    const rest = Math.floor((digest.low >>> 0) / space.size);
    return position * tokensPerPosition + rest;
  }
}
