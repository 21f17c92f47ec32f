/** Whether requests get answers, from "Checks of clients" in docs/reference/results.md. */

import { allOf, type Answer, type Log, type OptionsOf, passIf } from '../definition';
import { clientsOf, isAnswer, operationsOf } from '../model/operations';

/** Every operation from the time at which it was asked for, even if no node began it. */
export function requestsOf(log: Log) {
  const begun = operationsOf(log);
  return [
    ...begun
      .filter(({ client }) => client !== 0)
      .map(({ client, request, start, end }) => ({
        id: `client ${client}, request ${request}`,
        client,
        at: start.time,
        end,
      })),
    ...log.run.plan.operations.map(({ id, at, request }) => ({
      id,
      client: 0,
      at,
      end: begun.find((each) => each.client === 0 && each.request === request)?.end,
    })),
  ];
}

/** Returns whether each finished or stuck operation succeeded. */
export function successesOf(log: Log, from = 0, to = Infinity): boolean[] {
  const requests = requestsOf(log).filter(({ at }) => at >= from && at <= to);
  const slowest = Math.max(
    0,
    ...requests.map(({ at, end }) => (isAnswer(end?.data) ? end!.time - at : 0)),
  );
  const timeoutOf = (client: number) =>
    client > (clientsOf(log)?.libraryCount ?? 0)
      ? clientsOf(log)!.timeoutTicks
      : log.scenario.cluster.store!.operationTimeoutTicks;
  return requests
    .filter(
      ({ client, at, end }) =>
        end !== undefined || log.end - at > Math.max(slowest, timeoutOf(client)),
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
  return allOf(
    requestsOf(log)
      .filter(({ id }) => id === operation)
      .map(({ end }) => {
        const step = log.run.plan.operations.find(({ id }) => id === operation)!;
        const ended = end?.data.outcome ?? 'unknown';
        const hasValue =
          step.operation !== 'delete' && (step.operation !== 'read' || ended === 'ok');
        return passIf(
          ended === is &&
            (value === undefined || (hasValue && value === (end?.data ?? step).value)),
        );
      }),
  );
}
