/**
 * Applies the conditions under which a gRPC retry takes effect at most once. After a restart, a ring
 * change or 60 seconds, the replicas may have forgotten the request. Each retry then counts as a
 * separate write, and all attempts without a response so far have an unknown outcome.
 */

import { requestKey, type RequestKey } from '../../history/request-key';
import { type EventSink, type EventView, type EventName, createView } from '../../host/base/events';
import type { StoreAskedEvent } from '../../hash-table/messages/store-events';
import { type ClientsOptions, isGrpcClient } from '../../scenario/parts/clients';
import type { Scenario } from '../../scenario/model/scenario';

interface Write {
  readonly asked: StoreAskedEvent;
  readonly node: number;
  readonly time: number;
  /** The number of retries that do not count as separate writes so far. */
  retries: number;
  isRetried: boolean;
  isAnswered: boolean;
}

const REMEMBERED_TICKS = 60_000;
const FORGETTING: EventName[] = ['crashed', 'stopped', 'ringChanged'];
const UNKNOWN = { kind: 'answered', outcome: 'unknown', reason: '' };

export const FORGOTTEN_RETRY = 'for a gRPC retry that may be applied again';

/** Whether an operation stands for a retry that counts as a separate write. */
export function isForgottenRetry({ request }: { readonly request: number }): boolean {
  return request < 0;
}

/** Returns a sink that passes a run's events on to `sink`, with retries as described above. */
export function withForgottenRequests(sink: EventSink, { workload }: Scenario): EventSink {
  const clients = 'clients' in workload ? workload.clients : undefined;
  return (clients?.grpcCount ?? 0) > 0 ? new ForgottenRequests(sink, clients!) : sink;
}

class ForgottenRequests implements EventSink {
  readonly kinds: readonly EventName[];
  /** The writes that are in flight or were retried, oldest first. */
  private readonly remembered = new Map<RequestKey, Write>();
  /** The writes in flight that the replicas may have forgotten. */
  private readonly forgotten = new Map<RequestKey, Write>();
  private copies = 0;

  constructor(
    private readonly sink: EventSink,
    private readonly clients: ClientsOptions,
  ) {
    this.kinds = [
      ...new Set<EventName>([...sink.kinds, ...FORGETTING, 'asked', 'retried', 'answered']),
    ];
  }

  on(event: EventView): void {
    const { kind, time } = event;
    for (const [name, write] of this.remembered) {
      if (!FORGETTING.includes(kind) && time - write.time < REMEMBERED_TICKS) break;
      this.remembered.delete(name);
      if (!write.isAnswered) this.forgotten.set(name, write);
      this.addCopies(write, event);
    }
    const isWithRequest = kind === 'asked' || kind === 'retried' || kind === 'answered';
    const passed = isWithRequest ? this.onRequestEvent(event) : event;
    if (this.sink.kinds.includes(kind)) this.sink.on(passed);
  }

  /** Returns the event to pass on. */
  private onRequestEvent(event: EventView<'asked' | 'retried' | 'answered'>): EventView {
    const { kind, node, time, data } = event;
    const name = requestKey(data);
    const isWrite = kind === 'asked' && data.operation !== 'read' && data.command?.name !== 'WATCH';
    if (isWrite && isGrpcClient(this.clients, data.client))
      this.remembered.set(name, {
        asked: data,
        node,
        time,
        retries: 0,
        isRetried: false,
        isAnswered: false,
      });
    const write = this.remembered.get(name) ?? this.forgotten.get(name);
    if (write === undefined) return event;
    if (kind === 'retried') {
      write.retries++;
      write.isRetried = true;
      if (this.forgotten.has(name)) this.addCopies(write, event);
    } else if (kind === 'answered') {
      write.isAnswered = true;
      if (!write.isRetried) this.remembered.delete(name);
      if (this.forgotten.delete(name) && write.isRetried)
        return viewOf(event, write, { ...write.asked, ...UNKNOWN });
    }
    return event;
  }

  private addCopies(write: Write, event: EventView): void {
    for (; write.retries > 0; write.retries--) {
      // No client uses negative request numbers.
      const copy = { ...write.asked, request: -++this.copies };
      this.sink.on(viewOf(event, write, copy));
      this.sink.on(viewOf(event, write, { ...copy, ...UNKNOWN }));
    }
  }
}

function viewOf(
  { id, time, cause }: EventView,
  { node }: Write,
  data: { kind: string },
): EventView {
  return createView({ id, time, node, kind: data.kind, cause, data });
}
