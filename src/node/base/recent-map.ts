/** A map for hints, which keeps only the entries that were set last. */
export class RecentMap<K, V> extends Map<K, V> {
  constructor(private readonly sizeMax: number) {
    super();
  }

  override set(key: K, value: V): this {
    this.delete(key);
    if (this.size >= this.sizeMax) this.delete(this.keys().next().value!);
    return super.set(key, value);
  }
}
