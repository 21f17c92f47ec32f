/**
 * Keeps a recording from storing a message again when a node sends it to another replica, or
 * receives it from itself. Null stands for such a message. Messages are immutable, so the same
 * object has the same contents. The recorder and the reader each track the messages in this way.
 */

import type { Message } from '../../host/base/message';

export class RepeatedMessages {
  private lastSent: Message | undefined;
  /** The messages that the node has sent to itself and not yet received, newest last. */
  private newer: Message[] = [];
  /** The messages that precede `newer`, oldest last. */
  private older: Message[] = [];

  /** Whether the last argument of the host function with this path is a message to track. */
  static isSend(path: string): boolean {
    return path === 'sendTo' || path === 'sendToSelf';
  }

  /**
   * Tracks a message that the node sends, and returns the one that it sent before.
   * @param message null if it is the same message again
   */
  onSend(path: string, message: Message | null): Message | undefined {
    const previous = this.lastSent;
    this.lastSent = message ?? previous;
    if (path === 'sendToSelf') this.newer.push(this.lastSent!);
    return previous;
  }

  /** Removes and returns the message that the node should receive from itself next. */
  takeOwn(): Message | undefined {
    if (this.older.length === 0) {
      [this.older, this.newer] = [this.newer, this.older];
      this.older.reverse();
    }
    return this.older.pop();
  }
}
