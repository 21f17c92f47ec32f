/** Derives from a run's faults how much farther than it is a zone must seem to a node. */

import type { RunRecord } from '../../history/run';
import type { Address } from '../../host/base/address';
import type { Target } from '../../scenario/model/fault-plan';
import { typicalTicks } from '../../simulation/network/delay';
import type { Period } from './cluster-health';
import { nodesIn } from './fault-steps';
import { faultTimeline } from './fault-timeline';

/**
 * Returns the time that slow links added to every round trip between a node and some zone, throughout a
 * period. A node that has run only during that period cannot tell this time from distance.
 */
export function apparentDistanceTicks(run: RunRecord, node: Address, period: Period): number {
  const links = faultTimeline(run.plan.faults).flatMap(({ step, endedBy }) =>
    'link' in step && step.link.delay !== undefined
      ? { step, ticks: 2 * typicalTicks(step.link.delay), endsAt: endedBy?.at ?? Infinity }
      : [],
  );
  // A delay can fall only when a fault ends.
  const moments = [period.from, ...links.map(({ endsAt }) => endsAt)].filter(
    (tick) => period.from <= tick && tick <= period.until,
  );
  const delayAt = (peer: Address, tick: number) => {
    const active = links.filter(
      ({ step: { at, from, to }, endsAt }) =>
        at <= tick &&
        tick < endsAt &&
        ((has(from, node) && has(to, peer)) || (has(from, peer) && has(to, node))),
    );
    return Math.max(0, ...active.map(({ ticks }) => ticks));
  };
  const distances = Object.values(run.scenario.cluster.zones ?? {})
    .map((zone) => zone.filter((peer) => peer !== node))
    .filter((peers) => peers.length > 0)
    .map((peers) => Math.min(...peers.flatMap((peer) => moments.map((at) => delayAt(peer, at)))));
  return Math.max(0, ...distances);
}

function has(side: Target | undefined, node: Address): boolean {
  return side === undefined || nodesIn(side).includes(node);
}
