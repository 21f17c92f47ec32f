/** Parameters and presets for SWIM and its Lifeguard extensions. */

import type { Address } from '../../host/base/address';
import type { Wire } from './wire-size';

/** Tuning parameters of SWIM and Lifeguard. Durations are in ticks. */
export interface SwimParameters {
  /** Interval between join attempts, and the timeout of each push-pull request. */
  readonly joinRetryTicks: number;
  /** The protocol period (T' in the paper). Each node probes one member per period. */
  readonly probeIntervalTicks: number;
  /**
   * How long to wait for an ack before probing indirectly. Must be at least one round trip and less
   * than the probe interval.
   */
  readonly probeTimeoutTicks: number;
  /** Number of members asked to probe indirectly (k in the paper). */
  readonly indirectChecks: number;
  /** Each update is sent retransmitMult * ceil(log10(N + 1)) times by each member. */
  readonly retransmitMult: number;
  /** A suspect has suspicionMult * max(1, log10 N) probe intervals to refute. */
  readonly suspicionMult: number;
  /**
   * Lifeguard: how many times longer the suspicion timeout is while no other node has confirmed the
   * suspicion. 1 disables this extension.
   */
  readonly suspicionMaxTimeoutMult: number;
  /**
   * Lifeguard: the largest factor by which an unhealthy node extends its probe interval. 1 disables
   * it.
   */
  readonly awarenessMax: number;
  /**
   * Lifeguard: whether a member that probes on another's behalf sends a nack if the target does not
   * respond.
   */
  readonly nacks: boolean;
  /** Lifeguard: whether a ping to a suspected member notifies it of the suspicion. */
  readonly buddy: boolean;
  /**
   * Lifeguard: retransmission timeout of the TCP-like fallback ping that is sent along with
   * indirect probes. 0 disables the fallback ping.
   */
  readonly reliablePingTicks: number;
  /**
   * Interval between gossip rounds while updates are pending. With 0, updates are only piggybacked
   * on pings and acks.
   */
  readonly gossipIntervalTicks: number;
  /** Number of random members that receive each gossip round. */
  readonly gossipNodes: number;
  /** How long a member keeps receiving gossip after it is declared dead. */
  readonly gossipToTheDeadTicks: number;
  /** Interval between full state exchanges with a random member. 0 disables them. */
  readonly pushPullIntervalTicks: number;
  /**
   * Whether to ping dead members and introducers periodically, so that the cluster merges again
   * after a partition heals.
   */
  readonly heal: boolean;
  /**
   * Average interval between attempts to reach a dead member. With f dead members and n in the
   * view, a node makes an attempt with probability f/n, so each dead member receives about one ping
   * per interval from the whole cluster.
   */
  readonly healIntervalTicks: number;
  /** Time after the most recent removal at which a node stops pinging dead members. */
  readonly healLimitTicks: number;
  /** The wire format that determines message sizes and the number of updates per message. */
  readonly wire: Wire;
}

export interface SwimOptions extends SwimParameters {
  /** Seed nodes to join through. A node that is in this list starts a group on its own. */
  readonly introducers: readonly Address[];
}

/** Serf's settings for reconnecting to failed members. memberlist itself does not reconnect. */
const SERF_HEALING = { heal: true, healIntervalTicks: 30_000, healLimitTicks: 86_400_000 };

/**
 * The default SWIM settings, for 1 ms ticks. Failure detection and dissemination follow the SWIM
 * paper, timing and joining follow memberlist's LAN configuration, and partition healing follows
 * Serf.
 */
export const SWIM: SwimParameters = {
  joinRetryTicks: 1000,
  probeIntervalTicks: 1000,
  probeTimeoutTicks: 500,
  indirectChecks: 3,
  retransmitMult: 4,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 1,
  awarenessMax: 1,
  nacks: false,
  buddy: false,
  gossipIntervalTicks: 0,
  gossipNodes: 0,
  gossipToTheDeadTicks: 0,
  pushPullIntervalTicks: 0,
  reliablePingTicks: 0,
  ...SERF_HEALING,
  wire: 'own',
};

/** memberlist's DefaultLANConfig, with Serf's partition healing. Assumes 1 ms ticks. */
export const LIFEGUARD_LAN: SwimParameters = {
  ...SWIM,
  suspicionMaxTimeoutMult: 6,
  awarenessMax: 8,
  nacks: true,
  buddy: true,
  reliablePingTicks: 200,
  wire: 'memberlist',
  gossipIntervalTicks: 200,
  gossipNodes: 3,
  gossipToTheDeadTicks: 30_000,
  pushPullIntervalTicks: 30_000,
};

/** memberlist's DefaultWANConfig, with Serf's partition healing. */
export const LIFEGUARD_WAN: SwimParameters = {
  ...LIFEGUARD_LAN,
  probeIntervalTicks: 5000,
  probeTimeoutTicks: 3000,
  joinRetryTicks: 3000,
  suspicionMult: 6,
  gossipIntervalTicks: 500,
  gossipNodes: 4,
  gossipToTheDeadTicks: 60_000,
  pushPullIntervalTicks: 60_000,
};

/** memberlist's DefaultLocalConfig, with Serf's partition healing. */
export const LIFEGUARD_LOCAL: SwimParameters = {
  ...LIFEGUARD_LAN,
  probeTimeoutTicks: 200,
  joinRetryTicks: 200,
  indirectChecks: 1,
  retransmitMult: 2,
  suspicionMult: 3,
  gossipIntervalTicks: 100,
  gossipToTheDeadTicks: 15_000,
  pushPullIntervalTicks: 15_000,
};
