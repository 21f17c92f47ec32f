/**
 * Applies the conditions under which a gRPC retry takes effect at most once. After a restart, a ring
 * change, an eviction or 60 seconds, the replicas may have forgotten the request. Each retry then
 * counts as a separate write, and all attempts without a response so far have an unknown outcome. The
 * same holds for the write of any client that is in transit across a large clock correction.
 */

import { requestKey, type RequestKey } from '../../history/request-key';
import { type EventSink, type EventView, type EventName, createView } from '../../host/base/events';
import type { StoreAskedEvent } from '../../hash-table/messages/store-events';
import { type ClientsOptions, isGrpcClient } from '../../scenario/sections/clients';
import type { Scenario } from '../../scenario/model/scenario';
import { ClockCorrections } from '../state/clock-corrections';

interface Write {
  readonly asked: StoreAskedEvent;
  readonly node: number;
  readonly time: number;
  readonly event: number;
  /** The number of retries that do not count as separate writes so far. */
  retries: number;
  isRetried: boolean;
  isAnswered: boolean;
}

const REMEMBERED_TICKS = 60_000;
const FORGETTING: EventName[] = ['crashed', 'stopped', 'ringChanged', 'requestIdsEvicted'];
const UNKNOWN = { kind: 'answered', outcome: 'unknown', reason: '' };

export const FORGOTTEN_RETRY = 'for a retry that may be applied again';

/** Whether an operation stands for a retry that counts as a separate write. */
export function isForgottenRetry({ request }: { readonly request: number }): boolean {
  return request < 0;
}

/** Returns a sink that passes a run's events on to `sink`, with retries as described above. */
export function withForgottenRequests(sink: EventSink, scenario: Scenario): EventSink {
  const { workload } = scenario;
  const clients = 'clients' in workload ? workload.clients : undefined;
  const corrections = clients && ClockCorrections.of(scenario);
  const mayForget = (clients?.grpcCount ?? 0) > 0 || corrections !== undefined;
  return mayForget ? new ForgottenRequests(sink, clients!, corrections) : sink;
}

class ForgottenRequests implements EventSink {
  readonly kinds: readonly EventName[];
  /** The writes that are in flight or were retried, oldest first. */
  private readonly remembered = new Map<RequestKey, Write>();
  /** The writes in flight that the replicas may have forgotten. */
  private readonly forgotten = new Map<RequestKey, Write>();
  /** The writes without a definite outcome, if a clock correction may repeat them. */
  private readonly inTransit = new Map<RequestKey, Write>();
  private copies = 0;

  constructor(
    private readonly sink: EventSink,
    private readonly clients: ClientsOptions,
    private readonly corrections: ClockCorrections | undefined,
  ) {
    const own = [...FORGETTING, ...(corrections?.kinds ?? [])];
    this.kinds = [...new Set<EventName>([...sink.kinds, ...own, 'asked', 'retried', 'answered'])];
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
    if (!isWithRequest) this.repeatCorrected(event);
    const passed = isWithRequest ? this.onRequestEvent(event) : event;
    if (this.sink.kinds.includes(kind)) this.sink.on(passed);
  }

  private repeatCorrected(event: EventView): void {
    this.corrections?.on(event);
    for (const [name, write] of this.inTransit) {
      if (!this.corrections!.mayRepeat(write.asked.key, write.event)) continue;
      this.inTransit.delete(name);
      this.remembered.delete(name);
      if (!write.isAnswered) this.forgotten.set(name, write);
      // Nodes retry too, which no event of the client shows.
      write.retries++;
      write.isRetried = true;
      this.addCopies(write, event);
    }
  }

  /** Returns the event to pass on. */
  private onRequestEvent(event: EventView<'asked' | 'retried' | 'answered'>): EventView {
    const { kind, node, time, data } = event;
    const name = requestKey(data);
    const isWrite = kind === 'asked' && data.operation !== 'read' && data.command?.name !== 'WATCH';
    if (isWrite) {
      const begun = { asked: data, node, time, event: event.id };
      const write = { ...begun, retries: 0, isRetried: false, isAnswered: false };
      if (isGrpcClient(this.clients, data.client)) this.remembered.set(name, write);
      if (this.corrections !== undefined) this.inTransit.set(name, write);
    } else if (kind === 'answered' && data.outcome !== 'unknown') this.inTransit.delete(name);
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
