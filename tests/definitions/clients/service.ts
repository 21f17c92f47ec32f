/** Whether requests get answers, from "Checks of clients" in docs/reference/results.md. */

import { ATTEMPT_TICKS } from '../../../src/node/client/cluster-client';
import { type Answer, type Log, type OptionsOf, passIf } from '../definition';
import { nextOn } from '../model/cluster';
import { clientsOf, isAnswer, operationsOf } from '../model/operations';

/** Every operation from the time at which it was asked for, even if no node began it. */
export function requestsOf(log: Log) {
  const begun = operationsOf(log);
  return [
    ...begun
      .filter(({ client }) => client !== 0)
      .map(({ client, request, operation, start, end }) => ({
        id: `client ${client}, request ${request}`,
        client,
        operation,
        at: start.time,
        endedAt: end?.time,
        end,
        outcome: end?.data.outcome ?? 'unknown',
      })),
    ...log.run.plan.operations.map(({ id, at, request, operation, coordinator }) => {
      const { start, end } =
        begun.find((each) => each.client === 0 && each.request === request) ?? {};
      const endedAt =
        coordinator === undefined
          ? at
          : (end ?? (start && nextOn(log, start, 'crashed', 'stopped')))?.time;
      return {
        id,
        client: 0,
        operation,
        at,
        endedAt,
        end,
        outcome: end?.data.outcome ?? (coordinator === undefined ? 'fail' : 'unknown'),
      };
    }),
  ];
}

/** The timeout of a client's first attempt. */
export function timeoutOf(log: Log, client: number): number {
  if (client === 0) return log.scenario.cluster.store!.operationTimeoutTicks;
  const { libraryCount = 0, timeoutTicks } = clientsOf(log)!;
  return client <= libraryCount ? ATTEMPT_TICKS : timeoutTicks;
}

/** Returns whether each finished or stuck operation succeeded. */
export function successesOf(log: Log, from = 0, to = Infinity): boolean[] {
  const requests = requestsOf(log).filter(({ at }) => at >= from && at <= to);
  const slowest = Math.max(
    0,
    ...requests.map(({ at, end }) => (isAnswer(end?.data) ? end!.time - at : 0)),
  );

  return requests
    .filter(
      ({ client, at, endedAt }) =>
        endedAt !== undefined || log.end - at > Math.max(slowest, timeoutOf(log, client)),
    )
    .map(({ end }) => isAnswer(end?.data));
}

export function availability(
  log: Log,
  { atLeast, firstTick, lastTick }: OptionsOf<'availability'>,
): Answer {
  const successes = successesOf(log, firstTick, lastTick);
  return successes.length === 0
    ? 'unknown'
    : passIf(successes.filter(Boolean).length / successes.length >= atLeast);
}

export function outcome(log: Log, { operation, is, value }: OptionsOf<'outcome'>): Answer {
  const request = requestsOf(log).find(({ id }) => id === operation);
  if (request === undefined) return 'unknown';
  const end = request.end?.data;
  const hasValue = end?.operation === 'read' ? end.outcome === 'ok' : end?.operation !== 'delete';
  return passIf(
    request.outcome === is && (value === undefined || (hasValue && value === end?.value)),
  );
}
