/** Describes how each membership protocol learns that a member is alive. */

import type { MembershipOptions } from '../../membership/core/parameters';
import { asHeartbeat, type BuiltInMembershipOptions, protocolOf } from '../../membership/protocols';
import type { AccrualOptions } from '../../membership/phi/accrual';
import type { Scenario } from '../../scenario/model/scenario';
import { durationOf } from '../format/times';

export interface DetectorTraits {
  /** Whether the protocol sends heartbeats or refutations in a known format. */
  readonly hasKnownGossip: boolean;
  /** Message types that can show that a member is alive. */
  readonly carriers: readonly string[];
  /**
   * Whether members send heartbeats directly instead of through gossip. If so, only a message from
   * the member itself shows that it is alive.
   */
  readonly usesDirectHeartbeats: boolean;
  /** True if a member must learn that it is suspected in order to refute the suspicion. */
  readonly usesRefutation: boolean;
  /** True if a node may restart without a higher incarnation. */
  readonly mayRestartStale: boolean;
  /** A sentence that states the protocol's timeouts and their settings. Empty for a plug-in. */
  readonly limits: string;
  /** The wait above which a message is late even if no fault delayed it. */
  readonly longTicks: number;
  /** Present if the detector learns its timeouts. */
  readonly accrual?: AccrualOptions;
}

export function detectorTraitsOf(scenario: Scenario): DetectorTraits {
  const { membership } = scenario.cluster;
  const heartbeat = asHeartbeat(membership);
  if (heartbeat !== undefined) {
    const { failTicks, removeTicks } = heartbeat;
    return {
      hasKnownGossip: true,
      carriers: ['gossip', 'joinReply', 'joinRequest'],
      usesDirectHeartbeats: false,
      usesRefutation: false,
      mayRestartStale: heartbeat.incarnations !== 'kept',
      limits: `A member is suspected after ${durationOf(failTicks, scenario)} without a new heartbeat (\`fail\`) and removed after ${durationOf(removeTicks, scenario)} (\`remove\`).`,
      longTicks: heartbeat.periodTicks,
    };
  }
  const known = membership as BuiltInMembershipOptions;
  if (known.protocol === 'phi') {
    const { threshold, removeTicks } = known;
    return {
      hasKnownGossip: true,
      carriers: ['beat'],
      accrual: known,
      usesDirectHeartbeats: true,
      usesRefutation: false,
      mayRestartStale: false,
      limits: `A member is suspected when its phi value reaches ${threshold} (\`threshold\`) and removed ${durationOf(removeTicks, scenario)} later (\`remove\`).`,
      longTicks: known.periodTicks / 2,
    };
  }
  const carriers = protocolOf(membership)
    .messages.kinds()
    .map(({ name }) => name);
  return {
    hasKnownGossip: hasProbes(membership),
    carriers,
    usesDirectHeartbeats: false,
    usesRefutation: hasProbes(membership),
    mayRestartStale: false,
    limits: '',
    longTicks: Infinity,
    ...((known.protocol === 'swim' || known.protocol === 'lifeguard') && {
      limits: `Each node probes one member every ${durationOf(known.probeIntervalTicks, scenario)} (\`probeInterval\`), and \`suspicionMult: ${known.suspicionMult}\` sets the length of a suspicion.`,
      longTicks: known.probeTimeoutTicks / 2,
    }),
  };
}

/** True for SWIM-style protocols, which probe members and let them refute suspicions. */
export function hasProbes({ protocol }: MembershipOptions): boolean {
  return protocol === 'swim' || protocol === 'lifeguard';
}
