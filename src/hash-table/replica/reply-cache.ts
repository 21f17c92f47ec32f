/**
 * Caches the replies of a replica or coordinator, so that a duplicate request gets the same reply
 * and is not executed again. The cache is not persisted. It consists of two maps, called
 * generations. When the newer one is full, the older one is discarded, which is cheaper than
 * evicting entries one by one.
 */

import { RequestMap } from '../messages/request-map';
import type { RequestId } from '../messages/store-messages';
import type { RetryMemory, RetryTable } from './retry-memory';
import { knob } from '../../host/knob';

/** The cache keeps two generations of replies, each with at most this many entries. */
const REPLIES_PER_GENERATION = knob('retriesRepliesPerGeneration', 16_384, 1, 'causesErrors');
/**
 * The maximum total length of the values in one generation of the cache. Reaching it starts a new
 * generation.
 */
const CHARACTERS_MAX = 32 * 1024 * 1024;
const REPLY_OVERHEAD_BYTES = 400;
/** A generation is a small part of the shared memory, so that evicting one spares the latest replies. */
const GENERATION_SHARE = 1 / 8;

export class ReplyCache<Reply extends RequestId> implements RetryTable {
  private latest = new RequestMap<Reply>();
  private earlier: RequestMap<Reply> | undefined;
  private count = 0;
  private characters = 0;
  private earlierBytes = 0;
  private readonly countMax: number;

  /**
   * @param charactersOf returns the total length of the values in a reply
   * @param onEvicted receives the replies that were evicted to make room
   */
  constructor(
    private readonly charactersOf: (reply: Reply) => number,
    private readonly memory?: RetryMemory,
    private readonly onEvicted?: (replies: Iterable<Reply>) => void,
  ) {
    this.countMax = REPLIES_PER_GENERATION.on(memory?.host ?? {});
    memory?.add(this);
  }

  get bytes(): number {
    return this.earlierBytes + this.characters + this.count * REPLY_OVERHEAD_BYTES;
  }

  get(request: RequestId): Reply | undefined {
    return this.latest.get(request) ?? this.earlier?.get(request);
  }

  add(reply: Reply): void {
    this.latest.set(reply, reply);
    this.characters += this.charactersOf(reply);
    const bytes = this.characters + ++this.count * REPLY_OVERHEAD_BYTES;
    const isFull = this.count >= this.countMax || this.characters >= CHARACTERS_MAX;
    if (isFull || bytes >= (this.memory?.bytesMax ?? Infinity) * GENERATION_SHARE) this.rotate();
    this.memory?.enforce();
  }

  shrink(): void {
    if (this.earlier === undefined) this.rotate();
    this.discardEarlier();
  }

  private rotate(): void {
    this.discardEarlier();
    this.earlierBytes = this.bytes;
    this.earlier = this.latest;
    this.latest = new RequestMap();
    this.count = 0;
    this.characters = 0;
  }

  private discardEarlier(): void {
    if (this.earlier !== undefined) this.onEvicted?.(this.earlier.values());
    this.earlier = undefined;
    this.earlierBytes = 0;
  }
}
