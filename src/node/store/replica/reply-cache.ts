/**
 * Caches the replies of a replica or coordinator, so that a duplicate request gets the same reply
 * and is not executed again. The cache does not survive a restart. Entries are evicted a generation
 * at a time, which is cheaper than tracking the oldest.
 */

import { RequestMap } from '../request-map';
import type { RequestId } from '../messages';

/** The number of replies per generation. Two generations are kept. */
const REPLIES_PER_GENERATION = 16_384;
/** A generation ends early once its values total this many characters. */
const CHARACTERS_MAX = 32 * 1024 * 1024;
const REPLY_OVERHEAD_BYTES = 400;
/** Even a tiny memory limit leaves room to recognize recent duplicates. */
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

  /** Returns the evicted replies, if any. */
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
