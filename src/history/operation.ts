/** Clients' operations and what became of them. */

import type { RunRecord } from './run';
import { isAnswer } from './operation-span';
import { idOf, type RequestName } from './request-id';
import { type Address, nodeName, type NodeName } from '../node/address';
import type { CompletedEvent, Outcome } from '../node/store/store-events';
import type { OperationName } from '../node/store/store-messages';
import type { EventSink, EventView } from '../node/events';
import type { History } from './history';

/** An operation that a step, code or a client of the workload asked for. */
export interface ClientOperation {
  /**
   * The name of its step: `T1` of the course's tests, `step 1` of one that was asked for in code. Of a
   * client of the workload `client 3, request 7`.
   */
  readonly id: string;
  /** The client of the workload, from 1; not given for a step. */
  readonly client?: number;
  /** Its number, from 1: among all steps (the course's transID), or among those of its client. */
  readonly request: number;
  readonly operation: OperationName;
  readonly key: string;
  /** What was to be written or, once a read is through, what was read. */
  readonly value: string;
  /** Of a put that is ok: the value that it took the place of; undefined where there was none. */
  readonly replaced?: string | undefined;
  /**
   * The node it went through; undefined where that one was down, and so nothing was done. A client of the
   * workload may ask several: it is the one that answered, or else the last.
   */
  readonly coordinator: NodeName | undefined;
  /** The tick in which it was asked for. */
  readonly invokedAt: number;
  /** The tick in which it ended; undefined where it never did. */
  readonly completedAt: number | undefined;
  /**
   * `ok`; `fail`, certainly without effect; `unknown`, which may have happened or may yet, and
   * which every operation is that has not ended.
   */
  readonly outcome: Outcome;
}

/** The operations of a run so far, in the order in which they were asked for. */
export function operationsOf({ plan }: RunRecord, events: History): ClientOperation[] {
  const told = events.show(new ToldOfOperations());
  const ofSteps = plan.operations.map(({ id, request, operation, key, value, coordinator, at }) => {
    const end = told.completed.get(idOf({ client: 0, request }));
    const asked = { id, request, operation, key, value, invokedAt: at };
    return withEnd(asked, coordinator, end, end?.replaced);
  });
  const ofClients = told.asked.map((event) => {
    const { client, request, operation, key, value, time } = event;
    const name = idOf(event);
    const id = `client ${client}, request ${request}`;
    const asked = { id, client, request, operation, key, value, invokedAt: time };
    const end = told.answered.get(name) ?? UNENDED;
    return withEnd(asked, told.coordinators.get(name), end, told.completed.get(name)?.replaced);
  });
  // Of one tick the steps come first.
  return [...ofSteps, ...ofClients].sort((a, b) => a.invokedAt - b.invokedAt);
}

type Asked = Omit<ClientOperation, 'coordinator' | 'completedAt' | 'outcome' | 'replaced'>;

/** What a coordinator tells of an operation, or its client. */
interface Told extends CompletedEvent {
  readonly time: number;
}

function withEnd(
  asked: Asked,
  coordinator: Address | undefined,
  end: Partial<Told> | undefined,
  replaced: CompletedEvent['replaced'],
): ClientOperation {
  return {
    ...asked,
    value: end?.value ?? asked.value,
    coordinator: coordinator === undefined ? undefined : nodeName(coordinator),
    completedAt: end?.time,
    outcome: end?.outcome ?? (coordinator === undefined ? 'fail' : 'unknown'),
    ...(replaced === undefined ? {} : { replaced: replaced[0] }),
  };
}

/** A client that found nobody goes on asking. */
const UNENDED = { outcome: 'unknown' } as const;

/** What events tell of operations. */
class ToldOfOperations implements EventSink {
  readonly kinds = ['asked', 'invoked', 'completed', 'answered'];
  /** Those of clients, in their order. */
  readonly asked: Told[] = [];
  /** By request: who took it on, and how that ended. Where several did, the one with an answer, or the last. */
  readonly coordinators = new Map<RequestName, Address>();
  readonly completed = new Map<RequestName, Told>();
  /** How those of clients ended for them. */
  readonly answered = new Map<RequestName, Told>();

  on({ kind, node, time, data }: EventView): void {
    const told = { ...(data as CompletedEvent), time };
    const name = idOf(told);
    if (kind === 'asked') this.asked.push(told);
    else if (kind === 'answered') this.answered.set(name, told);
    else if (!this.hasAnswer(name)) {
      this.coordinators.set(name, node);
      if (kind === 'completed') this.completed.set(name, told);
    }
  }

  private hasAnswer(name: RequestName): boolean {
    const end = this.completed.get(name);
    return end !== undefined && isAnswer(end);
  }
}
