/**
 * Collections for entries that last about as long as a request.
 *
 * V8 replaces the hash table of a `Map` every few deletions, and whenever it becomes empty. Most of
 * these collections hold only a few entries, which are therefore kept in a list.
 *
 * Once a hash table is in the old generation, so are all its successors, and each discarded one
 * keeps its entries alive until a full collection. Every request would then be promoted. Copying the
 * map now and then returns it to the young generation.
 */

/** Beyond this many entries, a linear search would be slow. */
const LISTED_MAX = 8;
const DELETIONS_PER_COPY_MIN = 1_024;
/** Keeps the cost of copying a large map small. */
const DELETIONS_PER_COPIED_ENTRY = 8;

export class InFlightMap<K, V> {
  /** Keys and values in turn, in the first `2 * listed` slots. Unused while `map` exists. */
  private list: (K | V | undefined)[] = [];
  private listed = 0;
  private map: Map<K, V> | undefined;
  private deletions = 0;

  get size(): number {
    return this.map?.size ?? this.listed;
  }

  has(key: K): boolean {
    return this.map?.has(key) ?? this.slotOf(key) >= 0;
  }

  get(key: K): V | undefined {
    if (this.map !== undefined) return this.map.get(key);
    const slot = this.slotOf(key);
    return slot < 0 ? undefined : (this.list[slot + 1] as V);
  }

  set(key: K, value: V): void {
    if (this.map === undefined && this.listed === LISTED_MAX) this.moveToMap();
    if (this.map !== undefined) {
      this.map.set(key, value);
      return;
    }
    const known = this.slotOf(key);
    const slot = known < 0 ? 2 * this.listed++ : known;
    this.list[slot] = key;
    this.list[slot + 1] = value;
  }

  delete(key: K): boolean {
    const { map } = this;
    if (map === undefined) return this.unlist(key);
    if (!map.delete(key)) return false;
    if (map.size === 0) this.clear();
    else if (++this.deletions >= DELETIONS_PER_COPY_MIN + DELETIONS_PER_COPIED_ENTRY * map.size) {
      this.map = new Map(map);
      this.deletions = 0;
    }
    return true;
  }

  clear(): void {
    this.list = [];
    this.listed = this.deletions = 0;
    this.map = undefined;
  }

  /** Returns a copy, in insertion order. */
  keys(): K[] {
    return this.map === undefined ? (this.column(0) as K[]) : [...this.map.keys()];
  }

  /** Returns a copy, in insertion order. */
  values(): V[] {
    return this.map === undefined ? (this.column(1) as V[]) : [...this.map.values()];
  }

  private slotOf(key: K): number {
    for (let slot = 0; slot < 2 * this.listed; slot += 2) if (this.list[slot] === key) return slot;
    return -1;
  }

  private column(offset: 0 | 1): unknown[] {
    return this.list.filter((_, slot) => slot < 2 * this.listed && slot % 2 === offset);
  }

  private unlist(key: K): boolean {
    const { list } = this;
    const slot = this.slotOf(key);
    if (slot < 0) return false;
    const end = 2 * --this.listed;
    for (let i = slot; i < end; i++) list[i] = list[i + 2];
    list[end] = list[end + 1] = undefined;
    return true;
  }

  private moveToMap(): void {
    const values = this.values();
    const map = new Map(this.keys().map((key, i) => [key, values[i]!]));
    this.clear();
    this.map = map;
  }
}

export class InFlightSet<T> extends InFlightMap<T, T> {
  add(item: T): void {
    this.set(item, item);
  }
}
