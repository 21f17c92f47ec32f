/** "Slow requests" in docs/reference/generated-faults.md. */

import { isClient } from '../../../src/host/base/address';
import { allOf, type Answer, type Log } from '../definition';
import { changesOf, roundTripDuring, unhealthyDuring } from '../model/health';
import { isAnswer } from '../model/operations';
import { mustSucceed, requestsOf } from './healthy-quorum';

/** The ticks in which a link had a limited bandwidth, or had one a `timeout` before. */
function isThrottled({ run, scenario }: Log, from: number, to: number): boolean {
  return run.plan.faults.some((step, _, all) => {
    const end = all.find((each) => 'heal' in each && each.heal === step.id)?.at ?? Infinity;
    const isLimit = 'link' in step && step.link.bandwidth !== undefined;
    return isLimit && step.at <= to && from <= end + scenario.cluster.store!.operationTimeoutTicks;
  });
}

export function healthyQuorumStaysFast(log: Log): Answer {
  const all = requestsOf(log);
  const counted: { node: number; since: number; to: number }[] = [];
  const timed = all
    .filter(({ hosts, end }) => hosts.length === 2 && isAnswer(end?.data))
    .sort((a, b) => a.end!.time - b.end!.time);
  return allOf(
    timed.map((request) => {
      const { hosts, key, from } = request;
      const to = request.end!.time;
      const isRival = (each: typeof request) =>
        each !== request && each.key === key && each.from <= to && from <= (each.end?.time ?? to);
      if (all.some(isRival)) return 'excused';
      if (to - from <= Math.max(100, 12 * roundTripDuring(log, from, to))) return 'pass';
      const since = Math.max(...changesOf(log).filter((tick) => tick <= to));
      const unhealthy = [...new Set(unhealthyDuring(log, from, to, true, key).flat())];
      const isSettled = from >= since + log.scenario.cluster.store!.operationTimeoutTicks;
      if (!isSettled || isThrottled(log, from, to) || !mustSucceed(log, request, to, unhealthy))
        return 'excused';
      const node = hosts[1]!;
      const earlier = counted.filter((each) => each.node === node && each.since === since);
      if (earlier.some((each) => from < each.to)) return 'pass';
      counted.push({ node, since, to });
      const allowed = Math.max(1, unhealthy.filter((host) => !isClient(host)).length);
      return earlier.length < allowed ? 'pass' : 'fail';
    }),
  );
}
