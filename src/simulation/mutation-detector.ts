/**
 * Detects messages that are mutated after being sent, by comparing digests. Freezing them is not an
 * option, because typed arrays cannot be frozen.
 */

import { Digest } from '../host/base/fields';
import type { Catalog, Message } from '../host/base/message';

export class MutationDetector {
  private readonly digests = new WeakMap<
    Message,
    { readonly low: number; readonly high: number }
  >();
  private readonly digest = new Digest();
  /** Messages that the running handler has received or sent. */
  private held: Message[] = [];

  constructor(private readonly messages: Catalog) {}

  /** Records a message's digest when it is first sent, for later comparison. */
  onSend(message: Message, low: number, high: number): void {
    if (!this.digests.has(message)) this.digests.set(message, { low, high });
    this.held.push(message);
  }

  /** Checks a message on delivery. Throws if it has been modified since it was sent. */
  onDeliver(message: Message): void {
    this.requireUnchanged(message);
    this.held.push(message);
  }

  /**
   * Call this when a handler returns. Throws if the handler modified a message that it sent or
   * received.
   */
  release(): void {
    const { held } = this;
    if (held.length === 0) return;
    this.held = [];
    for (const message of held) this.requireUnchanged(message);
  }

  private requireUnchanged(message: Message): void {
    this.digest.reset();
    this.messages.digest(message, this.digest);
    const { low, high } = this.digests.get(message)!;
    if (this.digest.low !== low || this.digest.high !== high) throw changed(message);
  }
}

function changed({ kind }: Message): Error {
  return new Error(`a ${kind} message was changed after it was sent`);
}
