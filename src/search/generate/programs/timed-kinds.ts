/** The faults of programs that fall at a time, and not at a call. */

import type { FaultKindName } from '../../../common/fault-kinds';
import type { Address } from '../../../host/base/address';
import type { Action, Target } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import { links, someNodes } from '../fault-kind';
import { logUniform, oneOf, someOf } from '../random-choice';
import type { ProgramTargets } from './targets';

/** A step of a fault, which starts `after` the fault's own start. */
export type TimedStep = Action & { readonly after?: number };

export interface TimedFault {
  readonly victim: Address;
  /** The victim, or a selector that chooses one of its copies when the fault fires. */
  readonly target: Target;
  /** The length of the fault, and a time near the programs' timeouts. */
  readonly ticks: number;
  readonly shortTicks: number;
}

export interface TimedKind {
  readonly name: FaultKindName;
  /** The machines from which the victim comes. The kind needs `least` of them, or else one. */
  readonly on: keyof ProgramTargets;
  readonly least?: number;
  /** Whether it can start a fail-over. Such kinds are chosen more often. */
  readonly isOutage?: true;
  /** Whether it takes the whole server `target` out of service, and ignores `victim`. */
  readonly usesTarget?: true;
  /** Whether it is generated only if the user names it. */
  readonly isOptIn?: true;
  readonly steps: (draw: Stream, fault: TimedFault, all: ProgramTargets) => readonly TimedStep[];
}

const UNSYNCED = ['lost', 'torn'] as const;
const JITTER_TICKS_MAX = 63;
const CLOCK_STEP_TICKS = { min: 16, max: 65_535 };

const peersOf = (victim: Address, all: readonly Address[]) => all.filter((each) => each !== victim);

/** A server that a selector chooses leaves the second group when the fault fires. */
const cut = (target: Target, peers: readonly Address[], ticks: number) => ({
  partition: [
    target,
    { nodes: peers.filter((peer) => !('nodes' in target && target.nodes.includes(peer))) },
  ],
  for: ticks,
});

/** Cuts a server off from the other servers. Clients still reach it, unless it has no peers. */
export function isolation(target: Target, ticks: number, all: ProgramTargets): Action {
  return cut(target, [...all.nodes, ...(all.peers.length > 1 ? all.peers : all.hosts)], ticks);
}

/** The first seeds take these in order, so each name comes once before any comes again. */
export const TIMED_KINDS: readonly TimedKind[] = [
  {
    name: 'partition',
    on: 'servers',
    isOutage: true,
    usesTarget: true,
    steps: (draw, { target, ticks }, all) => [
      draw.below(3) > 0
        ? isolation(target, ticks, all)
        : cut(target, [...all.nodes, ...all.hosts], ticks),
    ],
  },
  {
    name: 'restart',
    on: 'servers',
    isOutage: true,
    usesTarget: true,
    steps: (_, { target, ticks }) => [{ crash: target, restartAfter: ticks }],
  },
  {
    // Replicas hide a missing sync unless they lose power together.
    name: 'power-failure',
    on: 'servers',
    steps: (draw, { ticks, shortTicks }, { servers }) => [
      {
        after: draw.integer(ticks >> 1, ticks),
        crash: { nodes: servers },
        unsynced: oneOf(draw, UNSYNCED),
        restartAfter: logUniform(draw, 1, shortTicks),
      },
    ],
  },
  {
    name: 'pause',
    on: 'servers',
    isOutage: true,
    usesTarget: true,
    steps: (_, { target, ticks }) => [{ pause: target, for: ticks }],
  },
  {
    name: 'loss',
    on: 'hosts',
    steps: (draw, { ticks }, { hosts }) => [
      { link: { loss: oneOf(draw, [0.1, 0.3, 1]) }, ...links(draw, hosts), for: ticks },
    ],
  },
  {
    name: 'slow-disk',
    on: 'writers',
    steps(draw, { ticks, shortTicks }, { writers }) {
      const disk = someNodes(draw, writers);
      const key = oneOf(draw, ['slowTicks', 'slowSyncTicks']);
      return [
        { disk, [key]: logUniform(draw, 1, shortTicks) },
        { after: ticks, disk, [key]: 0 },
      ];
    },
  },
  {
    // Most programs assume a sane clock, so a step would fail tests that are right to do so.
    name: 'clock',
    on: 'servers',
    isOptIn: true,
    steps(draw, { victim }) {
      const size = logUniform(draw, CLOCK_STEP_TICKS.min, CLOCK_STEP_TICKS.max);
      return [{ clock: { nodes: [victim] }, stepTicks: size * oneOf(draw, [-1, 1]) }];
    },
  },
  {
    // One link fails, so the servers disagree about who is up.
    name: 'partition',
    on: 'peers',
    least: 2,
    isOutage: true,
    steps: (draw, { victim, ticks }, { servers }) => [
      {
        ...cut({ nodes: [victim] }, [oneOf(draw, peersOf(victim, servers))], ticks),
        ...(draw.below(3) === 0 && { oneWay: true }),
      },
    ],
  },
  {
    // An isolated server comes back in stages.
    name: 'partition',
    on: 'peers',
    least: 3,
    isOutage: true,
    steps(draw, { victim, ticks }, { servers }) {
      const peers = peersOf(victim, servers);
      const first = someOf(draw, peers, draw.integer(1, peers.length - 1));
      const rest = peers.filter((peer) => !first.includes(peer));
      return [
        cut({ nodes: [victim] }, first, Math.ceil(ticks * draw.between(0.4, 0.9))),
        cut({ nodes: [victim] }, rest, ticks),
      ];
    },
  },
  {
    name: 'power-failure',
    on: 'servers',
    isOutage: true,
    usesTarget: true,
    steps: (draw, { target, ticks }) => [
      { crash: target, unsynced: oneOf(draw, UNSYNCED), restartAfter: ticks },
    ],
  },
  {
    name: 'delay',
    on: 'hosts',
    steps(draw, { ticks, shortTicks }, { hosts }) {
      const maxTicks = logUniform(draw, 2, shortTicks + 2);
      const delay = { distribution: 'uniform', minTicks: 1, maxTicks } as const;
      return [{ link: { delay }, ...links(draw, hosts), for: ticks }];
    },
  },
  {
    name: 'restart',
    on: 'graceful',
    steps: (_, { victim }) => [
      { interrupt: 'terminate', call: 'any', before: 'return', apps: [victim] },
    ],
  },
  {
    name: 'restart',
    on: 'servers',
    least: 2,
    steps: (draw, { ticks, shortTicks }, { servers }) => [
      {
        after: draw.below(ticks),
        crash: { nodes: someOf(draw, servers, draw.integer(2, servers.length)) },
        restartAfter: shortTicks,
      },
    ],
  },
  {
    name: 'restart',
    on: 'nodes',
    steps: (_, { victim, shortTicks }) => [
      { crash: { nodes: [victim] }, restartAfter: shortTicks },
    ],
  },
  {
    name: 'full-disk',
    on: 'writers',
    steps: (_, { victim, shortTicks }) => [
      { disk: { nodes: [victim] }, full: true },
      { after: shortTicks, disk: { nodes: [victim] }, full: false },
    ],
  },
];

/** Varies which of several concurrent requests arrives first, for the whole time of the faults. */
export function jitterOf(draw: Stream, ticks: number): Action {
  const maxTicks = logUniform(draw, 2, JITTER_TICKS_MAX);
  return { link: { delay: { distribution: 'uniform', minTicks: 1, maxTicks } }, for: ticks };
}
