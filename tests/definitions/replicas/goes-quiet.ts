/** "Unfinished work" in docs/reference/generated-faults.md. */

import { WORK_SAMPLE_TICKS } from '../../../src/node/cluster/cluster-events';
import { allOf, type Answer, type Definition, eventsOf, type Log, memoized } from '../definition';
import { stateAt } from '../model/cluster';
import { lastFaultOf } from '../model/deadlines';
import { unhealthyDuring } from '../model/health';

/** The messages and timers of an idle cluster. */
const PERIODIC =
  `greeting greetingReply greetingRound requestTimer probe ping ack clockProbe clockReply
  ringRetry ringState antiEntropy syncDigests identitySaved clientRing push-pull pushPull pushPullReply`.split(
    /\s+/,
  );
/** Twice the longest probe interval of the production preset. */
const PROBE_TICKS = 16_000;

/** Each stretch of time in which a node kept doing one kind of work. */
const workOf = memoized((log: Log) => {
  const stretches: { node: number; name: string; from: number; to: number; gap: number }[] = [];
  for (const { kind, node, time, data } of eventsOf(log, 'workPending', 'sent', 'timer')) {
    const name = kind === 'workPending' ? data.work : kind === 'sent' ? data!.kind : data;
    if (PERIODIC.includes(name)) continue;
    const gap =
      kind === 'workPending' ? WORK_SAMPLE_TICKS : 2 * log.scenario.cluster.store!.offerRetryTicks;
    const last = stretches.findLast(
      (each) => each.node === node && each.name === name && each.gap === gap,
    );
    if (last !== undefined && time - last.to <= gap) last.to = time;
    else stretches.push({ node, name, from: time, to: time, gap });
  }
  return stretches.filter(({ from, to, gap }) => gap === WORK_SAMPLE_TICKS || to > from);
});

export const goesQuiet: Definition<'goesQuiet'> = (log, { withinTicks = Infinity }) => {
  const since = Math.max(lastFaultOf(log), eventsOf(log, 'asked', 'invoked').at(-1)?.time ?? 0);
  const unhealthy = unhealthyDuring(log, Infinity, Infinity);
  const healthy = stateAt(log, log.end).live.filter((node) => !unhealthy.includes(node));
  const expiries = eventsOf(log, 'tombstoned', 'purged').filter(({ time }) => time > since);
  const work = workOf(log)
    .filter(
      ({ node, name }) =>
        healthy.includes(node) && (unhealthy.length === 0 || ['write', 'expiry'].includes(name)),
    )
    .map(({ name, from, to, gap }): Answer => {
      const fellDue =
        ['expiry', 'purge', 'write'].includes(name) ||
        expiries.some(({ time }) => Math.abs(from - time) <= gap);
      if (to > Math.max(since, fellDue ? from : 0) + withinTicks) return 'fail';
      return to + gap >= log.end ? 'unknown' : 'pass';
    });
  const probes = healthy.map((node) => {
    const last = eventsOf(log, 'sent').findLast(
      (each) => each.node === node && each.data?.kind === 'ping',
    );
    if (log.end - (last?.time ?? 0) <= PROBE_TICKS) return 'pass';
    return since + withinTicks < log.end ? 'fail' : 'unknown';
  });
  return allOf([...work, ...probes]);
};
