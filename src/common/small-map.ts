/**
 * A map for the few entries that each of very many keys has. An empty `Map` takes about 200 bytes,
 * and this one a tenth of that. Entries keep their order of insertion.
 */

/** Beyond this many entries, a linear search would be slow. */
const LISTED_MAX = 8;
const NONE: readonly never[] = [];

export class SmallMap<K, V> {
  /** Keys and values in turn, until there are too many. */
  private entries: readonly (K | V)[] | Map<K, V> = NONE;

  get(key: K): V | undefined {
    const { entries } = this;
    if (entries instanceof Map) return entries.get(key);
    const at = indexOf(entries, key);
    return at < 0 ? undefined : (entries[at + 1] as V);
  }

  set(key: K, value: V): void {
    const { entries } = this;
    if (entries instanceof Map) {
      entries.set(key, value);
      return;
    }
    const at = indexOf(entries, key);
    // Unlike `push`, these methods reserve no spare capacity.
    if (at >= 0) this.entries = entries.with(at + 1, value);
    else if (entries.length < 2 * LISTED_MAX) this.entries = entries.concat([key, value]);
    else this.entries = new Map([...this, [key, value]]);
  }

  delete(key: K): void {
    const { entries } = this;
    if (entries instanceof Map) entries.delete(key);
    else {
      const at = indexOf(entries, key);
      if (at >= 0) this.entries = entries.length === 2 ? NONE : entries.toSpliced(at, 2);
    }
  }

  values(): Iterable<V> {
    const { entries } = this;
    return entries instanceof Map ? entries.values() : (entries.filter((_, i) => i % 2) as V[]);
  }

  *[Symbol.iterator](): Generator<[K, V]> {
    const { entries } = this;
    if (entries instanceof Map) yield* entries;
    else for (let i = 0; i < entries.length; i += 2) yield [entries[i] as K, entries[i + 1] as V];
  }
}

function indexOf(entries: readonly unknown[], key: unknown): number {
  for (let i = 0; i < entries.length; i += 2) if (entries[i] === key) return i;
  return -1;
}
