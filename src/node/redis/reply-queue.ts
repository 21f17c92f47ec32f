import { Queue } from '../../host/base/queue';

interface ReplySlot {
  reply: string | undefined;
}

/** Maximum number of replies per connection that are pending or unsent. */
const REPLIES_MAX = 128;
/** The queue counts as full once its unsent replies reach this size. */
const BYTES_MAX = 1_048_576;

/** Keeps one connection's replies in request order, even if the requests complete out of order. */
export class ReplyQueue {
  private readonly slots = new Queue<ReplySlot>();
  /** The number of pending replies that take their position only when they are ready. */
  private unordered = 0;
  /** Total size of the unsent replies. */
  bytes = 0;

  get isEmpty(): boolean {
    return this.slots.length + this.unordered === 0;
  }

  get isFull(): boolean {
    return this.slots.length + this.unordered >= REPLIES_MAX || this.bytes >= BYTES_MAX;
  }

  /**
   * Reserves the next position in the queue, and returns a callback that supplies the reply for it.
   */
  reserve(): (reply: string) => void {
    const slots: ReplySlot = { reply: undefined };
    this.slots.push(slots);
    return (reply) => {
      slots.reply = reply;
      this.bytes += reply.length;
    };
  }

  /** Like `reserve`, for a reply that does not hold up later ones while it is pending. */
  reserveUnordered(): (reply: string) => void {
    this.unordered++;
    return (reply) => {
      this.unordered--;
      this.reserve()(reply);
    };
  }

  clear(): void {
    this.slots.clear();
    this.bytes = 0;
  }

  /**
   * Removes and returns up to about 1 MiB of replies that are ready to send. Writing in small
   * batches produces regular `drain` events, which show that a slow client is still reading.
   */
  take(): string {
    let text = '';
    while (text.length < BYTES_MAX) {
      const reply = this.slots.peek()?.reply;
      if (reply === undefined) break;
      text += reply;
      this.slots.shift();
    }
    this.bytes -= text.length;
    return text;
  }
}
