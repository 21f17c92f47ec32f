/** Definitions of the checks of whether operations are served. */

import type { Log, OptionsOf, Answer } from '../definition';
import { ATTEMPT_TICKS } from '../../../src/node/client/cluster-client';
import {
  clientsOf,
  eventsOf,
  forAll,
  isAnswer,
  isSameRequest,
  type Operation,
  operationsOf,
} from './operations';

/** Every request, with the tick at which it was made, even if it reached no node. */
function requestsOf(log: Log) {
  const operations = operationsOf(log);
  const { libraryCount = 0, timeoutTicks = 0 } = clientsOf(log) ?? {};
  const scripted = log.run.plan.operations.map(({ id, at, request, coordinator }) => {
    const { start, end } =
      operations.find(({ start }) => start.client === 0 && start.request === request) ?? {};
    const isAbandoned = eventsOf(log, 'crashed', 'stopped').some(
      ({ node, id }) => node === start?.node && id > start.id,
    );
    const timeout = log.scenario.cluster.store!.operationTimeoutTicks;
    return { id, at, end, timeout, isLost: coordinator === undefined, isAbandoned };
  });
  const ofClients = operations
    .filter(({ start }) => start.client > 0)
    .map(({ start, end }) => {
      const timeout = start.client <= libraryCount ? ATTEMPT_TICKS : timeoutTicks;
      return { id: '', at: start.time, end, timeout, isLost: false, isAbandoned: false };
    });
  return [...scripted, ...ofClients];
}

/** An operation is stuck once it has outlasted its timeout and the slowest answered operation. */
export function successesOf(log: Log, from = 0, to = Infinity): boolean[] {
  const requests = requestsOf(log).filter(({ at }) => from <= at && at <= to);
  const slowest = Math.max(
    0,
    ...requests.map(({ at, end }) => (isAnswer(end) ? end!.time - at : 0)),
  );
  return requests
    .filter(
      ({ at, end, timeout, isLost, isAbandoned }) =>
        end !== undefined || isLost || isAbandoned || log.end - at > Math.max(timeout, slowest),
    )
    .map(({ end }) => isAnswer(end));
}

export function availability(
  log: Log,
  { atLeast, firstTick, lastTick }: OptionsOf<'availability'>,
): Answer {
  const successes = successesOf(log, firstTick, lastTick);
  if (successes.length === 0) return 'unknown';
  return successes.filter(Boolean).length / successes.length >= atLeast ? 'pass' : 'fail';
}

function valueOf(end: Operation['end']): string | undefined {
  const hasNone =
    end?.operation === 'delete' || (end?.operation === 'read' && end.outcome !== 'ok');
  return hasNone ? undefined : end?.value;
}

export function outcome(log: Log, { operation, is, value }: OptionsOf<'outcome'>): Answer {
  return forAll(
    requestsOf(log).filter(({ id }) => id === operation),
    ({ end, isLost }) =>
      (end?.outcome ?? (isLost ? 'fail' : 'unknown')) === is &&
      (value === undefined || valueOf(end) === value),
  );
}

const RECOVERY_TICKS = 10_000;
const DEADLINE_TICKS = 20_000;

/** The calls of the client library, the scripted operations, and each request of other clients. */
function callsOf(log: Log) {
  const libraryCount = clientsOf(log)?.libraryCount ?? 0;
  const messages = eventsOf(log, 'sent')
    .filter(({ type }) => ['operation', 'answer'].includes(type))
    .map((sent) => ({
      ...(sent.message as unknown as NonNullable<Operation['end']>),
      time: sent.time,
      sent,
    }));
  const direct = messages
    .filter(({ sent }) => sent.type === 'operation')
    .map((start) => {
      const { to } = start.sent;
      const end = messages.find((each) => each.sent.node === to && isSameRequest(each, start));
      return { start, end, node: to };
    });
  const others = operationsOf(log).filter(({ start }) => start.client <= libraryCount);
  return [...direct, ...others.map((call) => ({ ...call, node: call.start.node }))];
}

/** For clusters in which every node is a replica of every key, and nodes only crash or pause. */
export function healthyQuorumServes(log: Log): Answer {
  const recoveries = eventsOf(log, 'started', 'resumed');
  const outages = eventsOf(log, 'crashed', 'stopped', 'paused').map(({ node, id, time }) => {
    const recovery = recoveries.find((each) => each.node === node && each.id > id);
    return { node, from: time, to: (recovery?.time ?? Infinity) + RECOVERY_TICKS };
  });
  const judged = callsOf(log).filter(({ start, end, node }) => {
    const until = end?.time ?? start.time + DEADLINE_TICKS;
    const unhealthy = new Set(
      outages.filter(({ from, to }) => from <= until && start.time <= to).map((each) => each.node),
    );
    const isDue = 2 * unhealthy.size < log.scenario.cluster.nodes && !unhealthy.has(node);
    return isAnswer(end) || (isDue && until < log.end);
  });
  return forAll(judged, ({ end }) => isAnswer(end));
}
