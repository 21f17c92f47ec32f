/**
 * Tells which operations a message of the store serves, for `link.operations`. Only some requests
 * name their operation, so it follows the request IDs, keys and ballots of the others.
 */

import { EFFECTS } from '../../hash-table/requests/operations';
import type { AtomicMessage, KeyCommand } from '../../hash-table/requests/linearizable/messages';
import { ALL_OPERATIONS, type RequestId } from '../../hash-table/messages/store-messages';
import type { EventSink, ViewFor } from '../../host/base/events';
import type { Message } from '../../host/base/message';
import type { Kernel } from '../../simulation/kernel';
import { versionKey } from '../../history/version-key';

/** A reply that follows its request by this many other entries matches no operation. */
const ENTRIES_MAX = 100_000;

type Operations = readonly string[];

export class MessageOperations implements EventSink {
  readonly kinds = ['asked', 'invoked', 'served', 'completed'] as const;
  /** By request ID, stamp or ballot, oldest first. */
  private readonly known = new Map<string, Operations>();
  /** The operations that coordinators are working on, by key and then by request ID. */
  private readonly active = new Map<string, Map<string, string>>();

  static attachTo(kernel: Kernel): MessageOperations {
    const operations = new MessageOperations();
    kernel.subscribe(operations);
    kernel.classifyMessages(operations.of.bind(operations));
    return operations;
  }

  on({ kind, data }: ViewFor<MessageOperations>): void {
    const { key, operation } = data;
    const id = requestName(data);
    this.remember(id, [operation]);
    if (kind === 'invoked') this.active.getOrInsert(key, new Map()).set(id, operation);
    else if (kind === 'completed' && this.active.get(key)?.delete(id) === true) {
      if (this.active.get(key)!.size === 0) this.active.delete(key);
    }
  }

  private of(sent: Message): Operations | undefined {
    const message = sent as AtomicMessage;
    switch (message.kind) {
      case 'keyCommand':
        return this.remember(versionKey(message.stamp), operationsOf(message));
      case 'keyResponse':
      case 'keyCancel':
        return this.known.get(versionKey(message.stamp));
      case 'keyPrepare':
        return this.remember(versionKey(message.ballot), this.activeOn(message.key));
      case 'keyAccept':
        return this.remember(versionKey(message.record.version), this.activeOn(message.key));
      case 'keyPromise':
      case 'keyAccepted':
      case 'keyRefusal':
        return this.known.get(versionKey(message.ballot));
      default:
        return 'client' in sent && 'request' in sent
          ? this.ofRequest(sent as RequestId)
          : undefined;
    }
  }

  private ofRequest(message: RequestId & { readonly operation?: string }): Operations | undefined {
    const { operation } = message;
    const id = requestName(message);
    return operation === undefined ? this.known.get(id) : this.remember(id, [operation]);
  }

  /** One round of consensus serves all operations that wait for its key. */
  private activeOn(key: string): Operations {
    return [...(this.active.get(key)?.values() ?? [])];
  }

  /** Keeps the first entry, because a write may begin by reading under the same ID. */
  private remember(name: string, operations: Operations): Operations {
    const { known } = this;
    known.getOrInsert(name, operations);
    if (known.size > ENTRIES_MAX) known.delete(known.keys().next().value!);
    return known.get(name)!;
  }
}

function operationsOf({ type, change }: KeyCommand): Operations {
  if (type === 'read') return [type];
  return ALL_OPERATIONS.filter((name) => {
    const { action, condition = 'always' } = EFFECTS[name];
    return action === change.action && condition === change.condition;
  });
}

function requestName({ client, request }: RequestId): string {
  return `${client} ${request}`;
}
