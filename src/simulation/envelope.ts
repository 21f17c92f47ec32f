import type { Message } from '../host/base/message';

/**
 * A message with a transport header, such as port numbers. The receiving reactor gets the envelope.
 * Sizes, digests and the event log cover only the message.
 */
export class Envelope<Header> implements Message {
  constructor(
    readonly message: Message,
    readonly header: Header,
  ) {}

  get kind(): string {
    return this.message.kind;
  }
}

/** Returns the message in an envelope, or the argument itself if it is not an envelope. */
export function unwrap<T>(content: T): T | Message {
  return content instanceof Envelope ? content.message : content;
}
