/**
 * The queue for infection-style dissemination (SWIM, section 4.1). The latest update about each
 * member is piggybacked on outgoing messages, least-sent first, until it reaches the retransmit
 * limit.
 *
 * The member table already holds each update's content, so the queue stores only which members have
 * pending updates, in arrival order. Members with adjacent indices and equal send counts form one
 * span. A node that has just learned a whole cluster therefore queues only a few spans, and the
 * cost of a message depends on its size rather than on the backlog.
 */

import type { Address } from '../../address';
import { ceilLog10 } from './logarithm';
import type { Members } from './members';
import { NO_UPDATES, type Update, UPDATE_WORDS, type Updates, writeUpdate } from './updates';

/** Small enough that the typed array is as cheap to allocate as an ordinary object. */
const FIRST_CAPACITY = 4;

/** How many times a node sends each update, given the size of its view. */
export function retransmitLimit(mult: number, members: number): number {
  return mult * ceilLog10(members + 1);
}

/** A non-empty range of members with pending updates. */
interface Span {
  /** Indices in the member table; `end` is exclusive. */
  readonly first: number;
  end: number;
  /** The node that suspects these members or declared them dead; 0 if none. */
  readonly accuser: Address;
  /** Messages built without these updates. Their send count is `takes - skipped`. */
  without: number;
}

/** Encoded updates that sent messages refer to. Append-only: written words must not be modified. */
interface Written {
  readonly words: Int32Array;
  start: number;
  end: number;
}

export class GossipQueue {
  private runs: Span[] = [];
  /** Total number of members in `spans`. Each member appears at most once. */
  private size = 0;
  /** Number of messages that have taken updates from this queue. */
  private takes = 0;
  /**
   * All pending updates, cached while they fit in one message. Undefined if the cache is invalid.
   */
  private written: Written | undefined = emptyFor(FIRST_CAPACITY);

  /** @param capacity the maximum number of updates per message */
  constructor(
    private readonly table: Members,
    private readonly capacity: number,
  ) {}

  get isEmpty(): boolean {
    return this.size === 0;
  }

  /**
   * Queues an update that is already applied to the table, replacing any pending update about the
   * same member.
   * @param isNew whether the member was unknown, in which case no earlier update can be pending
   */
  add(index: number, update: Update, isNew = false): void {
    if (!isNew) this.forget(index);
    this.append({ first: index, end: index + 1, accuser: update.accuser, without: this.takes });
    if (this.size > this.capacity) this.written = undefined;
    if (this.written === undefined) return;
    if (this.written.end === this.written.words.length) this.written = moved(this.written);
    writeUpdate(this.written.words, this.written.end, update);
    this.written.end += UPDATE_WORDS;
  }

  /** Returns the updates for one message and increments their send counts. */
  take(limit: number): Updates {
    if (this.isEmpty) return NO_UPDATES;
    this.takes++;
    if (this.size > this.capacity) return this.takeLeastSent(limit);
    this.written ??= this.writeAll();
    const { written, runs } = this;
    const { words, start, end } = written;
    // The oldest spans have the highest send counts, so they reach the limit first. This also holds
    // after an overflow, because skipped updates are sent before newer ones are repeated.
    while (runs.length > 0 && this.takes - runs[0]!.without >= limit) {
      const done = lengthOf(runs.shift()!);
      this.size -= done;
      written.start += done * UPDATE_WORDS;
    }
    return { words, start, end };
  }

  /** Fills one message with the least-sent updates, preferring the newest among equals. */
  private takeLeastSent(limit: number): Updates {
    const { runs } = this;
    const rare = this.rarest();
    const message = emptyFor(this.capacity);
    this.runs = [];
    this.size = 0;
    for (const run of runs) {
      const { end, accuser, without } = run;
      let left = without < rare.without ? lengthOf(run) : 0;
      if (without === rare.without) {
        left = Math.min(lengthOf(run), rare.left);
        rare.left -= left;
      }
      const first = run.first + left;
      // `takes` already counts this message.
      if (left > 0) this.append({ first: run.first, end: first, accuser, without: without + 1 });
      if (first === end) continue;
      for (let index = first; index < end; index++) this.write(index, accuser, message);
      if (this.takes - without < limit) this.append({ first, end, accuser, without });
    }
    this.written = undefined;
    return message;
  }

  /**
   * Finds the cutoff for one message. The message takes every update that was skipped more than
   * `skipped` times, and all but the first `left` of those skipped exactly that often.
   */
  private rarest(): { readonly without: number; left: number } {
    /** Number of members for each send count. */
    const counts: number[] = [];
    for (const run of this.runs) {
      const sent = this.takes - 1 - run.without;
      while (counts.length <= sent) counts.push(0);
      counts[sent]! += lengthOf(run);
    }
    let left = -this.capacity;
    let sent = -1;
    while (left <= 0) left += counts[++sent]!;
    return { without: this.takes - 1 - sent, left };
  }

  private append(run: Span): void {
    const { runs } = this;
    const last = runs.at(-1);
    const isNext =
      last?.end === run.first && last.accuser === run.accuser && last.without === run.without;
    if (isNext) last.end = run.end;
    else runs.push(run);
    this.size += lengthOf(run);
  }

  /** Removes the pending update about a member, if there is one. */
  private forget(index: number): void {
    const { runs } = this;
    let before = 0;
    for (let at = 0; at < runs.length; at++) {
      const { first, end, accuser, without } = runs[at]!;
      if (index < first || index >= end) {
        before += end - first;
        continue;
      }
      if (index + 1 < end) runs.splice(at + 1, 0, { first: index + 1, end, accuser, without });
      if (first < index) runs[at]!.end = index;
      else runs.splice(at, 1);
      this.size--;
      this.written = this.written && moved(this.written, before + index - first);
      return;
    }
  }

  /** Encodes all pending updates into a buffer with 100% spare capacity. */
  private writeAll(): Written {
    const all = emptyFor(Math.max(FIRST_CAPACITY, 2 * this.size));
    for (const { first, end, accuser } of this.runs) {
      for (let index = first; index < end; index++) this.write(index, accuser, all);
    }
    return all;
  }

  private write(index: number, accuser: Address, to: Written): void {
    this.table.write(index, accuser, to.words, to.end);
    to.end += UPDATE_WORDS;
  }
}

function lengthOf({ first, end }: Span): number {
  return end - first;
}

/** Copies updates to a buffer of twice their size, omitting the one at position `dropped`. */
function moved({ words, start, end }: Written, dropped = -1): Written {
  const to = emptyFor(Math.max(FIRST_CAPACITY, (2 * (end - start)) / UPDATE_WORDS));
  const gap = start + dropped * UPDATE_WORDS;
  for (let at = start; at < end; at++) {
    if (at < gap || at >= gap + UPDATE_WORDS) to.words[to.end++] = words[at]!;
  }
  return to;
}

function emptyFor(updates: number): Written {
  return { words: new Int32Array(updates * UPDATE_WORDS), start: 0, end: 0 };
}
