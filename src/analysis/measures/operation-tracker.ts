/**
 * Pairs the start of each operation with its end. A client's operation is observed at the client,
 * including its retries. A scripted operation ends at its coordinator, and starts at the time of its
 * step, even if the coordinator is down or paused.
 */

import { isPreload } from '../../hash-table/messages/request-numbers';
import type { OperationEnd } from '../../history/operation-span';
import { requestKey, type RequestKey } from '../../history/request-key';
import type { Address } from '../../host/base/address';
import type { EventSink, EventView, ViewFor } from '../../host/base/events';
import type { ResolvedOperation } from '../../scenario/sections/workload';
import type { PendingOperation } from './overdue';

type Result = Pick<OperationEnd, 'outcome' | 'reason'>;

export interface TrackedOperation extends PendingOperation {
  readonly isRead: boolean;
  endedAt: number | undefined;
  /** Undefined while the operation runs, and if it ended because its coordinator went down. */
  result: Result | undefined;
}

const NEVER_SENT: Result = { outcome: 'fail', reason: '' };

export class OperationTracker implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered', 'crashed', 'stopped'] as const;
  readonly inFlight = new Map<RequestKey, TrackedOperation & { readonly node: Address }>();
  /** The scripted operations that a node has begun. Only the run's plan shows when each was due. */
  readonly scripted = new Map<RequestKey, TrackedOperation>();

  constructor(
    private readonly onEnd: (operation: TrackedOperation, id: RequestKey, event: EventView) => void,
  ) {}

  on(event: ViewFor<OperationTracker>): void {
    const { kind, node, time, data } = event;
    if (kind === 'crashed' || kind === 'stopped') {
      for (const [id, each] of this.inFlight)
        if (each.client <= 0 && each.node === node) this.end(id, event);
      return;
    }
    const { client } = data;
    const isClientEvent = kind === 'asked' || kind === 'answered';
    if (isClientEvent !== client > 0 || isPreload(data)) return;
    const id = requestKey(data);
    if (kind === 'asked' || kind === 'invoked') {
      const isRead = data.operation === 'read';
      const begun = { client, node, isRead, since: time, endedAt: undefined, result: undefined };
      this.inFlight.set(id, begun);
      if (!isClientEvent) this.scripted.set(id, begun);
    } else this.end(id, event, data);
  }

  /** Returns all scripted operations, and the unfinished ones of clients. */
  remaining(steps: readonly ResolvedOperation[]): TrackedOperation[] {
    const scripted = new Map(this.scripted);
    for (const { request, operation, at, coordinator } of steps) {
      const id = requestKey({ client: 0, request });
      const { endedAt, result } =
        coordinator === undefined ? { endedAt: at, result: NEVER_SENT } : (scripted.get(id) ?? {});
      scripted.set(id, { client: 0, isRead: operation === 'read', since: at, endedAt, result });
    }
    const unfinished = [...this.inFlight.values()].filter(({ client }) => client > 0);
    return [...scripted.values(), ...unfinished];
  }

  private end(id: RequestKey, event: EventView, result?: Result): void {
    const operation = this.inFlight.get(id);
    if (operation === undefined) return;
    this.inFlight.delete(id);
    operation.endedAt = event.time;
    operation.result = result;
    this.onEnd(operation, id, event);
  }
}
