/**
 * Collections for entries that last about as long as a request.
 *
 * V8 replaces the hash table of a `Map` every few deletions. Once a table is in the old generation,
 * so are all its successors, and each discarded one keeps its entries alive until a full collection.
 * Every request would then be promoted. Copying the map now and then returns it to the young
 * generation.
 */

const DELETIONS_PER_COPY_MIN = 1_024;
/** Keeps the cost of copying a large map small. */
const DELETIONS_PER_COPIED_ENTRY = 8;

export class InFlightMap<K, V> {
  private entries = new Map<K, V>();
  private deletions = 0;

  get size(): number {
    return this.entries.size;
  }

  has(key: K): boolean {
    return this.entries.has(key);
  }

  get(key: K): V | undefined {
    return this.entries.get(key);
  }

  set(key: K, value: V): void {
    this.entries.set(key, value);
  }

  delete(key: K): boolean {
    const { entries } = this;
    if (!entries.delete(key)) return false;
    if (++this.deletions >= DELETIONS_PER_COPY_MIN + DELETIONS_PER_COPIED_ENTRY * entries.size) {
      this.entries = new Map(entries);
      this.deletions = 0;
    }
    return true;
  }

  clear(): void {
    this.entries.clear();
  }

  /** Returns a copy, in insertion order. */
  keys(): K[] {
    return [...this.entries.keys()];
  }

  /** Returns a copy, in insertion order. */
  values(): V[] {
    return [...this.entries.values()];
  }
}

export class InFlightSet<T> extends InFlightMap<T, T> {
  add(item: T): void {
    this.set(item, item);
  }
}
