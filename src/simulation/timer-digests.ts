/** Computes the digests of timer events, caching the digest of each timer name. */

import { Digest } from '../host/base/fields';

export class TimerDigests {
  private readonly ofNames = new Map<string, Digest>();
  /**
   * Caches the digest of the most recently used timer name, because consecutive timers usually
   * share a name.
   */
  private latest: { readonly name: string; readonly digest: Digest } | undefined;
  private readonly digest = new Digest();

  /** Returns the digest of a timer event. The result is valid until the next call. */
  of(name: string, data: number): Digest {
    const { digest } = this;
    if (this.latest?.name !== name) this.latest = { name, digest: this.ofName(name) };
    const named = this.latest.digest;
    digest.low = named.low;
    digest.high = named.high;
    digest.addLong(data);
    return digest;
  }

  private ofName(name: string): Digest {
    return this.ofNames.getOrInsertComputed(name, () => {
      const digest = new Digest();
      digest.reset();
      digest.addText(name);
      return digest;
    });
  }
}
