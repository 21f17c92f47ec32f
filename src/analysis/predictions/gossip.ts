/** Analytical model of gossip: rounds to converge, message load and detection time. */

import { ln } from '../../membership/heartbeat/fan-out';

/**
 * Rounds until an update reaches all N nodes if each informed node pushes it to b others per round:
 * log_{b+1} N + ln N / b, plus up to about one (Pittel, "On Spreading a Rumor", 1987).
 */
export function gossipRounds(nodes: number, fanOut: number): number {
  return ln(nodes) / ln(fanOut + 1) + ln(nodes) / fanOut;
}

/** Messages per period in the whole cluster if every node sends a heartbeat to every other node. */
export function allToAllLoad(nodes: number): number {
  return nodes * (nodes - 1);
}

/**
 * Messages per period in the whole cluster if every node gossips its table, split into `parts`
 * messages, to `fanOut` peers.
 */
export function gossipLoad(nodes: number, fanOut: number, parts = 1): number {
  return nodes * fanOut * parts;
}

/**
 * The predicted times at which the first node and the last node detect a crash with heartbeat
 * gossip, in gossip periods after the crash.
 */
export interface HeartbeatDetection {
  readonly first: readonly [low: number, high: number];
  readonly all: readonly [low: number, high: number];
}

/**
 * Predicts when heartbeat gossip detects a crash. The first node detects it after the removal
 * timeout, plus or minus one period, because heartbeats are sent and timeouts are checked once per
 * period. The last node detects it later by the time that the final heartbeat takes to spread,
 * which is within one round of `gossipRounds`.
 */
export function heartbeatDetection(
  nodes: number,
  fanOut: number,
  removePeriods: number,
): HeartbeatDetection {
  const spread = Math.max(0, gossipRounds(nodes, fanOut) - 1);
  return {
    first: [removePeriods - 1, removePeriods + 1],
    all: [removePeriods - 1 + spread, removePeriods + 2 + spread],
  };
}
