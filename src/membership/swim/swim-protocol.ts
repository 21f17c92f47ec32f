/** Declares the `swim` and `lifeguard` protocols and their scenario parameters. */

import type { MembershipProtocol } from '../core/membership-protocol';
import type { Parameter, Parameters, ParameterValue } from '../core/parameters';
import { type MemberStore, SeparateMembers } from './table/member-store';
import { SharedMembers } from './table/shared-members';
import { minSuspicionTicks } from './suspicion';
import { Swim } from './swim';
import { MIN_MESSAGE_BYTES, swimMessages } from './swim-messages';
import {
  LIFEGUARD_LAN,
  LIFEGUARD_LOCAL,
  LIFEGUARD_WAN,
  SWIM,
  type SwimOptions,
  type SwimParameters,
} from './swim-options';
import { memberlistBytes } from './wire-size';

const MULT_MAX = 1000;
/**
 * The estimated fixed memory cost of one node's membership view, in bytes. It excludes the member
 * table that all simulated nodes share.
 */
const VIEW_BYTES = 600;
/** Estimated memory per member in the shared table. */
const MEMBER_BYTES = 30;
/**
 * Used to estimate memory while a cluster is forming. Each view then needs two bits per member,
 * which is four members per byte.
 */
const JOINING_PER_BYTE = 4;
/**
 * A healed partition is expected to merge within this many reconnect intervals. In that time, a
 * given dead member is pinged with probability 1 - e^-10.
 */
const MERGE_HEAL_INTERVALS = 10;
/** Upper limit for the number of indirect probes and gossip targets. */
const TARGETS_MAX = 100;

function protocol(
  defaults: SwimParameters,
  presets: Readonly<Record<string, SwimParameters>> = {},
): MembershipProtocol<SwimOptions, MemberStore> {
  return {
    messages: swimMessages,
    minMessageBytes: MIN_MESSAGE_BYTES,
    bytesOf: ({ wire }) => (wire === 'memberlist' ? memberlistBytes : undefined),
    parameters: parametersWith(defaults),
    presets,
    problem,
    noticeTicks,
    maxNodes: Infinity,
    // A paused node is sure to stay in the cluster only if it resumes before a probe of it fails.
    // Once it is suspected, it may learn of the suspicion too late to refute it.
    pauseToleranceTicks: ({ probeIntervalTicks, probeTimeoutTicks }) =>
      probeIntervalTicks - probeTimeoutTicks,
    mergeTicks: ({ heal, healIntervalTicks }) =>
      heal ? MERGE_HEAL_INTERVALS * healIntervalTicks : 0,
    viewBytes: (_options, nodes, start) => ({
      objects: VIEW_BYTES,
      columns: start === 'converged' ? MEMBER_BYTES : nodes / JOINING_PER_BYTE,
    }),
    views: (converged, isShared) =>
      isShared ? new SharedMembers(converged) : new SeparateMembers(converged),
    create: (host, options, listener, views) => {
      const { self, boot } = host;
      const members = boot === 1 ? views?.firstView(self) : views?.newView(self);
      return new Swim(host, options, listener, members);
    },
  };
}

/** A parameter declaration without its default, which differs between SWIM and Lifeguard. */
type ParameterSpec = { readonly what: string; readonly before?: ParameterValue } & (
  | { readonly kind: 'time'; readonly min: number }
  | { readonly kind: 'count'; readonly min: number; readonly max: number }
  | { readonly kind: 'flag' }
  | { readonly kind: 'word'; readonly words: readonly string[] }
);

const PARAMETER_SPECS: Readonly<Record<keyof SwimParameters, ParameterSpec>> = {
  probeIntervalTicks: {
    what: 'The protocol period. Each node probes one member per period.',
    kind: 'time',
    min: 1,
  },
  probeTimeoutTicks: {
    what: 'How long to wait for an ack before probing indirectly. Must be at least one round trip and less than the probe interval.',
    kind: 'time',
    min: 1,
  },
  indirectChecks: {
    what: 'Number of members asked to probe indirectly when a ping times out.',
    kind: 'count',
    min: 0,
    max: TARGETS_MAX,
  },
  retransmitMult: {
    what: 'Each member sends each update `retransmitMult` × ceil(log10(N + 1)) times, where N is the cluster size.',
    kind: 'count',
    min: 1,
    max: MULT_MAX,
  },
  suspicionMult: {
    what: 'A suspect is declared dead after `suspicionMult` × max(1, log10(N)) probe intervals in a cluster of N nodes.',
    kind: 'count',
    min: 1,
    max: MULT_MAX,
  },
  suspicionMaxTimeoutMult: {
    what: 'A suspicion starts with this multiple of the `suspicionMult` timeout, which shrinks back as other members confirm the suspicion (Lifeguard); 1 disables this. Confirmations need a `suspicionMult` above 2, and at least that many members.',
    kind: 'count',
    min: 1,
    max: MULT_MAX,
  },
  awarenessMax: {
    what: 'A node that misses acks or is suspected assumes that it is slow itself, and lengthens its probe interval by up to this factor (Lifeguard); 1 disables this.',
    kind: 'count',
    min: 1,
    max: MULT_MAX,
  },
  nacks: {
    what: 'Whether a failed indirect probe is reported with a negative acknowledgment (Lifeguard).',
    kind: 'flag',
  },
  buddy: {
    what: 'Whether a ping tells a suspect that it is suspected (Lifeguard).',
    kind: 'flag',
  },
  reliablePingTicks: {
    what: "Retransmission timeout of memberlist's TCP ping, which accompanies indirect probes; 0 disables it.",
    kind: 'time',
    min: 0,
    before: 0,
  },
  gossipIntervalTicks: {
    what: 'Interval between gossip rounds while updates are pending. With 0, updates are only piggybacked on probes.',
    kind: 'time',
    min: 0,
  },
  gossipNodes: {
    what: 'Number of random members that receive each gossip round.',
    kind: 'count',
    min: 0,
    max: TARGETS_MAX,
  },
  gossipToTheDeadTicks: {
    what: 'How long a member keeps receiving gossip after it is declared dead.',
    kind: 'time',
    min: 0,
  },
  pushPullIntervalTicks: {
    what: 'How often a node exchanges its full member list with a random member; 0 means never.',
    kind: 'time',
    min: 0,
  },
  joinRetryTicks: {
    what: 'Delay before a join request is resent.',
    kind: 'time',
    min: 1,
  },
  heal: {
    what: 'Whether to ping dead members periodically, as Serf does, so that the cluster merges again after a partition.',
    kind: 'flag',
  },
  healIntervalTicks: {
    what: 'Average interval between attempts to reach a dead member.',
    kind: 'time',
    min: 1,
  },
  healLimitTicks: {
    what: 'How long to keep pinging dead members. The period restarts whenever another member is declared dead. Introducers are pinged without limit. For a real node, or with the production preset, those are all the peers that it knew when it started.',
    kind: 'time',
    min: 1,
    before: 0x7fff_ffff,
  },
  wire: {
    what: 'Encoding that determines message sizes. That of `memberlist` includes IP and UDP headers and limits packets to 1,400 bytes.',
    kind: 'word',
    words: ['own', 'memberlist'],
    before: 'own',
  },
};

function parametersWith(defaults: SwimParameters): Parameters<SwimParameters> {
  const all = Object.entries(PARAMETER_SPECS).map(([name, described]): [string, Parameter] => {
    const value = defaults[name as keyof SwimParameters];
    const written = described.kind === 'time' ? `${String(value)}ms` : value;
    return [name, { ...described, default: written } as Parameter];
  });
  return Object.fromEntries(all) as unknown as Parameters<SwimParameters>;
}

function problem(
  options: SwimOptions,
  nodes: number,
  roundTripTicks: number,
  roundTripText = `${roundTripTicks} ticks`,
) {
  const { probeIntervalTicks, probeTimeoutTicks, gossipIntervalTicks, gossipNodes } = options;
  if (probeTimeoutTicks >= probeIntervalTicks) {
    const text = 'must be shorter than the probe interval, to leave time for indirect probes';
    return { parameter: 'probeTimeoutTicks' as const, text };
  }
  if (probeTimeoutTicks < roundTripTicks) {
    const text = `must be at least one network round trip (${roundTripText})`;
    return { parameter: 'probeTimeoutTicks' as const, text };
  }
  for (const parameter of ['indirectChecks', 'gossipNodes'] as const) {
    // Preset values are allowed even if they exceed the size of a small cluster.
    if (options[parameter] <= Math.max(nodes, LIFEGUARD_WAN[parameter])) continue;
    return { parameter, text: `must not exceed the number of nodes (${nodes})` };
  }
  if (gossipIntervalTicks > 0 && gossipNodes === 0) {
    return {
      parameter: 'gossipNodes' as const,
      text: 'must be at least 1 when a gossip interval is set',
    };
  }
  return undefined;
}

/**
 * The maximum time to detect a failure: two rounds of round-robin probing, which reach every
 * member, plus the suspicion timeout.
 */
function noticeTicks(options: SwimOptions, nodes: number): number {
  const { probeIntervalTicks, awarenessMax, suspicionMult, suspicionMaxTimeoutMult } = options;
  const least = minSuspicionTicks(suspicionMult, nodes, probeIntervalTicks);
  const probed = 2 * nodes * probeIntervalTicks * awarenessMax;
  return probed + least * suspicionMaxTimeoutMult;
}

export const swim = protocol(SWIM);
/** Disables reconnection to dead members in a preset, to match memberlist without Serf. */
const withoutHealing = (preset: SwimParameters): SwimParameters => ({ ...preset, heal: false });

export const lifeguard = protocol(LIFEGUARD_LAN, {
  serf: LIFEGUARD_LAN,
  'serf-wan': LIFEGUARD_WAN,
  'serf-local': LIFEGUARD_LOCAL,
  memberlist: withoutHealing(LIFEGUARD_LAN),
  'memberlist-wan': withoutHealing(LIFEGUARD_WAN),
  'memberlist-local': withoutHealing(LIFEGUARD_LOCAL),
  // Short names of the Serf presets.
  lan: LIFEGUARD_LAN,
  wan: LIFEGUARD_WAN,
  local: LIFEGUARD_LOCAL,
});
