import { Queue } from './queue';

interface Expected {
  reply: string | undefined;
}

/** Maximum number of replies per connection that are pending or unsent. */
export const ANSWERS_MAX = 128;
/** The queue counts as full once its unsent replies reach this size. */
const BYTES_MAX = 1_048_576;

/** Keeps one connection's replies in request order, even if the requests complete out of order. */
export class AnswerQueue {
  private readonly expected = new Queue<Expected>();
  /** Total size of the unsent replies. */
  bytes = 0;

  get isEmpty(): boolean {
    return this.expected.length === 0;
  }

  get isFull(): boolean {
    return this.expected.length >= ANSWERS_MAX || this.bytes >= BYTES_MAX;
  }

  /** Reserves a slot for the next request, and returns the callback that fills it. */
  expect(): (reply: string) => void {
    const expected: Expected = { reply: undefined };
    this.expected.push(expected);
    return (reply) => {
      expected.reply = reply;
      this.bytes += reply.length;
    };
  }

  clear(): void {
    this.expected.clear();
    this.bytes = 0;
  }

  /**
   * Removes the replies that are ready to send, up to about 1 MiB, so that a slow client's progress
   * shows up as `drain` events.
   */
  take(): string {
    let text = '';
    while (text.length < BYTES_MAX) {
      const reply = this.expected.peek()?.reply;
      if (reply === undefined) break;
      text += reply;
      this.expected.shift();
    }
    this.bytes -= text.length;
    return text;
  }
}
