/**
 * Indexes a replica's keys by token, so that a range can be listed without scanning all keys. If
 * the ring has few positions, many keys share each one. The index therefore extends a key's ring
 * position to a 32-bit token by appending bits of a second hash. Tokens sort in the same order as
 * positions, so a range of positions maps to one range of tokens.
 */

import { Digest } from '../../host/base/fields';
import type { TokenRange } from '../ring/placement/token-range';
import type { TokenSpace } from '../ring/placement/token-space';
import { type HashSums, TOKEN_COUNT } from './merkle-tree';

export type KeySpace = Pick<TokenSpace, 'size' | 'positionOf'>;

export abstract class TokenIndex {
  abstract readonly size: number;
  private readonly tokensPerPosition: number;
  private readonly digest = new Digest();

  constructor(private readonly space: KeySpace) {
    this.tokensPerPosition = TOKEN_COUNT / space.size;
  }

  /** Adds a key. An index that storage maintains lacks this method, `remove` and `setHash`. */
  add?(key: string): void;
  remove?(key: string): void;
  setHash?(key: string, low: number, high: number): void;

  /** The number of keys in a token range, and the sums of their hashes. */
  abstract sumsOf(range: TokenRange): HashSums;

  /** The keys in disjoint token ranges. */
  abstract keysIn(ranges: readonly TokenRange[]): string[];

  /** Calls the visitor with each key in a token range and its token, in no particular order. */
  abstract visit(range: TokenRange, visitor: (key: string, point: number) => void): void;

  /**
   * Splits token ranges in two for batch processing. `first` covers about `keys` keys, and `rest`
   * covers the remaining tokens. `first` may hold somewhat more keys than requested.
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
        const { count, last } = this.measure(range, left);
        left -= count;
        end = last;
        first.push({ first: range.first, last });
      }
      if (end < range.last) rest.push({ first: end + 1, last: range.last });
    }
    return { first, rest };
  }

  /** Converts a range of ring positions to a token range. */
  toTokenRange({ first, last }: TokenRange): TokenRange {
    const { tokensPerPosition } = this;
    return { first: first * tokensPerPosition, last: (last + 1) * tokensPerPosition - 1 };
  }

  /** Returns the 32-bit token of a key, whether or not it is indexed. */
  tokenOf(key: string): number {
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

  /**
   * Returns the last token and the key count of a prefix of the range that holds at least `keys`
   * keys, or of the whole range if it holds fewer.
   */
  protected abstract measure(range: TokenRange, keys: number): { count: number; last: number };
}
