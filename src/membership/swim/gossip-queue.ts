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

import type { Address } from '../../host/base/address';
import { ceilLog10 } from './logarithm';
import type { Members } from './table/members';
import { NO_UPDATES, type Update, UPDATE_WORDS, type Updates, writeUpdate } from './table/updates';

/**
 * The initial buffer capacity, in updates. A typed array this small is as cheap to allocate as an
 * ordinary object.
 */
const FIRST_CAPACITY = 4;

/** How many times a node sends each update, given the size of its view. */
export function retransmitLimit(mult: number, members: number): number {
  return mult * ceilLog10(members + 1);
}

/** A non-empty run of adjacent member table entries whose updates are waiting to be gossiped. */
interface Span {
  /** The member table index of the first member in the range. */
  readonly first: number;
  end: number;
  /** The node that suspects these members or declared them dead; 0 if none. */
  readonly accuser: Address;
  /**
   * How many of the messages built from this queue did not include these updates. Subtracting it
   * from `takes` gives the number of times that they were sent.
   */
  skipped: number;
}

/** A buffer of encoded membership updates. Messages in flight refer to it, so it is append-only. */
interface EncodedUpdates {
  readonly words: Int32Array;
  start: number;
  end: number;
}

export class GossipQueue {
  private spans: Span[] = [];
  /** Total number of members in `spans`. Each member appears at most once. */
  private size = 0;
  /** The number of outgoing messages that have been filled from this queue. */
  private takes = 0;
  /**
   * All pending updates, cached while they fit in one message. Undefined if the cache is invalid.
   */
  private encoded: EncodedUpdates | undefined = allocateUpdates(FIRST_CAPACITY);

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
    if (!isNew) this.removeUpdate(index);
    this.append({ first: index, end: index + 1, accuser: update.accuser, skipped: this.takes });
    if (this.size > this.capacity) this.encoded = undefined;
    if (this.encoded === undefined) return;
    if (this.encoded.end === this.encoded.words.length) this.encoded = copyUpdates(this.encoded);
    writeUpdate(this.encoded.words, this.encoded.end, update);
    this.encoded.end += UPDATE_WORDS;
  }

  /**
   * Returns the updates to piggyback on one message. An update leaves the queue once it has been
   * sent `limit` times.
   */
  take(limit: number): Updates {
    if (this.isEmpty) return NO_UPDATES;
    this.takes++;
    if (this.size > this.capacity) return this.takeLeastSent(limit);
    this.encoded ??= this.writeAll();
    const { encoded, spans } = this;
    const { words, start, end } = encoded;
    // Drop the updates that have reached the retransmit limit. They are at the front of the queue,
    // because an older update has always been sent at least as often as a newer one.
    while (spans.length > 0 && this.takes - spans[0]!.skipped >= limit) {
      const done = lengthOf(spans.shift()!);
      this.size -= done;
      encoded.start += done * UPDATE_WORDS;
    }
    return { words, start, end };
  }

  /** Fills one message with the updates that have been sent least often. Newer updates win ties. */
  private takeLeastSent(limit: number): Updates {
    const { spans } = this;
    const cutoff = this.findCutoff();
    const message = allocateUpdates(this.capacity);
    this.spans = [];
    this.size = 0;
    for (const span of spans) {
      const { end, accuser, skipped } = span;
      let left = skipped < cutoff.skipped ? lengthOf(span) : 0;
      if (skipped === cutoff.skipped) {
        left = Math.min(lengthOf(span), cutoff.left);
        cutoff.left -= left;
      }
      const first = span.first + left;
      // Requeue the updates that did not fit in this message, without increasing their send count.
      if (left > 0) this.append({ first: span.first, end: first, accuser, skipped: skipped + 1 });
      if (first === end) continue;
      for (let index = first; index < end; index++) this.write(index, accuser, message);
      if (this.takes - skipped < limit) this.append({ first, end, accuser, skipped });
    }
    this.encoded = undefined;
    return message;
  }

  /**
   * Finds the cutoff for a message that cannot hold all pending updates. Spans whose `skipped`
   * count is above the returned one fit entirely. Among the spans with exactly that count, the
   * oldest `left` updates do not fit.
   */
  private findCutoff(): { readonly skipped: number; left: number } {
    /** `counts[n]` is the number of pending updates that have been sent n times. */
    const counts: number[] = [];
    for (const span of this.spans) {
      const sent = this.takes - 1 - span.skipped;
      while (counts.length <= sent) counts.push(0);
      counts[sent]! += lengthOf(span);
    }
    let left = -this.capacity;
    let sent = -1;
    while (left <= 0) left += counts[++sent]!;
    return { skipped: this.takes - 1 - sent, left };
  }

  private append(span: Span): void {
    const { spans } = this;
    const last = spans.at(-1);
    const isNext =
      last?.end === span.first && last.accuser === span.accuser && last.skipped === span.skipped;
    if (isNext) last.end = span.end;
    else spans.push(span);
    this.size += lengthOf(span);
  }

  /** Removes the pending update about a member, if there is one. */
  private removeUpdate(index: number): void {
    const { spans } = this;
    let before = 0;
    for (let at = 0; at < spans.length; at++) {
      const { first, end, accuser, skipped } = spans[at]!;
      if (index < first || index >= end) {
        before += end - first;
        continue;
      }
      if (index + 1 < end) spans.splice(at + 1, 0, { first: index + 1, end, accuser, skipped });
      if (first < index) spans[at]!.end = index;
      else spans.splice(at, 1);
      this.size--;
      this.encoded = this.encoded && copyUpdates(this.encoded, before + index - first);
      return;
    }
  }

  /** Encodes all pending updates into a new buffer of twice the required size. */
  private writeAll(): EncodedUpdates {
    const all = allocateUpdates(Math.max(FIRST_CAPACITY, 2 * this.size));
    for (const { first, end, accuser } of this.spans) {
      for (let index = first; index < end; index++) this.write(index, accuser, all);
    }
    return all;
  }

  private write(index: number, accuser: Address, to: EncodedUpdates): void {
    this.table.write(index, accuser, to.words, to.end);
    to.end += UPDATE_WORDS;
  }
}

function lengthOf({ first, end }: Span): number {
  return end - first;
}

/** Copies updates to a buffer of twice their size, omitting the one at position `dropped`. */
function copyUpdates({ words, start, end }: EncodedUpdates, dropped = -1): EncodedUpdates {
  const to = allocateUpdates(Math.max(FIRST_CAPACITY, (2 * (end - start)) / UPDATE_WORDS));
  const gap = start + dropped * UPDATE_WORDS;
  for (let at = start; at < end; at++) {
    if (at < gap || at >= gap + UPDATE_WORDS) to.words[to.end++] = words[at]!;
  }
  return to;
}

function allocateUpdates(updates: number): EncodedUpdates {
  return { words: new Int32Array(updates * UPDATE_WORDS), start: 0, end: 0 };
}
