/** The operations of a run, as their clients saw them. */

import type { AtomicCommand } from '../../../src/hash-table/messages/store-events';
import type { EventView } from '../../../src/host/base/events';
import { eventsOf, type Log, memoized } from '../definition';
import { expiryTolerance } from './clocks';

export interface Operation {
  readonly client: number;
  readonly request: number;
  readonly operation: string;
  readonly key: string;
  readonly value: string;
  readonly command?: AtomicCommand | undefined;
  /** Infinity without a TTL. */
  readonly ttl: number;
  readonly start: EventView<'asked' | 'invoked'>;
  readonly end: EventView<'answered' | 'completed'> | undefined;
  readonly outcome: 'ok' | 'fail' | 'unknown';
}

export interface Read extends Operation {
  readonly end: EventView<'answered' | 'completed'>;
  readonly values: readonly string[];
}

type Request = Pick<Operation, 'client' | 'request'>;

export function isSameRequest(a: Request, b: Request): boolean {
  return a.client === b.client && a.request === b.request;
}

export function clientsOf({ scenario: { workload } }: Log) {
  return 'clients' in workload ? workload.clients : undefined;
}

/** A scripted operation has the client 0, and starts and ends on its coordinator. */
export const operationsOf = memoized((log: Log): Operation[] => {
  const ends = eventsOf(log, 'answered', 'completed').filter(
    ({ kind, data }) => kind === 'answered' || data.client === 0,
  );
  return eventsOf(log, 'asked', 'invoked')
    .filter(({ kind, data }) => kind === 'asked' || data.client === 0)
    .map((start) => {
      const end = ends.find(({ data }) => isSameRequest(data, start.data));
      const ttl = start.data.options?.ttlTicks ?? 0;
      return {
        ...start.data,
        ttl: ttl || Infinity,
        start,
        end,
        outcome: end?.data.outcome ?? 'unknown',
      };
    });
});

/** Whether a response is a normal one, such as a value or "not found". */
export function isAnswer(response?: { outcome: string; reason: string }): boolean {
  if (response?.outcome !== 'fail') return response?.outcome === 'ok';
  return ['no such key', 'exists', 'mismatch', 'not an integer'].includes(response.reason);
}

export const readsOf = memoized((log: Log): Read[] =>
  operationsOf(log).flatMap(({ end, ...read }) => {
    if (read.operation !== 'read' || end === undefined || !isAnswer(end.data)) return [];
    return {
      ...read,
      end,
      values: read.outcome === 'ok' ? (end.data.siblings ?? [end.data.value]) : [],
    };
  }),
);

/** A gRPC retry after a restart, a ring change or an eviction is a further write of unknown outcome. */
export const writesOf = memoized((log: Log): Operation[] =>
  operationsOf(log)
    .filter(({ operation }) => operation !== 'read')
    .flatMap((write) => {
      const mayRepeat =
        eventsOf(log, 'retried').some(({ data }) => isSameRequest(data, write)) &&
        eventsOf(log, 'started', 'ringChanged', 'requestIdsEvicted').some(
          ({ id }) => id > write.start.id && id < (write.end?.id ?? Infinity),
        );
      return mayRepeat ? [write, { ...write, outcome: 'unknown' }] : [write];
    }),
);

/** Whether `a` had a definite outcome before `b` began. */
export function precedes(a: Operation, b: Operation): boolean {
  return a.outcome !== 'unknown' && a.end!.id < b.start.id;
}

export function isDelete({ operation }: Operation): boolean {
  return operation === 'delete';
}

export function mayHaveExpired(log: Log, write: Operation, read: Read): boolean {
  return write.start.time + write.ttl <= read.end.time + expiryTolerance(log, read.end.time);
}
