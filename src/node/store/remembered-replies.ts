/**
 * The replies that a replica or a coordinator has given, so that a request that comes again changes nothing and
 * gets the same answer. In memory only: whoever restarts has forgotten them. They are forgotten many at a time, as
 * that costs less than to look for the oldest each time.
 */

import { ByRequest } from './by-request';
import type { RequestId } from './store-messages';

/** So many of the latest are remembered, and up to as many before them. */
const REPLIES_MIN = 16_384;
/** With more in the values of the latest, fewer are remembered. */
const CHARACTERS_MAX = 32 * 1024 * 1024;
const REPLY_OVERHEAD_BYTES = 400;
/** Even a tiny memory limit leaves room to recognize recent duplicates. */
const BYTES_MIN = 512 * 1024;

export class RememberedReplies<Reply extends RequestId> {
  private latest = new ByRequest<Reply>();
  private earlier: ByRequest<Reply> | undefined;
  private count = 0;
  private characters = 0;

  /**
   * @param charactersOf the values in a reply
   * @param maxBytes for both generations together
   */
  constructor(
    private readonly charactersOf: (reply: Reply) => number,
    private readonly maxBytes = Infinity,
  ) {}

  get(request: RequestId): Reply | undefined {
    return this.latest.get(request) ?? this.earlier?.get(request);
  }

  /** Returns those that are forgotten now; undefined for none. */
  add(reply: Reply): Iterable<Reply> | undefined {
    this.latest.set(reply, reply);
    this.characters += this.charactersOf(reply);
    const bytes = this.characters + ++this.count * REPLY_OVERHEAD_BYTES;
    const hasRoom = bytes < Math.max(BYTES_MIN, this.maxBytes / 2);
    if (hasRoom && this.count < REPLIES_MIN && this.characters < CHARACTERS_MAX) return undefined;
    const forgotten = this.earlier;
    this.earlier = this.latest;
    this.latest = new ByRequest();
    this.count = 0;
    this.characters = 0;
    return forgotten?.values();
  }
}
