/**
 * Analytical model of the suspicion timeout (hashicorp/memberlist, `util.go` and `suspicion.go`;
 * Dadgar, Phillips and Currey, Lifeguard, 2017). Times have the same unit as the probe interval.
 */

import { ln } from '../../node/membership/heartbeat/fan-out';
import { meanTimeToFirstPing, firstPingQuantile } from './swim-probing';

/** The inputs to the suspicion timeout. */
export interface SuspicionSettings {
  /** Cluster size, at least 2. */
  readonly members: number;
  readonly probeInterval: number;
  /** memberlist's SuspicionMult: 4 in its LAN preset, 6 for a WAN, 3 locally. */
  readonly mult: number;
  /** memberlist's SuspicionMaxTimeoutMult: 6 by default, or 1 for a fixed timeout as in SWIM. */
  readonly maxMult: number;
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
 * The timeout after c other nodes have confirmed the suspicion: max(min, max - (max - min) ln(c +
 * 1) / ln(k + 1)). The expected number of confirmations, k, is mult - 2, or 0 if fewer than k nodes
 * exist besides the suspect and its accuser. Lifeguard, section 3.
 */
export function suspicionTimeout(confirmations: number, settings: SuspicionSettings): number {
  const { members, mult, maxMult } = settings;
  const min = minSuspicionTimeout(settings);
  const wanted = members - 2 < mult - 2 ? 0 : mult - 2;
  if (wanted < 1) return min;
  const max = maxMult * min;
  return Math.max(min, max - ((max - min) * ln(confirmations + 1)) / ln(wanted + 1));
}

/**
 * The mean time from a crash until some node declares it dead, without message loss. It is the sum
 * of the wait for the first ping, one probe interval, and the minimum timeout, since other nodes
 * confirm the suspicion in the meantime.
 */
export function meanTimeToFirstDead(settings: SuspicionSettings): number {
  const { members, probeInterval } = settings;
  return (meanTimeToFirstPing(members) + 1) * probeInterval + minSuspicionTimeout(settings);
}

/**
 * The time by which a crashed node is declared dead with the given probability (0.5 for the
 * median).
 */
export function firstDeadQuantile(probability: number, settings: SuspicionSettings): number {
  const { members, probeInterval } = settings;
  return (
    (firstPingQuantile(probability, members) + 1) * probeInterval + minSuspicionTimeout(settings)
  );
}
