/**
 * Caches the replies of a replica or coordinator, so that a duplicate request gets the same reply
 * and is not executed again. The cache is not persisted. It consists of two maps, called
 * generations. When the newer one is full, the older one is discarded, which is cheaper than
 * evicting entries one by one.
 */

import { RequestMap } from '../messages/request-map';
import type { RequestId } from '../messages/store-messages';

/** The cache keeps two generations of replies, each with at most this many entries. */
const REPLIES_PER_GENERATION = 16_384;
/**
 * The maximum total length of the values in one generation of the cache. Reaching it starts a new
 * generation.
 */
const CHARACTERS_MAX = 32 * 1024 * 1024;
const REPLY_OVERHEAD_BYTES = 400;
/**
 * The minimum cache size, so that recent duplicates are detected even under a tiny memory limit.
 */
const BYTES_MIN = 512 * 1024;

export class ReplyCache<Reply extends RequestId> {
  private latest = new RequestMap<Reply>();
  private earlier: RequestMap<Reply> | undefined;
  private count = 0;
  private characters = 0;

  /**
   * @param charactersOf returns the total length of the values in a reply
   * @param maxBytes the memory limit for both generations together
   */
  constructor(
    private readonly charactersOf: (reply: Reply) => number,
    private readonly maxBytes = Infinity,
  ) {}

  get(request: RequestId): Reply | undefined {
    return this.latest.get(request) ?? this.earlier?.get(request);
  }

  /** Caches a reply. Returns the replies evicted to make room, if any. */
  add(reply: Reply): Iterable<Reply> | undefined {
    this.latest.set(reply, reply);
    this.characters += this.charactersOf(reply);
    const bytes = this.characters + ++this.count * REPLY_OVERHEAD_BYTES;
    const hasRoom = bytes < Math.max(BYTES_MIN, this.maxBytes / 2);
    if (hasRoom && this.count < REPLIES_PER_GENERATION && this.characters < CHARACTERS_MAX)
      return undefined;
    const evicted = this.earlier;
    this.earlier = this.latest;
    this.latest = new RequestMap();
    this.count = 0;
    this.characters = 0;
    return evicted?.values();
  }
}
