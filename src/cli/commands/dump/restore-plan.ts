/** Decides which entries of a file `restore` writes: the last live entry of each key. */

import { murmur3 } from '../../../host/base/murmur3';
import { type DumpEntry, entryOf, valuesOf } from './dump-format';

const FILTER_BITS = 2 ** 27;

/** Returns the entry without its expired values, or undefined if it has no others. */
export function liveAt(entry: DumpEntry, now: number): DumpEntry | undefined {
  const values = valuesOf(entry).filter(({ expiresAt = Infinity }) => expiresAt > now);
  return values.length === 0 ? undefined : entryOf(entry.key, values);
}

export class RestorePlan {
  /** The number of entries in the file. */
  entries = 0;
  expired = 0;
  hasSiblings = false;
  /** A Bloom filter of the keys so far, because a file can have more keys than fit in memory. */
  private readonly seen = new Uint8Array(FILTER_BITS / 8);
  /** The last position of each key that appears more than once, and of a few others. */
  private readonly lastPositions = new Map<string, number>();

  constructor(private readonly now: number) {}

  /** Call this for each entry of the file, in order. */
  add(entry: DumpEntry): void {
    const position = this.entries++;
    this.hasSiblings ||= entry.siblings !== undefined;
    if (liveAt(entry, this.now) === undefined) {
      this.expired++;
      return;
    }
    const hash = murmur3(entry.key) % FILTER_BITS;
    const bit = 1 << (hash & 7);
    if ((this.seen[hash >>> 3]! & bit) !== 0) this.lastPositions.set(entry.key, position);
    this.seen[hash >>> 3]! |= bit;
  }

  /** Given the same entries again, yields those to write. No two of them have the same key. */
  *select(entries: Iterable<DumpEntry>): Generator<DumpEntry, void> {
    let position = 0;
    for (const entry of entries) {
      const isLast = (this.lastPositions.get(entry.key) ?? position) === position;
      if (isLast && liveAt(entry, this.now) !== undefined) yield entry;
      position++;
    }
  }
}
