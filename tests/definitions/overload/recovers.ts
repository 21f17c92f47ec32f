/** Follows "Recovery" in docs/guides/overload.md. */

import { isAnswered } from '../../../src/history/operation-span';
import { ATTEMPT_TICKS } from '../../../src/node/client/cluster-client';
import { hasTargets } from '../../../src/scenario/model/fault-traits';
import { type Definition, eventsOf, lossChanges } from '../definition';

export const recovers: Definition<'recovers'> = (log, { withinTicks }) => {
  const { workload, tickMicros = Infinity } = log.scenario;
  if (!('clients' in workload)) return 'unknown';
  const {
    firstTick,
    lastTick,
    timeoutTicks,
    intervalTicks,
    count,
    libraryCount = 0,
  } = workload.clients;
  const second = Math.max(timeoutTicks, Math.ceil(1_000_000 / tickMicros));
  const period = Math.max(10 * second, Math.ceil((200 * intervalTicks) / count));
  const steps = log.run.plan.faults.filter((step) => hasTargets(step) && !('backup' in step));
  const faults = [...steps.map(({ at }) => at), ...lossChanges(log)].filter(
    (tick) => tick > firstTick && tick <= lastTick && tick < log.end,
  );
  if (faults.length === 0) return 'unknown';

  const asked = eventsOf(log, 'asked').filter(
    ({ data }) => data.client >= 1 && data.client <= count,
  );
  const ends = new Map(
    eventsOf(log, 'answered').map((each) => [`${each.data.client} ${each.data.request}`, each]),
  );
  function measure(from: number, until: number) {
    const results = asked
      .filter(({ time }) => time >= from && time < until)
      .flatMap(({ time, data: { client, request } }) => {
        const end = ends.get(`${client} ${request}`);
        if (end !== undefined && end.time < until) return isAnswered(end.data);
        const timeout = client <= libraryCount ? ATTEMPT_TICKS : timeoutTicks;
        return time + timeout < until ? false : [];
      });
    const answered = results.filter(Boolean).length;
    return {
      count: results.length,
      share: answered / results.length,
      rate: answered / (until - from),
    };
  }

  const first = Math.min(...faults);
  const before = measure(Math.max(firstTick, first - period), first);
  if (before.count < 50 || before.share < 0.95) return 'unknown';
  const after = [];
  const deadline = Math.max(...faults) + (withinTicks ?? 30 * second);
  for (let from = deadline; from + period <= Math.min(log.end, lastTick + 1); from += period)
    after.push(measure(from, from + period));
  if (after.length === 0) return 'unknown';
  const surgeBefore = (tick: number) => {
    const past = steps.filter(({ at }) => at < tick);
    const active = past.filter(
      ({ id }) => !past.some((each) => 'heal' in each && each.heal === id),
    );
    return Math.max(1, ...active.map((step) => ('surge' in step ? step.surge : 1)));
  };
  const earlierRate = before.rate * Math.min(1, surgeBefore(deadline + 1) / surgeBefore(first));
  return after.every(({ share, rate }) => share >= 0.9 * before.share && rate >= earlierRate / 2)
    ? 'pass'
    : 'fail';
};
