/** "Slow requests" in docs/reference/production.md. */

import { isClient } from '../../../src/host/base/address';
import { allOf, type Answer, type Log } from '../definition';
import { bootsOf } from '../model/cluster';
import { changesOf, longest, nodesOf, roundTripDuring, unhealthyDuring } from '../model/health';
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

/** What slow links have added to every round trip from a node to each zone, from its start until `to`. */
function zoneDelaysOf(log: Log, node: number, to: number): number[] {
  const boot = bootsOf(log).findLast((each) => each.node === node && each.start.time <= to);
  const ticks = Array.from({ length: to - (boot?.start.time ?? 0) + 1 }, (_, i) => to - i);
  const delayOf = (peer: number, tick: number) =>
    log.run.plan.faults.map((step, _, all) => {
      if (!('link' in step) || step.link.delay === undefined) return 0;
      const end = all.find((each) => 'heal' in each && each.heal === step.id)?.at ?? Infinity;
      const leads = (a: number, b: number) =>
        (step.from === undefined || nodesOf(step.from).includes(a)) &&
        (step.to === undefined || nodesOf(step.to).includes(b));
      const isSlow = step.at <= tick && tick < end && (leads(node, peer) || leads(peer, node));
      return isSlow ? 2 * longest(step.link.delay) : 0;
    });
  return Object.values(log.scenario.cluster.zones ?? {})
    .filter((zone) => zone.some((peer) => peer !== node))
    .map((zone) =>
      zone
        .filter((peer) => peer !== node)
        .flatMap((peer) => ticks.map((tick) => Math.max(0, ...delayOf(peer, tick))))
        .reduce((a, b) => Math.min(a, b)),
    );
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
      const distance = Math.max(0, ...zoneDelaysOf(log, node, from));
      if (to - from <= 12 * (roundTripDuring(log, from, to) + distance)) return 'excused';
      const earlier = counted.filter((each) => each.node === node && each.since === since);
      if (earlier.some((each) => from < each.to)) return 'pass';
      counted.push({ node, since, to });
      const allowed = Math.max(1, unhealthy.filter((host) => !isClient(host)).length);
      return earlier.length < allowed ? 'pass' : 'fail';
    }),
  );
}
