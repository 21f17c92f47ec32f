/**
 * Tracks the messages that some operations caused, without knowing the protocol. A message belongs
 * to an operation if a chain of messages and disk writes leads to it from the operation's start.
 */

import { endEventKind } from '../../../history/operation-span';
import type { EventView } from '../../../node/base/events';
import type { RequestId } from '../../../node/messages/store-messages';
import { MessageTracker } from '../trace/message-tracker';

export class OperationMessages {
  readonly messages = new MessageTracker();
  /** The operation that each event belongs to, by event ID. */
  private readonly owners = new Map<number, RequestId>();
  private readonly unfinished: Set<RequestId>;

  constructor(operations: readonly RequestId[]) {
    this.unfinished = new Set(operations);
  }

  on(event: EventView, sendOrder: () => number): void {
    const { kind, id, cause } = event;
    if (['asked', 'invoked', 'answered', 'completed'].includes(kind)) {
      this.onOperation(event);
      return;
    }
    if (['delivered', 'lost', 'dropped'].includes(kind)) this.messages.recordFate(event);
    const owner = this.owners.get(cause);
    if (owner === undefined || !this.unfinished.has(owner)) return;
    if (kind === 'sent' && this.messages.track(event, sendOrder()) === undefined) return;
    if (['sent', 'delivered', 'stored'].includes(kind)) this.owners.set(id, owner);
  }

  private onOperation({ kind, cause, data }: EventView): void {
    const { client, request } = data as RequestId;
    const own = [...this.unfinished].find(
      (each) => each.client === client && each.request === request,
    );
    if (own === undefined) return;
    if (kind === endEventKind(own)) this.unfinished.delete(own);
    else if (cause !== 0) this.owners.set(cause, own);
  }
}
