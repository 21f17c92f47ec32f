/**
 * A map by strings that grows a part at a time: a Map of a million keys moves all of them at once when it grows,
 * which takes longer than a node may be at one thing. Here a Map that holds much bursts into sixteen, by the next
 * bits of the keys' hashes (a burst trie; Heinz, Zobel and Williams, 2002).
 */

import { murmur3 } from './ring/murmur3';

/** With more keys a Map bursts; all do at about the same time, so that large ones would move many keys at once. */
const KEYS_MAX = 1_024;
const HASH_BITS = 32;
const BITS = 4;
const PARTS = 1 << BITS;

interface Part<V> {
  /** Empty once it has burst. */
  readonly entries: Map<string, V>;
  parts: readonly Part<V>[] | undefined;
}

export class HashTrie<V> {
  private readonly whole = emptyPart<V>();
  private count = 0;

  get size(): number {
    return this.count;
  }

  has(key: string): boolean {
    return this.entriesFor(key).has(key);
  }

  get(key: string): V | undefined {
    return this.entriesFor(key).get(key);
  }

  set(key: string, value: V): void {
    const entries = this.entriesFor(key);
    const before = entries.size;
    entries.set(key, value);
    this.count += entries.size - before;
    if (entries.size > KEYS_MAX) this.burst(key);
  }

  /** Returns false for a key that is not there. */
  delete(key: string): boolean {
    const isDeleted = this.entriesFor(key).delete(key);
    if (isDeleted) this.count--;
    return isDeleted;
  }

  /**
   * All that is there, in the order in which it was added unless there is much. Of what comes meanwhile some is
   * shown, and only a key that is deleted and added again may be shown twice.
   */
  [Symbol.iterator](): Generator<readonly [string, V], void> {
    return entriesOf(this.whole);
  }

  *keys(): Generator<string, void> {
    for (const [key] of this) yield key;
  }

  private entriesFor(key: string): Map<string, V> {
    // Of few keys no hash is needed.
    return this.whole.parts === undefined ? this.whole.entries : this.partFor(key).part.entries;
  }

  private partFor(key: string): { part: Part<V>; shift: number } {
    const hash = murmur3(key);
    let part = this.whole;
    let shift = 0;
    for (; part.parts !== undefined; shift += BITS) part = partAt(part.parts, hash, shift);
    return { part, shift };
  }

  /** Has the part of a key burst. */
  private burst(key: string): void {
    const { part, shift } = this.partFor(key);
    // Nothing tells keys apart that all have one hash.
    if (shift === HASH_BITS) return;
    const parts = Array.from({ length: PARTS }, () => emptyPart<V>());
    for (const [each, value] of part.entries) {
      partAt(parts, murmur3(each), shift).entries.set(each, value);
    }
    part.entries.clear();
    part.parts = parts;
  }
}

function emptyPart<V>(): Part<V> {
  return { entries: new Map(), parts: undefined };
}

function partAt<V>(parts: readonly Part<V>[], hash: number, shift: number): Part<V> {
  return parts[(hash >>> shift) & (PARTS - 1)]!;
}

function* entriesOf<V>(part: Part<V>): Generator<readonly [string, V], void> {
  const { size } = part.entries;
  const shown: string[] = [];
  for (const entry of part.entries) {
    // It ends, however much comes.
    if (shown.length === size) break;
    shown.push(entry[0]);
    yield entry;
  }
  if (part.parts === undefined) return;
  // If the part burst meanwhile, repeating its keys could double the size of a snapshot.
  const skipped = new Set(shown);
  for (const each of part.parts) {
    for (const entry of entriesOf(each)) if (!skipped.has(entry[0])) yield entry;
  }
}
