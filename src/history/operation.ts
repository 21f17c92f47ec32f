/** Reconstructs client operations and their outcomes from a run's history. */

import type { RunRecord } from './run';
import { isFinalResult } from './operation-span';
import { requestKey, type RequestKey } from './request-key';
import { type Address, nodeName, type NodeName } from '../host/base/address';
import type { StoreCompletedEvent, Outcome } from '../hash-table/messages/store-events';
import type { OperationName, Reason } from '../hash-table/messages/store-messages';
import type { EventSink, ViewFor, EventName, EventView } from '../host/base/events';
import type { ResolvedOperation } from '../scenario/sections/workload';
import type { EventList } from './event-list';
import type { History } from './history';

/** An operation issued by a scenario step, by library code, or by a workload client. */
export interface ClientOperation {
  /**
   * For example, `T1` in a course test, `step 1` for an operation issued
   * from code, and `client 3, request 7` for a workload client.
   */
  readonly id: string;
  /** The workload client's number, starting at 1. Absent for a scripted operation. */
  readonly client?: number;
  /**
   * The request number, starting at 1. Scripted operations share one sequence (the course's
   * transID), and each client has its own.
   */
  readonly request: number;
  /** The type of operation, such as `read`, `put` or `increment`. */
  readonly operation: OperationName;
  /** The key that the operation reads or writes. */
  readonly key: string;
  /**
   * The value to write, or the value that a read or an increment returned. It is empty if a read found
   * no such key, and undefined if a read or an increment has not succeeded for another reason.
   */
  readonly value: string | undefined;
  /** For a successful put, the previous value; undefined if there was none. */
  readonly replaced?: string | undefined;
  /**
   * The coordinating node; undefined if it was down, in which case the operation had no effect. If
   * a workload client tried several nodes, this is the one that responded, or else the last one.
   */
  readonly coordinator: NodeName | undefined;
  /** The tick at which the operation was issued. */
  readonly invokedAt: number;
  /** The tick at which the operation ended; undefined if it never did. */
  readonly completedAt: number | undefined;
  /**
   * `ok` if the operation succeeded, `fail` if it certainly had no effect, and `unknown` if it may
   * have taken effect or still may. An unfinished operation is always `unknown`.
   */
  readonly outcome: Outcome;
  /**
   * Why the operation did not succeed, such as `no such key`, `exists`, `mismatch` or `no quorum`.
   * Absent on success, and if no response gave a reason.
   */
  readonly reason?: Exclude<Reason, ''> | 'coordinator down';
}

/** The operations of a run so far, in the order in which they were issued. */
export function operationsOf(
  run: RunRecord,
  events: Pick<History, 'replayInto'>,
): ClientOperation[] {
  const payload = events.replayInto(new OperationEvents());
  // The sort is stable, so scripted operations precede client operations of the same tick.
  return [...payload.scripted(run), ...payload.take()].sort((a, b) => a.invokedAt - b.invokedAt);
}

type IssuedOperation = Omit<
  ClientOperation,
  'coordinator' | 'completedAt' | 'outcome' | 'replaced' | 'reason'
>;

/** The payload of an operation event, with its tick. */
export type Timed<K extends EventName> = EventView<K>['data'] & { readonly time: number };

function withEnd(
  asked: IssuedOperation,
  coordinator: Address | undefined,
  end: Partial<Timed<'answered' | 'completed'>> | undefined,
  replaced: StoreCompletedEvent['replaced'],
): ClientOperation {
  const isUnsent = end === undefined && coordinator === undefined;
  const reason = isUnsent ? 'coordinator down' : (end?.reason ?? '');
  const outcome = end?.outcome ?? (isUnsent ? 'fail' : 'unknown');
  // The event of a read without a quorum has the value of the replicas that did respond.
  const isAnswered = outcome === 'ok' || reason === 'no such key';
  const lacksResult = !isAnswered && ['read', 'increment'].includes(asked.operation);
  const value = lacksResult ? undefined : (end?.value ?? asked.value);
  return {
    ...asked,
    value,
    coordinator: coordinator === undefined ? undefined : nodeName(coordinator),
    completedAt: end?.time,
    outcome,
    ...(reason === '' ? {} : { reason }),
    ...(replaced === undefined ? {} : { replaced: replaced[0] }),
  };
}

/** @param end the payload of its `completed` event, if it has one */
export function scriptedOperation(
  { id, request, operation, key, value, coordinator, at }: ResolvedOperation,
  end: Timed<'completed'> | undefined,
): ClientOperation {
  const asked = { id, request, operation, key, value, invokedAt: at };
  return withEnd(asked, coordinator, end, end?.replaced);
}

/**
 * The result of a client operation that never finished. Its outcome is unknown even if it reached
 * no coordinator, because the client may retry.
 */
const UNFINISHED = { outcome: 'unknown' } as const;

/** Collects the events of all operations. */
export class OperationEvents implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered'] as const;
  /** Client operations, in the order issued. */
  private readonly asked: Timed<'asked'>[] = [];
  /**
   * The coordinator of each request. For a retried request, this is the node that returned the
   * final result, or the last node tried if none did.
   */
  private readonly coordinators = new Map<RequestKey, Address>();
  private readonly completed = new Map<RequestKey, Timed<'completed'>>();
  /** The result of each client operation, as the client saw it. */
  private readonly answered = new Map<RequestKey, Timed<'answered'>>();

  on({ kind, node, time, data }: ViewFor<OperationEvents>): void {
    const name = requestKey(data);
    if (kind === 'asked') this.asked.push({ ...data, time });
    else if (kind === 'answered') this.answered.set(name, { ...data, time });
    else if (!this.hasAnswer(name)) {
      this.coordinators.set(name, node);
      if (kind === 'completed') this.completed.set(name, { ...data, time });
    }
  }

  scripted({ plan }: RunRecord): ClientOperation[] {
    return plan.operations.map((step) =>
      scriptedOperation(step, this.completed.get(requestKey({ client: 0, request: step.request }))),
    );
  }

  /** Returns the first `count` operations of clients, and forgets them. */
  take(count = Infinity): ClientOperation[] {
    const { coordinators, completed, answered } = this;
    return this.asked.splice(0, count).map((event) => {
      const { client, request, operation, key, value, time } = event;
      const name = requestKey(event);
      const id = `client ${client}, request ${request}`;
      const asked = { id, client, request, operation, key, value, invokedAt: time };
      const end = answered.get(name) ?? UNFINISHED;
      const whole = withEnd(asked, coordinators.get(name), end, completed.get(name)?.replaced);
      for (const table of [coordinators, completed, answered]) table.delete(name);
      return whole;
    });
  }

  /** Takes the operations before the first one that is still in progress. */
  takeFinished(): ClientOperation[] {
    const open = this.asked.findIndex((event) => !this.answered.has(requestKey(event)));
    return this.take(open < 0 ? Infinity : open);
  }

  private hasAnswer(name: RequestKey): boolean {
    const end = this.completed.get(name);
    return end !== undefined && isFinalResult(end);
  }
}

/** Returns the ID of the event with which an operation ended, if it has. */
export function endEventOf(
  { client = 0, request }: ClientOperation,
  events: EventList,
): number | undefined {
  const ends = events.where({ kind: client === 0 ? 'completed' : 'answered' });
  return ends.find((end) => end.client === client && end.request === request)?.id;
}
