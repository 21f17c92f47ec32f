/** A replica's Paxos votes for recent request IDs. They are kept only in memory. */

import type { Host } from '../../host';
import { NO_VOTE, type Vote } from '../../ring/consensus/paxos';
import { allowance, type MemoryLimitOptions } from '../../store/replica/memory-budget';
import type { WritePlan } from './messages';

/** How long a replica remembers a request ID after it first sees the ID. */
export const DEDUPE_WINDOW_TICKS = 60_000;
/** The estimated memory use of an entry, excluding the previous value of the key. */
const ENTRY_BYTES = 600;
const BYTES_MIN = 4 * 1024 * 1024;
const BYTES_MAX = 128 * 1024 * 1024;
/**
 * A full table is reduced to this fraction of its limit. Evicting in batches is faster, because
 * each new iterator of a `Map` first skips the entries that were deleted recently.
 */
const LOW_WATERMARK = 0.99;

interface Entry {
  readonly vote: Vote<WritePlan>;
  /** When the entry may be removed, on the monotonic clock. */
  readonly expiresAt: number;
}

export class VoteTable {
  /** The number of request IDs that were evicted for lack of memory before their window ended. */
  evictions = 0;
  /** The entries by request ID, in order of expiry. */
  private readonly entries = new Map<string, Entry>();
  private readonly bytesMax: number;
  private bytes = 0;

  constructor(
    private readonly host: Pick<Host, 'monotonicNow'>,
    options: MemoryLimitOptions,
  ) {
    this.bytesMax = Math.min(BYTES_MAX, Math.max(BYTES_MIN, allowance(options, 'replyCache')));
  }

  get(id: string): Vote<WritePlan> {
    return this.entries.get(id)?.vote ?? NO_VOTE;
  }

  set(id: string, vote: Vote<WritePlan>): void {
    const known = this.entries.get(id);
    const expiresAt = known?.expiresAt ?? this.host.monotonicNow() + DEDUPE_WINDOW_TICKS;
    this.entries.set(id, { vote, expiresAt });
    this.bytes += bytesOf(vote) - (known === undefined ? 0 : bytesOf(known.vote));
    if (this.bytes > this.bytesMax)
      this.evictions += this.removeWhile(() => this.bytes > this.bytesMax * LOW_WATERMARK);
  }

  /** Removes the entries whose window has ended. */
  expire(): void {
    const now = this.host.monotonicNow();
    this.removeWhile(({ expiresAt }) => expiresAt < now);
  }

  /** Removes the oldest entries while they meet a condition, and returns their number. */
  private removeWhile(condition: (entry: Entry) => boolean): number {
    const before = this.entries.size;
    for (const [id, entry] of this.entries) {
      if (!condition(entry)) break;
      this.entries.delete(id);
      this.bytes -= bytesOf(entry.vote);
    }
    return before - this.entries.size;
  }
}

function bytesOf({ accepted }: Vote<WritePlan>): number {
  return ENTRY_BYTES + (accepted?.value.previous[0]?.length ?? 0);
}
