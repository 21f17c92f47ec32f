/**
 * Analytical model of the suspicion timeout (hashicorp/memberlist, `util.go` and `suspicion.go`;
 * Dadgar, Phillips and Currey, Lifeguard, 2017). Times have the same unit as the probe interval.
 */

import { ln } from '../../membership/heartbeat/fan-out';
import { firstPingQuantile } from './swim-probing';

/** The inputs to the suspicion timeout. */
export interface SuspicionSettings {
  /** Cluster size, at least 2. */
  readonly members: number;
  readonly probeInterval: number;
  /** memberlist's SuspicionMult: 4 in its LAN preset, 6 for a WAN, 3 locally. */
  readonly mult: number;
}

/**
 * Epsilon added before truncating log10(N) to thousandths, as memberlist does. Without it,
 * floating-point error could turn an exact 3 into 2.999.
 */
const ROUNDING = 1e-9;

/**
 * The minimum timeout: mult * max(1, log10 N) * interval, with the logarithm truncated to
 * thousandths.
 */
export function minSuspicionTimeout({ members, probeInterval, mult }: SuspicionSettings): number {
  const scale = Math.max(1, ln(members) / ln(10));
  return (mult * Math.floor(1000 * scale + ROUNDING) * probeInterval) / 1000;
}

/**
 * The time by which a crashed node is declared dead with the given probability (0.5 for the
 * median), without message loss. It is the sum of the wait for the first ping, one probe interval,
 * and the minimum timeout, since other nodes confirm the suspicion in the meantime.
 */
export function firstDeadQuantile(probability: number, settings: SuspicionSettings): number {
  const { members, probeInterval } = settings;
  return (
    (firstPingQuantile(probability, members) + 1) * probeInterval + minSuspicionTimeout(settings)
  );
}
