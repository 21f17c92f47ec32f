/** "Deadlines" in docs/reference/membership.md. */

import { parameterOf } from '../../../src/membership/core/parameters';
import { typicalLinkTicks } from '../../../src/simulation/network/delay';
import { protocolOf } from '../../../src/membership/protocols';
import { type Answer, eventsOf, type Log, lossChanges, memoized, passIf } from '../definition';
import { statesOf } from './cluster';
import { writeTicksOf } from './writes';

export function ringStepsOf({ run }: Log) {
  return run.plan.faults.filter(
    (step) => 'addOwner' in step || 'removeOwner' in step || 'forceRemove' in step,
  );
}

export const lastFaultOf = memoized((log: Log) =>
  Math.max(
    ...eventsOf(log, 'started', 'crashed', 'stopped', 'paused', 'resumed').map(({ time }) => time),
    ...eventsOf(log, 'changed').flatMap(({ time, data }) => (data.fault === 'backup' ? [] : time)),
    ...ringStepsOf(log).map(({ at }) => at),
    ...lossChanges(log),
  ),
);

export function settleTimeOf({ scenario: { cluster, network, disk } }: Log): number {
  const { membership, nodes, store } = cluster;
  const removal = protocolOf(membership).noticeTicks(membership, nodes);
  const retries = Number(parameterOf(membership, 'joinRetryTicks')) + (store?.offerRetryTicks ?? 0);
  return 2 * (removal + retries + 10 * (typicalLinkTicks(network) + disk.latencyTicks));
}

export function mergeTimeOf({ scenario: { cluster } }: Log): number {
  return protocolOf(cluster.membership).mergeTicks?.(cluster.membership, cluster.nodes) ?? 0;
}

const ticksOf = memoized((log: Log) =>
  [...new Set([...statesOf(log).map(({ time }) => time), ...writeTicksOf(log)])].sort(
    (a, b) => a - b,
  ),
);

/** The given tick, and each later one in which the state or the required writes change. */
export function ticksFrom(log: Log, first: number): number[] {
  return [first, ...ticksOf(log).filter((tick) => tick > first)].filter((tick) => tick < log.end);
}

/**
 * With `within`, a condition must hold from the deadline to the end of the run. Without it, only the
 * end counts. Before the deadline, a condition that does not hold yet is undecided.
 */
export function converges(
  log: Log,
  within: number | undefined,
  holdsAt: (tick: number) => boolean,
  since = lastFaultOf(log),
): Answer {
  const deadline = since + (within ?? settleTimeOf(log));
  if (deadline >= log.end) return holdsAt(log.end - 1) ? 'pass' : 'unknown';
  return passIf(ticksFrom(log, within === undefined ? log.end - 1 : deadline).every(holdsAt));
}
