/** "Health" in docs/reference/production.md. */

import type { ClientReply } from '../../../src/hash-table/messages/client-messages';
import type {
  Operation as Sent,
  OperationResponse,
} from '../../../src/hash-table/messages/store-messages';
import { isClient } from '../../../src/host/base/address';
import { expendableZones } from '../../../src/scenario/model/scenario';
import { allOf, type Answer, eventsOf, type Log } from '../definition';
import { clockStepsOf } from '../model/clocks';
import { positionsOf, replicasOf, stateAt } from '../model/cluster';
import { ticksFrom } from '../model/deadlines';
import {
  isMajority,
  isQuorum,
  queuesOf,
  ringLagOf,
  unhealthyDuring,
  wereClocksSetBack,
} from '../model/health';
import { clientsOf, isAnswer, isSameRequest, operationsOf } from '../model/operations';

export interface Request {
  /** The client and, unless it uses the library, the node that it contacts. */
  readonly hosts: readonly number[];
  /** Undefined for a scan. */
  readonly key?: string;
  readonly isPut?: boolean;
  readonly from: number;
  /** For a write, when its client began it. */
  readonly firstAttempt?: number | undefined;
  /** For a call of the library, when a node rejected one of its attempts as `stale`. */
  readonly staleAt?: readonly number[];
  readonly end: { time: number; data: { outcome: string; reason: string } } | undefined;
}

export function requestsOf(log: Log): Request[] {
  const sent = eventsOf(log, 'sent');
  const answers = sent
    .filter(({ data }) => data?.kind === 'answer')
    .map(({ id, node, time, data }) => ({ id, node, time, data: data as OperationResponse }));
  const stale = sent.filter(
    ({ data }) => data?.kind === 'clientReply' && (data as ClientReply).reason === 'stale',
  );
  return [
    ...operationsOf(log)
      .filter(({ client }) => client <= (clientsOf(log)?.libraryCount ?? 0))
      .map(({ key, start, end }) => ({
        hosts: [start.node],
        isPut: start.data.operation === 'put',
        key,
        from: start.time,
        firstAttempt: start.data.operation === 'read' ? undefined : start.time,
        staleAt: stale
          .filter(
            ({ to, data }) =>
              to === start.node && (data as ClientReply).request === start.data.request,
          )
          .map(({ time }) => time),
        end,
      })),
    ...sent
      .filter(({ node, data }) => isClient(node) && data?.kind === 'operation')
      .map(({ id, node, to, time, data }) => ({
        hosts: [node, to],
        isPut: (data as Sent).operation === 'put',
        key: (data as Sent).key,
        from: time,
        firstAttempt:
          (data as Sent).operation === 'read'
            ? undefined
            : (eventsOf(log, 'asked').find((each) => isSameRequest(each.data, data as Sent))
                ?.time ?? time),
        end: answers.find(
          (each) => each.id > id && each.node === to && isSameRequest(each.data, data as Sent),
        ),
      })),
    ...eventsOf(log, 'scanned').map(({ node, time, data: { ticks, error } }) => ({
      hosts: [node],
      from: time - ticks,
      end: { time, data: { outcome: error === '' ? 'ok' : 'unknown', reason: error } },
    })),
  ];
}

export function mustSucceed(
  log: Log,
  { hosts, key, from }: Request,
  to: number,
  unhealthy: readonly number[],
): boolean {
  const { cluster } = log.scenario;
  const isHealthy = (host: number) => !unhealthy.includes(host);
  const rings = new Set(
    ticksFrom(log, Math.max(0, from - ringLagOf(log)))
      .filter((tick) => tick <= to)
      .map((tick) => stateAt(log, tick))
      .flatMap(({ ring, next = ring }) => [ring, next]),
  );
  return (
    hosts.every(isHealthy) &&
    [...rings].every((ring) => {
      const owners = ring.owners.map(({ address }) => address);
      if (
        expendableZones(cluster, owners).some((zone) =>
          owners.every((node) => isHealthy(node) || zone.includes(node)),
        )
      )
        return true;
      const keys = key === undefined ? positionsOf(ring) : [key];
      return (
        isMajority(owners, isHealthy) &&
        keys.every((each) =>
          isQuorum(log, replicasOf(log, ring, each), isHealthy, key === undefined),
        )
      );
    })
  );
}

/** Whether evictions left no quorum of healthy replicas with all of a key's receipts since `from`. */
function lacksReceipts(
  log: Log,
  key: string,
  from: number,
  to: number,
  unhealthy: readonly number[],
): boolean {
  const evictors = eventsOf(log, 'receiptEvicted')
    .filter(({ time, data }) => data.key === key && from <= time - data.ticks && time <= to)
    .map(({ node }) => node);
  const remembers = (node: number) => !unhealthy.includes(node) && !evictors.includes(node);
  return (
    evictors.length > 0 && !isQuorum(log, replicasOf(log, stateAt(log, to).ring, key), remembers)
  );
}

/** Whether a key has five or more replicas, of which one is unhealthy. */
function lacksWitnesses(log: Log, key: string, at: number, unhealthy: readonly number[]): boolean {
  const replicas = replicasOf(log, stateAt(log, at).ring, key);
  return replicas.length >= 5 && replicas.some((node) => unhealthy.includes(node));
}

export function healthyQuorumServes(log: Log): Answer {
  const {
    maxMemoryBytes,
    graceTicks = Infinity,
    maxClockOffsetTicks = 0,
  } = log.scenario.cluster.store!;
  const patience = Math.max(20_000, 2 * log.scenario.cluster.store!.operationTimeoutTicks);
  const endOf = ({ from, end }: Request) => end?.time ?? from + patience;
  const rounds = eventsOf(log, 'roundEnded')
    .filter(({ data }) => data.reason === 'no quorum')
    .map(({ node, time, data: { key } }) => {
      // A node checks its deadlines 20 times per timeout.
      const from = time - Math.ceil((21 / 20) * log.scenario.cluster.store!.operationTimeoutTicks);
      const round = { hosts: [node], key, from, end: undefined };
      const isOwed = (unhealthy: readonly number[]) => mustSucceed(log, round, time, unhealthy);
      return from >= 1000 && unhealthyDuring(log, from, time, true, key).every(isOwed);
    });
  if (rounds.includes(true)) return 'fail';
  return allOf(
    requestsOf(log).map((request, _, all) => {
      const { key, from, firstAttempt, end } = request;
      if (isAnswer(end?.data)) return 'pass';
      const to = endOf(request);
      const concurrent = all.filter((each) => each.from <= to && from <= endOf(each));
      const isInBacklog = (earlier: (typeof all)[number]) =>
        all.some(
          ({ from: at }) =>
            earlier.from <= at &&
            at <= Math.min(to, endOf(earlier)) &&
            all.filter((each) => each.from <= at && at <= endOf(each)).length > 192,
        );
      const isAtLimit =
        (end?.data.reason === 'out of memory' &&
          firstAttempt !== undefined &&
          maxMemoryBytes !== undefined) ||
        (end?.data.reason === 'overloaded' &&
          (concurrent.length > 192 ||
            (all.length > 192 && concurrent.some(isInBacklog)) ||
            queuesOf(log).some((each) => each.from <= to && from <= each.to + 4000)));
      if (to >= log.end || from < 1000 || isAtLimit) return 'excused';
      const isContended = concurrent.some((each) => each !== request && each.key === key);
      const isUncertain =
        firstAttempt !== undefined && ['stale', 'contended'].includes(end?.data.reason ?? '');
      const skew = clockStepsOf(log).some(({ at }) => at <= to) ? maxClockOffsetTicks : 0;
      if (isUncertain && to - firstAttempt + skew >= graceTicks / 2) return 'excused';
      const slowAttempts = (request.staleAt ?? [])
        .filter((time) => time <= to)
        .map((time, i, times) => time - (times[i - 1] ?? from))
        .filter((ticks) => ticks + skew >= graceTicks / 2);
      const slowTicks = slowAttempts.reduce((sum, ticks) => sum + ticks, 0);
      if (end?.data.reason === '' && slowTicks > (to - from) / 2) return 'excused';
      if (isUncertain && wereClocksSetBack(log, key!, from, to)) return 'excused';
      const byTick = unhealthyDuring(log, isUncertain ? firstAttempt : from, to, isContended, key);
      if (isUncertain && lacksReceipts(log, key!, firstAttempt, to, byTick.flat()))
        return 'excused';
      if (
        isUncertain &&
        isContended &&
        request.isPut &&
        lacksWitnesses(log, key!, to, byTick.flat())
      )
        return 'excused';
      const distinct = new Map(byTick.map((hosts) => [hosts.join(), hosts]));
      const cases = isUncertain ? [byTick.flat()] : [...distinct.values()];
      return cases.every((unhealthy) => mustSucceed(log, request, to, unhealthy))
        ? 'fail'
        : 'excused';
    }),
  );
}
