import { sha1Hex } from '../../../host/base/sha1';

const SCRIPTS_MAX = 10_000;
const BYTES_MAX = 16_777_216;

/** The sources of one server's scripts by SHA-1 digest. Evicts the least recently used. */
export class ScriptCache {
  private readonly sources = new Map<string, string>();
  private bytes = 0;

  /** Returns the digest. */
  add(source: string): string {
    const digest = sha1Hex(source);
    this.delete(digest);
    this.sources.set(digest, source);
    this.bytes += source.length;
    while (this.sources.size > SCRIPTS_MAX || this.bytes > BYTES_MAX)
      this.delete(this.sources.keys().next().value!);
    return digest;
  }

  has(digest: string): boolean {
    return this.sources.has(digest.toLowerCase());
  }

  get(given: string): string | undefined {
    const digest = given.toLowerCase();
    const source = this.sources.get(digest);
    if (source === undefined) return undefined;
    this.sources.delete(digest);
    this.sources.set(digest, source);
    return source;
  }

  delete(digest: string): void {
    this.bytes -= this.sources.get(digest)?.length ?? 0;
    this.sources.delete(digest);
  }

  clear(): void {
    this.sources.clear();
    this.bytes = 0;
  }
}
