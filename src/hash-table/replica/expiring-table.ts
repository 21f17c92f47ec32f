/** An in-memory table whose entries expire a fixed time after they were last set. */

import { recordEvent } from '../../host/base/events';
import type { Host } from '../../host/host';
import type { RetryMemory, RetryTable } from './retry-memory';

/** How long a replica remembers a client's request ID after it last saw the ID. */
const REQUEST_WINDOW_TICKS = 60_000;
/** The estimated memory use of an entry, excluding its contents. */
const ENTRY_BYTES = 600;
/**
 * A table shrinks to this fraction of its size. Evicting in batches is faster, because
 * each new iterator of a `Map` first skips the entries that were deleted recently.
 */
const LOW_WATERMARK = 0.99;

interface Entry<T> {
  readonly value: T;
  readonly bytes: number;
  /** When the entry may be removed, on the monotonic clock. */
  readonly expiresAt: number;
}

/** Creates a table of what a replica remembers about each request ID. */
export function requestIdTable<T>(host: Host, memory: RetryMemory): ExpiringTable<T> {
  return new ExpiringTable(host, memory, REQUEST_WINDOW_TICKS, () => {
    recordEvent(host, { kind: 'requestIdsEvicted' });
  });
}

export class ExpiringTable<T> implements RetryTable {
  bytes = 0;
  /** The number of entries that were evicted for lack of memory before they expired. */
  evictions = 0;
  /** In order of expiry. */
  private readonly entries = new Map<string, Entry<T>>();

  constructor(
    private readonly host: Pick<Host, 'monotonicNow'>,
    private readonly memory: RetryMemory,
    private readonly lifetimeTicks: number,
    private readonly onEviction?: () => void,
  ) {
    memory.add(this);
  }

  get size(): number {
    return this.entries.size;
  }

  get(key: string): T | undefined {
    return this.entries.get(key)?.value;
  }

  /** @param contentBytes the estimated memory use of the value */
  set(key: string, value: T, contentBytes: number): void {
    const bytes = ENTRY_BYTES + key.length + contentBytes;
    this.bytes += bytes - (this.entries.get(key)?.bytes ?? 0);
    this.entries.delete(key);
    this.entries.set(key, {
      value,
      bytes,
      expiresAt: this.host.monotonicNow() + this.lifetimeTicks,
    });
    this.memory.enforce();
  }

  shrink(): void {
    const target = this.bytes * LOW_WATERMARK;
    this.evictions += this.removeWhile(() => this.bytes > target);
    this.onEviction?.();
  }

  /** Removes the entries that have expired, except for the newest `kept` entries. */
  expire(kept = 0): void {
    const now = this.host.monotonicNow();
    this.removeWhile(({ expiresAt }) => expiresAt < now && this.size > kept);
  }

  /** Removes the oldest entries while they meet a condition, and returns their number. */
  private removeWhile(condition: (entry: Entry<T>) => boolean): number {
    const before = this.entries.size;
    for (const [key, entry] of this.entries) {
      if (!condition(entry)) break;
      this.entries.delete(key);
      this.bytes -= entry.bytes;
    }
    return before - this.entries.size;
  }
}
