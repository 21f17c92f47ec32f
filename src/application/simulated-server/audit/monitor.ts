import type { StoreMessage } from '../../../hash-table/messages/store-messages';
import type { RingCommand, RingMessage } from '../../../hash-table/ring/consensus/ring-messages';
import type { Address } from '../../../host/base/address';
import type { EventData } from '../../../host/base/events';
import type { SwimMessage } from '../../../membership/swim/swim-messages';
import type { NodeObserver } from '../../../node/cluster/node-observer';

type NodeMessage = StoreMessage | RingMessage | RingCommand | SwimMessage;
type MessageHandlers = {
  readonly [K in NodeMessage['kind']]?: (message: NodeMessage & { kind: K }, peer: Address) => void;
};

/** States the invariants of one mechanism that need its history, or the state of other nodes. */
export interface Monitor extends Partial<Pick<NodeObserver, 'onSubmitted' | 'onAnswered'>> {
  readonly received?: MessageHandlers | undefined;
  readonly sent?: MessageHandlers | undefined;
  readonly events?: { readonly [K in keyof EventData]?: (event: EventData[K]) => void } | undefined;
  /** Called for each message that the node handles, whatever its kind. */
  onHeard?(from: Address): void;
  /** Called at each audit. */
  check?(): void;
  /** Called at some audits, so it may read every record. */
  checkRecords?(): void;
}

export function observerOf(monitors: readonly Monitor[]): NodeObserver {
  const dispatcherOf = (table: 'received' | 'sent' | 'events') => {
    const byKind = new Map<string, ((item: unknown, peer?: Address) => void)[]>();
    for (const [kind, handler] of monitors.flatMap((each) => Object.entries(each[table] ?? {})))
      byKind.getOrInsert(kind, []).push(handler as () => void);
    return (item: { readonly kind: string }, peer?: Address) => {
      const handlers = byKind.get(item.kind);
      if (handlers !== undefined) for (const handler of handlers) handler(item, peer);
    };
  };
  const dispatchReceived = dispatcherOf('received');
  return {
    onReceived(message, from) {
      for (const monitor of monitors) monitor.onHeard?.(from);
      dispatchReceived(message, from);
    },
    onSent: dispatcherOf('sent'),
    onEvent: dispatcherOf('events'),
    onSubmitted(command) {
      for (const monitor of monitors) monitor.onSubmitted?.(command);
    },
    onAnswered(command) {
      for (const monitor of monitors) monitor.onAnswered?.(command);
    },
  };
}
