/** A map that evicts its least recently used entries to stay within a count and a total size. */

interface Link<Value> {
  readonly key: string;
  readonly value: Value;
  readonly bytes: number;
  older: Link<Value> | undefined;
  newer: Link<Value> | undefined;
}

export class Lru<Value> {
  bytes = 0;
  evictions = 0;
  private readonly links = new Map<string, Link<Value>>();
  private oldest: Link<Value> | undefined;
  private newest: Link<Value> | undefined;

  constructor(
    private readonly maxEntries: number,
    private readonly maxBytes: number,
  ) {}

  get size(): number {
    return this.links.size;
  }

  /** Returns a value without marking it as used. */
  peek(key: string): Value | undefined {
    return this.links.get(key)?.value;
  }

  /** Marks a key as the most recently used, if it is present. */
  touch(key: string): void {
    const link = this.links.get(key);
    if (link === undefined) return;
    this.unlink(link);
    this.append(link);
  }

  /** Replaces a key's value. A value that exceeds the size limit by itself is not stored. */
  set(key: string, value: Value, bytes: number): void {
    this.delete(key);
    if (bytes > this.maxBytes) return;
    const link = { key, value, bytes, older: undefined, newer: undefined };
    this.links.set(key, link);
    this.append(link);
    this.bytes += bytes;
    while (this.size > this.maxEntries || this.bytes > this.maxBytes) {
      this.delete(this.oldest!.key);
      this.evictions++;
    }
  }

  delete(key: string): void {
    const link = this.links.get(key);
    if (link === undefined) return;
    this.links.delete(key);
    this.unlink(link);
    this.bytes -= link.bytes;
  }

  private append(link: Link<Value>): void {
    link.older = this.newest;
    link.newer = undefined;
    if (this.newest === undefined) this.oldest = link;
    else this.newest.newer = link;
    this.newest = link;
  }

  private unlink({ older, newer }: Link<Value>): void {
    if (older === undefined) this.oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.newest = older;
    else newer.older = older;
  }
}
