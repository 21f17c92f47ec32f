/** "Deadlines" in docs/reference/membership.md. */

import { protocolOf } from '../../../src/membership/protocols';
import { type Answer, eventsOf, type Log, lossChanges, memoized, passIf } from '../definition';
import { statesOf } from './cluster';

export function ringStepsOf({ run }: Log) {
  return run.plan.faults.filter(
    (step) => 'addOwner' in step || 'removeOwner' in step || 'forceRemove' in step,
  );
}

export const lastFaultOf = memoized((log: Log) =>
  Math.max(
    ...eventsOf(log, 'started', 'crashed', 'stopped', 'paused', 'resumed', 'changed').map(
      ({ time }) => time,
    ),
    ...ringStepsOf(log).map(({ at }) => at),
    ...lossChanges(log),
  ),
);

export function settleTimeOf({ scenario: { cluster } }: Log): number {
  return 2 * protocolOf(cluster.membership).noticeTicks(cluster.membership, cluster.nodes);
}

/** The given tick, and each later one in which the state changes. */
export function ticksFrom(log: Log, first: number): number[] {
  const ticks = new Set([first, ...statesOf(log).map(({ time }) => time)]);
  return [...ticks].filter((tick) => tick >= first && tick < log.end);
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
