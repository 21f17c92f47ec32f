/** Finds the operations of a custom store that ended on a replica's second reply of one kind. */

import { nodeName } from '../../host/base/address';
import type { EventView } from '../../host/base/events';

interface OpenOperation {
  readonly coordinator: number;
  /** The sender and message kind of each reply so far. */
  readonly replies: Set<string>;
}

export class RepeatedReplies {
  /** The operation that caused each event. Only the events that can cause others are kept. */
  private readonly operations = new Map<number, OpenOperation>();
  /** The sender of each delivery that repeats an earlier one. */
  private readonly repeats = new Map<number, number>();

  /** Follows the messages of the operation that this event starts. */
  follow({ cause, node }: EventView<'invoked'>): void {
    this.operations.set(cause, { coordinator: node, replies: new Set() });
  }

  on(view: EventView): void {
    const operation = this.operations.get(view.cause);
    if (operation === undefined || !['sent', 'delivered', 'timer', 'stored'].includes(view.kind))
      return;
    this.operations.set(view.id, operation);
    if (view.kind !== 'delivered' || view.node !== operation.coordinator) return;
    const reply = `${view.from} ${view.messageType}`;
    if (operation.replies.has(reply)) this.repeats.set(view.id, view.from);
    operation.replies.add(reply);
    // What the coordinator sends because of a reply is a new round, whose replies repeat nothing.
    if (view.from !== view.node) this.operations.set(view.id, { ...operation, replies: new Set() });
  }

  /** Returns a sentence if a repeated reply ended the operation. */
  describe({ cause, node, data }: EventView<'completed'>): string | undefined {
    const sender = this.repeats.get(cause);
    if (sender === undefined) return undefined;
    const replica = nodeName(sender);
    return `${nodeName(node)} ended the ${data.operation} on a repeated reply from ${replica}, so its quorum may count ${replica} twice.`;
  }
}
