import { Queue } from './queue';

interface Expected {
  reply: string | undefined;
}

/** Requests of one connection that may wait for their answers, or answers to be sent. */
export const ANSWERS_MAX = 128;
/** Answers that wait to be sent take no more, but for the last one of them. */
const BYTES_MAX = 1_048_576;

/** The answers of one connection, in the order of its requests whatever order they come in. */
export class AnswerQueue {
  private readonly expected = new Queue<Expected>();
  /** The size of the replies that wait to be sent. */
  bytes = 0;

  get isEmpty(): boolean {
    return this.expected.length === 0;
  }

  get isFull(): boolean {
    return this.expected.length >= ANSWERS_MAX || this.bytes >= BYTES_MAX;
  }

  /** Returns what takes the answer to the next request. */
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

  /** Takes out what can be sent by now: about a megabyte at most, so that a slow client is seen to go on. */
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
