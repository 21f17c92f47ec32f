/** A string-keyed map that can be read in key order. Insertion is linear, so keep it small. */

export class SortedMap<V> {
  private readonly values = new Map<string, V>();
  private keys: string[] = [];

  get size(): number {
    return this.values.size;
  }

  get(key: string): V | undefined {
    return this.values.get(key);
  }

  set(key: string, value: V): void {
    const { size } = this.values;
    this.values.set(key, value);
    if (this.values.size > size) this.keys.splice(this.indexOf(key), 0, key);
  }

  delete(key: string): void {
    if (this.values.delete(key)) this.keys.splice(this.indexOf(key), 1);
  }

  deleteWhere(isDeleted: (value: V) => boolean): void {
    const { values } = this;
    this.keys = this.keys.filter((key) => !(isDeleted(values.get(key)!) && values.delete(key)));
  }

  /** Returns the first `limit` entries whose keys are at least `from` and less than `to`. */
  range(from: string, to: string, limit = Infinity): [string, V][] {
    const start = this.indexOf(from);
    return this.entriesOf(this.keys.slice(start, Math.min(this.indexOf(to), start + limit)));
  }

  entries(): [string, V][] {
    return this.entriesOf(this.keys);
  }

  private entriesOf(keys: readonly string[]): [string, V][] {
    return keys.map((key) => [key, this.values.get(key)!]);
  }

  /** The position of the first key that is not less than `key`. */
  private indexOf(key: string): number {
    let low = 0;
    let high = this.keys.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.keys[middle]! < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
