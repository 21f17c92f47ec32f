/**
 * Indexes a replica's keys by token, so that a range can be listed without scanning all keys. A
 * small ring, such as the course's, has many keys at each position. The index therefore extends a
 * key's ring position to a 32-bit token by appending bits of a second hash. Tokens sort in the same
 * order as positions, so a range of positions maps to one range of tokens.
 */

import { Digest } from '../fields';
import { HashTrie } from '../hash-trie';
import type { Arc } from '../ring/arcs';
import type { RingSpace } from '../ring/ring-space';
import { type Placed, POINTS, PointTree, type Sums } from './point-tree';

interface Entry extends Placed {
  readonly key: string;
  /** Increases with each key added. */
  readonly order: number;
}

export class KeyIndex {
  private readonly entries = new HashTrie<Entry>();
  private readonly tree = new PointTree<Entry>();
  private readonly pointsPerPosition: number;
  private readonly digest = new Digest();
  private added = 0;

  constructor(private readonly space: Pick<RingSpace, 'size' | 'positionOf'>) {
    this.pointsPerPosition = POINTS / space.size;
  }

  get size(): number {
    return this.entries.size;
  }

  /** Does nothing if the key is already indexed. */
  add(key: string): void {
    if (this.entries.has(key)) return;
    const entry = { key, point: this.place(key), order: ++this.added, low: 0, high: 0 };
    this.entries.set(key, entry);
    this.tree.add(entry);
  }

  /** Does nothing if the key is not indexed. */
  remove(key: string): void {
    const entry = this.entries.get(key);
    if (entry === undefined) return;
    this.entries.delete(key);
    this.tree.remove(entry);
  }

  /** Sets the 64-bit hash of an indexed key, which is initially 0. */
  mark(key: string, low: number, high: number): void {
    this.tree.mark(this.entries.get(key)!, low, high);
  }

  /** The number of keys in a token range, and the sums of their hashes. */
  sumsOf(points: Arc): Sums {
    return this.tree.sumsOf(points);
  }

  /** The keys in disjoint token ranges, in insertion order. */
  keysIn(arcs: readonly Arc[]): string[] {
    const found: Entry[] = [];
    for (const points of arcs) {
      this.tree.visit(points, (entries) => {
        for (const entry of entries) found.push(entry);
        return true;
      });
    }
    return found.sort((a, b) => a.order - b.order).map(({ key }) => key);
  }

  /**
   * Splits token ranges in two. `first` covers `keys` keys, rounded up to the end of a tree leaf,
   * or all keys if there are fewer.
   * @param keys at least 1
   */
  cut(arcs: readonly Arc[], keys: number): { first: Arc[]; rest: Arc[] } {
    const first: Arc[] = [];
    const rest: Arc[] = [];
    let left = keys;
    for (const arc of arcs) {
      let end = arc.first - 1;
      if (left > 0) {
        this.tree.visit(arc, (entries, last) => {
          left -= entries.length;
          end = last;
          return left > 0;
        });
        first.push({ first: arc.first, last: end });
      }
      if (end < arc.last) rest.push({ first: end + 1, last: arc.last });
    }
    return { first, rest };
  }

  /** Calls the visitor with each key in a token range and its token, in no particular order. */
  visit(points: Arc, visitor: (key: string, point: number) => void): void {
    this.tree.visit(points, (entries) => {
      for (const { key, point } of entries) visitor(key, point);
      return true;
    });
  }

  /** Converts a range of ring positions to a token range. */
  pointsOf({ first, last }: Arc): Arc {
    const { pointsPerPosition } = this;
    return { first: first * pointsPerPosition, last: (last + 1) * pointsPerPosition - 1 };
  }

  /** The token of any key. Tokens of indexed keys are cached. */
  pointOf(key: string): number {
    return this.entries.get(key)?.point ?? this.place(key);
  }

  private place(key: string): number {
    const { space, pointsPerPosition, digest } = this;
    const position = space.positionOf(key);
    if (pointsPerPosition === 1) return position;
    digest.reset();
    digest.addText(key);
    // Use the high bits, because they depend on every character of the key.
    const rest = Math.floor((digest.low >>> 0) / space.size);
    return position * pointsPerPosition + rest;
  }
}
