/** "Unfinished work" in docs/reference/production.md. */

import { WORK_SAMPLE_TICKS } from '../../../src/node/cluster/cluster-events';
import { allOf, type Answer, type Definition, eventsOf, type Log, memoized } from '../definition';
import { stateAt } from '../model/cluster';
import { lastFaultOf } from '../model/deadlines';
import { unhealthyAtEnd } from '../model/health';

/** The messages and timers of failure detection, gossip, anti-entropy, syncs, expiries and purges. */
const PERIODIC =
  `greeting greetingReply greetingRound requestTimer probe ping ack clockProbe clockReply
  ringRetry ringState antiEntropy syncDigests identitySaved clientRing push-pull pushPull pushPullReply
  pingRequest nack connect connected help relay contact syncKeys watermark batch
  lifetime retention tellOfTombstones tombstones tombstonesHeld forget forgotten`.split(/\s+/);
/** Twice the longest probe interval of the production preset. */
const PROBE_TICKS = 16_000;

function lastRequestOf(log: Log): number {
  return eventsOf(log, 'asked', 'answered', 'command').at(-1)?.time ?? 0;
}

/** The purges, and the tombstones that no request or repair brought. */
const cleanupsOf = memoized((log: Log) =>
  eventsOf(log, 'tombstoned', 'purged').filter(
    ({ cause, time, data }) =>
      time > lastRequestOf(log) &&
      !eventsOf(log, 'served', 'copied').some(
        (each) => each.cause === cause && each.data.key === data.key,
      ),
  ),
);

/** Each stretch of time in which a node kept doing one kind of work. */
function workOf(log: Log, within: number) {
  const lastRequest = lastRequestOf(log);
  const stretches: {
    node: number;
    name: string;
    key: string;
    from: number;
    to: number;
    gap: number;
  }[] = [];
  for (const { kind, node, time, data } of eventsOf(log, 'workPending', 'sent', 'timer')) {
    const name = kind === 'workPending' ? data.work : kind === 'sent' ? data!.kind : data;
    const idleFrom =
      lastRequest + (kind === 'workPending' ? 0 : Math.min(within, WORK_SAMPLE_TICKS));
    if (PERIODIC.includes(name) || time <= idleFrom) continue;
    const gap =
      WORK_SAMPLE_TICKS +
      (kind === 'workPending' ? 0 : 2 * log.scenario.cluster.store!.offerRetryTicks);
    const key = kind === 'workPending' ? (data.key ?? '') : kind;
    const last = stretches.findLast(
      (each) => each.node === node && each.name === name && each.key === key,
    );
    if (last !== undefined && time - last.to <= gap) last.to = time;
    else stretches.push({ node, name, key, from: time, to: time, gap });
  }
  return stretches;
}

export const goesQuiet: Definition<'goesQuiet'> = (log, { withinTicks = Infinity }) => {
  const since = Math.max(lastFaultOf(log), lastRequestOf(log));
  if (log.end <= since + 2 * WORK_SAMPLE_TICKS) return 'unknown';
  const unhealthy = unhealthyAtEnd(log);
  const healthy = stateAt(log, log.end).live.filter((node) => !unhealthy.includes(node));

  const work = workOf(log, withinTicks)
    .filter(
      ({ node, name }) =>
        healthy.includes(node) && (unhealthy.length === 0 || ['write', 'expiry'].includes(name)),
    )
    .map(({ name, from, to, gap }): Answer => {
      const fellDue =
        ['expiry', 'purge', 'write'].includes(name) ||
        (!['startup', 'stream', 'rebuild', 'hint'].includes(name) &&
          cleanupsOf(log).some(({ time }) => time <= from && from <= time + gap));
      const isRepeated = gap === WORK_SAMPLE_TICKS || to > from;
      if (isRepeated && to > Math.max(since, fellDue ? from : 0) + withinTicks) return 'fail';
      return to + gap >= log.end ? 'unknown' : 'pass';
    });
  const probes = healthy.map((node) => {
    const last = eventsOf(log, 'sent').findLast(
      (each) => each.node === node && each.data?.kind === 'ping',
    );
    if (last !== undefined && last.time > since && log.end - last.time <= PROBE_TICKS)
      return 'pass';
    return since + withinTicks < log.end ? 'fail' : 'unknown';
  });
  return allOf([...work, ...probes]);
};
