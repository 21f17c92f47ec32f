/** Decides what `/healthz` and `/may-stop` say about a node, in a real process and in a simulated one. */

import type { ClockStatus } from '../../hash-table/clock/clock-guard';
import { findStopObstacle } from '../../hash-table/ring/may-stop';
import { type Address, nodeName } from '../../host/base/address';
import type { NodeStatus } from '../node';
import type { NodeQueries } from './queries';

/** A stalled disk can be the reason for any other problem, so callers ask for it first. */
export function findDiskProblem(queries: NodeQueries | undefined): string | undefined {
  const { isDiskStalled = false, diskWaitTicks = 0 } = queries?.grayFailures() ?? {};
  if (!isDiskStalled) return undefined;
  return `disk has been stalled for ${Math.floor(diskWaitTicks / 1000)} s`;
}

/**
 * Returns the reason why a node is unhealthy, or undefined if it is healthy.
 * @param name the node's internal name, such as `n1`
 */
export function findHealthProblem(
  name: string,
  { members, ring, store, clock }: NodeStatus,
): string | undefined {
  if (store?.isRecovered !== true) return 'replaying the WAL';
  if (store.needsSalvage === true)
    return 'data is damaged or missing, and too few replicas are intact to rebuild it; stop this node and run the salvage command';
  const owners: readonly string[] = ring?.owners ?? [];
  if (!owners.includes(name)) return 'not a ring owner';
  if (store.isRebuilding && owners.length === 1 && members.length <= 1) {
    return 'data is damaged or missing; if this node has no peers, stop it and run the salvage command';
  }
  if (store.isRebuilding) return 'rebuilding lost data from other replicas';
  const reachable = owners.filter((owner) => (members as readonly string[]).includes(owner));
  if (reachable.length * 2 > owners.length) return clock && findClockProblem(clock);
  return `only ${reachable.length} of ${owners.length} ring members are reachable`;
}

export function findClockProblem({ state, offsetTicks }: ClockStatus): string | undefined {
  if (state === 'ok') return undefined;
  if (state === 'unchecked') return 'clock has not been checked against peers yet';
  const seconds = (Math.abs(offsetTicks) / 1000).toFixed(1);
  return `clock is ${seconds} s ${offsetTicks > 0 ? 'ahead of' : 'behind'} the cluster`;
}

export interface StopProblem {
  readonly text: string;
  /** Whether waiting would protect no key. */
  readonly isFinal: boolean;
}

export const STARTING: StopProblem = {
  text: 'this node is starting; it cannot judge the ring, but no quorum counts on it',
  isFinal: true,
};

const RISKS = {
  quorum: 'keys may have no quorum',
  majority: 'no majority of the owners may be healthy',
};
const NEEDS = {
  quorum: 'keys need this node for their quorum',
  majority: 'the owners need this node for their majority',
};

/** Returns why a node may not stop now, or undefined if it may. */
export function findStopProblem(queries: NodeQueries | undefined): StopProblem | undefined {
  if (queries?.status().store?.isRecovered !== true) return STARTING;
  const obstacle = findStopObstacle(queries.stopFacts());
  if (obstacle === undefined) return undefined;
  const { loss, isFinal, awaited, link } = obstacle;
  if (isFinal) return { text: `${NEEDS[loss]}, even with all other nodes up`, isFinal };
  const idOf = (node: Address) => queries.idOf(node) ?? nodeName(node);
  const cause = link
    ? `, because ${link.map(idOf).join(' and ')} cannot reach each other in time`
    : '';
  const ids = awaited.map(idOf).sort().join(' ') || 'a ring change to finish';
  return { text: `without this node, ${RISKS[loss]}${cause}; waiting for ${ids}`, isFinal };
}
