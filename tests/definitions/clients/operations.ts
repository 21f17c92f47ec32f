/** The operations of a run as their clients saw them. */

import { type EventOf, type SimulationEvent, toSimulationEvent } from '../../../src/history/event';
import type { ClientsOptions } from '../../../src/scenario/parts/clients';
import type { Answer, Log } from '../definition';

export interface Operation {
  readonly start: EventOf<'asked' | 'invoked'>;
  readonly end: EventOf<'answered' | 'completed'> | undefined;
}

export interface Finished extends Operation {
  readonly end: EventOf<'answered' | 'completed'>;
}

export interface Read extends Finished {
  /** Empty if the key was absent. Only vector clocks give more than one value. */
  readonly values: readonly string[];
}

export function eventsOf<K extends SimulationEvent['kind']>(log: Log, ...kinds: K[]): EventOf<K>[] {
  return log.events
    .filter(({ kind }) => kinds.includes(kind as K))
    .map(toSimulationEvent) as EventOf<K>[];
}

export function isSameRequest(
  a: { client: number; request: number },
  b: { client: number; request: number },
): boolean {
  return a.client === b.client && a.request === b.request;
}

/** A scripted operation has the client 0, and starts and ends at its coordinator. */
export function operationsOf(log: Log): Operation[] {
  const ends = eventsOf(log, 'answered', 'completed').filter(
    ({ kind, client }) => kind === 'answered' || client === 0,
  );
  return eventsOf(log, 'asked', 'invoked')
    .filter(({ kind, client }) => kind === 'asked' || client === 0)
    .map((start) => ({ start, end: ends.find((end) => isSameRequest(start, end)) }));
}

export function isAcknowledged(operation: Operation): operation is Finished {
  return operation.end?.outcome === 'ok';
}

/** Whether an operation succeeded, or the state of its key ruled it out. */
export function isAnswer(end: Operation['end']): boolean {
  const normal = ['no such key', 'exists', 'mismatch', 'not an integer'];
  return end?.outcome === 'ok' || (end?.outcome === 'fail' && normal.includes(end.reason));
}

export function readsOf(log: Log): Read[] {
  return operationsOf(log).flatMap(({ start, end }) =>
    start.operation === 'read' && end !== undefined && isAnswer(end)
      ? { start, end, values: end.outcome === 'ok' ? (end.siblings ?? [end.value]) : [] }
      : [],
  );
}

/** After a restart or a ring change, each gRPC retry is a write with an unknown outcome. */
export function writesOf(log: Log): Operation[] {
  const changes = eventsOf(log, 'crashed', 'stopped', 'ringChanged');
  const retried = eventsOf(log, 'retried');
  return operationsOf(log).flatMap(({ start, end }): Operation[] => {
    if (start.operation === 'read') return [];
    const change = changes.find(({ id }) => id > start.id);
    const retries = retried.filter((retry) => isSameRequest(retry, start));
    if (change === undefined || retries.length === 0) return [{ start, end }];
    const copies = retries
      .map((retry) => (retry.id > change.id ? retry : change))
      .map(({ id, time }) => ({ start: { ...start, id, time }, end: undefined }));
    return [{ start, end: end && end.id < change.id ? end : undefined }, ...copies];
  });
}

export function clientsOf({ scenario: { workload } }: Log): ClientsOptions | undefined {
  return 'clients' in workload ? workload.clients : undefined;
}

/** The ID of the event from which clocks may be wrong. */
export function firstClockFault(log: Log): number {
  return eventsOf(log, 'changed').find(({ text }) => text.startsWith('clock'))?.id ?? Infinity;
}

export function isDelete({ start }: Operation): boolean {
  return start.operation === 'delete';
}

/** Passes if every item satisfies the condition, and is undecided if there is no item. */
export function forAll<T>(items: readonly T[], holds: (item: T) => boolean): Answer {
  if (items.length === 0) return 'unknown';
  return items.every(holds) ? 'pass' : 'fail';
}
