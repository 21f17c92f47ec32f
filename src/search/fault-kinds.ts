/** The fault kinds that a search generates, and the plan steps of each. */

import type { Address } from '../node/address';
import { storeMessages } from '../node/store/store-messages';
import type { Action, EventPattern, FaultStep, Target } from '../scenario/fault-plan';
import type { Faults } from '../scenario/shapes';
import { DISK_ERRORS } from '../simulation/disk';
import type { Stream } from '../simulation/random';
import { clockJump } from './clock-jump';
import { anyScale, oneOf, someOf } from './scales';
import type { Harm } from './survived';

/** The parts of a scenario that faults can target. */
export interface Struck {
  readonly nodes: readonly Address[];
  readonly clients: readonly Address[];
  /** Nodes that may lose their data. */
  readonly losers: readonly Address[];
  /** A sample of the workload's keys. */
  readonly keys: readonly string[];
  readonly hasLog: boolean;
  readonly survivesClockJumps: boolean;
  /**
   * Present under the production preset. A run has either restores or address changes, because an old copy at a new
   * address stops and waits for an operator.
   */
  readonly incidents?: 'restores' | 'addresses' | undefined;
  /** Whether an owner can be removed while every key keeps N replicas. */
  readonly hasSpareOwners: boolean;
  /** Upper bound for disk slowdowns, message delays and clock steps. */
  readonly shortTicks: number;
}

/** The start tick and duration of one fault. */
export interface Span {
  readonly id: string;
  readonly at: number;
  readonly ticks: number;
}

/**
 * Areas that a run can concentrate on: failing disks, moving token ranges and reordered messages.
 */
export const FOCUSES = ['disks', 'ranges', 'order'] as const;
export type Focus = (typeof FOCUSES)[number];

export interface FaultKind {
  /**
   * In runs with one of these focuses, the fault is more likely and is active almost continuously.
   */
  readonly focuses?: readonly Focus[];
  /** The fault is generated only if the settings tolerate this class. */
  readonly harm?: Harm;
  /** Whether the fault applies to the cluster; true by default. */
  readonly isFor?: (struck: Struck) => boolean;
  /** The steps must undo the fault by the end of the span. */
  readonly steps: (draw: Stream, span: Span, struck: Struck) => readonly FaultStep[];
}

/** Maximum number of on/off cycles of an intermittent fault. */
const TURNS_MAX = 16;
const STORE_MESSAGES = storeMessages.kinds().map(({ name }) => name);
const SHARES = [0.05, 0.3, 0.9] as const;
/** Events that mark work in progress, which a triggered fault interrupts. */
const MOMENTS = [
  'started',
  'suspected',
  'removed',
  'returned',
  'invoked',
  'copied',
  'hinted',
  'snapshotBegun',
  'ringChanged',
] as const;

export const FAULT_KINDS: Readonly<Record<string, FaultKind>> = {
  crash: {
    harm: 'apart',
    steps: (draw, span, { nodes }) => crashes(draw, span, { crash: some(draw, nodes) }),
  },
  'crash in the middle': {
    harm: 'apart',
    steps: (draw, span, { nodes }) => {
      const node = oneOf(draw, nodes);
      const action = { crash: { nodes: [node] }, restartAfter: span.ticks };
      return [inTheMiddle(draw, span, node, action)];
    },
  },
  'cut off in the middle': {
    harm: 'apart',
    steps: (draw, span, { nodes }) => {
      const node = oneOf(draw, nodes);
      const partition = [{ nodes: [node] }, { nodes: nodes.filter((other) => other !== node) }];
      return [inTheMiddle(draw, span, node, { partition, for: span.ticks })];
    },
    isFor: ({ nodes }) => nodes.length > 1,
  },
  partition: {
    harm: 'apart',
    isFor: ({ nodes }) => nodes.length > 1,
    steps: (draw, { id, at, ticks }, { nodes, clients }) => {
      const hosts = draw.below(2) === 0 ? nodes : [...nodes, ...clients];
      const side = someOf(draw, hosts, draw.whole(1, hosts.length - 1));
      const rest = hosts.filter((host) => !side.includes(host));
      const partition = [{ nodes: side }, { nodes: rest }];
      return [{ id, at, partition, oneWay: draw.below(3) === 0, for: ticks }];
    },
  },
  'replicas cut off': {
    harm: 'apart',
    isFor: ({ keys }) => keys.length > 0,
    steps: (draw, { id, at, ticks }, { nodes, keys }) => {
      const side = { replicas: draw.whole(1, 2), of: oneOf(draw, keys) };
      return [{ id, at, partition: [side, { nodes }], oneWay: draw.below(3) === 0, for: ticks }];
    },
  },
  loss: {
    harm: 'apart',
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, link: { loss: oneOf(draw, SHARES) }, ...links(draw, nodes), for: ticks },
    ],
  },
  duplicates: {
    focuses: ['order'],
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, link: { duplicate: oneOf(draw, SHARES) }, ...links(draw, nodes), for: ticks },
    ],
  },
  reordering: {
    focuses: ['order'],
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, link: { reorder: oneOf(draw, SHARES) }, ...links(draw, nodes), for: ticks },
    ],
  },
  delay: {
    focuses: ['order'],
    harm: 'late',
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const maxTicks = anyScale(draw, 1, Math.min(ticks, shortTicks));
      const delay = { distribution: 'uniform', minTicks: 1, maxTicks } as const;
      return [{ id, at, link: { delay }, ...links(draw, nodes), for: ticks }];
    },
  },
  hold: {
    focuses: ['order'],
    harm: 'late',
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, link: { hold: true }, ...links(draw, nodes), for: ticks },
    ],
  },
  // Other traffic continues, so the held messages reach a store that has moved far ahead.
  'some messages held': {
    focuses: ['order'],
    harm: 'late',
    isFor: ({ keys }) => keys.length > 0,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const messages = someOf(draw, STORE_MESSAGES, draw.whole(1, 4));
      return [{ id, at, link: { hold: true }, ...links(draw, nodes), messages, for: ticks }];
    },
  },
  // The replica is never marked down, so no rejoin triggers its repair.
  'missed writes': {
    focuses: ['ranges'],
    harm: 'apart',
    isFor: ({ keys }) => keys.length > 0,
    steps: (draw, span, { nodes }) => [missedWrites(span, one(draw, nodes))],
  },
  pause: {
    focuses: ['order'],
    harm: 'late',
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, pause: some(draw, nodes), for: ticks },
    ],
  },
  'clock step': {
    harm: 'clocks',
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const clock = one(draw, nodes);
      const stepTicks = anyScale(draw, 1, shortTicks) * oneOf(draw, [-1, 1]);
      return [
        { id, at, clock, stepTicks },
        { id: `${id} ends`, at: at + ticks, clock, stepTicks: -stepTicks },
      ];
    },
  },
  'clock jump': { harm: 'clocks', isFor: (struck) => struck.survivesClockJumps, steps: clockJump },
  'clock drift': {
    harm: 'clocks',
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const clock = one(draw, nodes);
      const driftPpm = anyScale(draw, 100, 50_000) * oneOf(draw, [-1, 1]);
      return [
        { id, at, clock, driftPpm },
        { id: `${id} ends`, at: at + ticks, clock, driftPpm: 0 },
      ];
    },
  },
  'slow disk': {
    focuses: FOCUSES,
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const disk = some(draw, nodes);
      return [
        { id, at, disk, slowTicks: anyScale(draw, 1, shortTicks) },
        { id: `${id} ends`, at: at + ticks, disk, slowTicks: 0 },
      ];
    },
  },
  'full disk': {
    focuses: ['disks'],
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const disk = some(draw, nodes);
      return [
        { id, at, disk, full: true },
        { id: `${id} ends`, at: at + ticks, disk, full: false },
      ];
    },
  },
  // The disk is also slow, so more writes are queued when it reports that it is full.
  'full disk in the middle': {
    focuses: ['disks'],
    isFor: ({ hasLog }) => hasLog,
    steps: (draw, { id, ticks }, { nodes, shortTicks }) => {
      const node = oneOf(draw, nodes);
      const disk = { nodes: [node] };
      const when: EventPattern = {
        kind: oneOf(draw, ['snapshotBegun', 'hinted', 'removing']),
        node,
      };
      const times = draw.whole(1, 3);
      const slowTicks = anyScale(draw, 1, shortTicks);
      return [
        { id, when, after: 1, times, disk, full: true, slowTicks },
        { id: `${id} ends`, when, after: ticks, times, disk, full: false, slowTicks: 0 },
      ];
    },
  },
  // Only some writes of a batch or sequence succeed.
  'nearly full disk': {
    focuses: ['disks'],
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const disk = some(draw, nodes);
      const every = anyScale(draw, Math.ceil(ticks / TURNS_MAX) + 1, ticks);
      const fullTicks = draw.whole(1, every - 1);
      const slowTicks = anyScale(draw, 1, Math.min(every, shortTicks));
      const last = at + ticks - every;
      return [
        { id, every, first: at, last, disk, full: true, slowTicks },
        {
          id: `${id} has room`,
          every,
          first: at + fullTicks,
          last: last + fullTicks,
          disk,
          full: false,
        },
        { id: `${id} ends`, at: at + ticks, disk, slowTicks: 0 },
      ];
    },
  },
  // Mistakes in recovery show only at the following boot, and only until a snapshot replaces the
  // files.
  'crash loop': {
    harm: 'apart',
    isFor: ({ hasLog }) => hasLog,
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const crash = one(draw, nodes);
      const every = anyScale(draw, Math.ceil(ticks / TURNS_MAX) + 1, ticks);
      const slowTicks = anyScale(draw, 1, Math.min(Math.ceil(every / 16), shortTicks));
      return [
        { id: `${id} is slow`, at, disk: crash, slowTicks },
        { id, every, first: at, last: at + ticks - 1, crash, restartAfter: 1 },
        { id: `${id} ends`, at: at + ticks, disk: crash, slowTicks: 0 },
      ];
    },
  },
  'failing disk': {
    harm: 'disks',
    isFor: ({ hasLog }) => hasLog,
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const disk = one(draw, nodes);
      const fails = someOf(draw, DISK_ERRORS, draw.whole(1, DISK_ERRORS.length));
      return [
        { id, at, disk, fails, restartAfter: draw.whole(1, shortTicks) },
        { id: `${id} ends`, at: at + ticks, disk, fails: [] },
      ];
    },
  },
  'power failure': {
    harm: 'disks',
    isFor: ({ hasLog }) => hasLog,
    steps: (draw, span, { nodes }) => {
      const unsynced = oneOf(draw, ['lost', 'torn'] as const);
      return crashes(draw, span, { crash: some(draw, nodes), unsynced });
    },
  },
  // A failed append is rolled back, and the rollback must be crash-safe too.
  'power failure on a full disk': {
    focuses: ['disks'],
    harm: 'disks',
    isFor: ({ hasLog }) => hasLog,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const node = one(draw, nodes);
      const before = draw.whole(1, ticks - 1);
      const restartAfter = draw.whole(1, ticks - before);
      const unsynced = oneOf(draw, ['lost', 'torn'] as const);
      return [
        { id, at, disk: node, full: true },
        { id: `${id} fails`, at: at + before, crash: node, unsynced, restartAfter },
        { id: `${id} ends`, at: at + draw.whole(1, ticks), disk: node, full: false },
      ];
    },
  },
  'lost disk': {
    isFor: ({ losers }) => losers.length > 0,
    steps: (draw, span, { losers }) =>
      crashes(draw, span, { crash: one(draw, losers) }, { wipe: true }),
  },
  'rotten snapshot': {
    isFor: ({ losers, hasLog }) => hasLog && losers.length > 0,
    steps: (draw, { id, at, ticks }, { losers }) => {
      const node = one(draw, losers);
      return [
        { id, at, disk: node, rot: 'snapshot' },
        { id: `${id} is read`, at, crash: node, restartAfter: ticks },
      ];
    },
  },
  'owner away': {
    harm: 'moves',
    isFor: ({ hasSpareOwners }) => hasSpareOwners,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const owner = oneOf(draw, nodes);
      const [first, second] = [oneOf(draw, nodes), oneOf(draw, nodes)];
      return [
        { id, at, removeOwner: owner, by: first },
        { id: `${id} ends`, at: at + ticks, addOwner: owner, by: second },
      ];
    },
  },
  // The dead owner's ranges are streamed from several replicas, one of which is behind.
  'dead owner removed': {
    focuses: ['ranges'],
    harm: 'moves',
    isFor: ({ hasSpareOwners }) => hasSpareOwners,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const [owner, by] = someOf(draw, nodes, 2) as [Address, Address];
      const before = Math.ceil(ticks / 2);
      const then = at + before;
      return [
        missedWrites({ id: `${id} misses`, at, ticks: before }, { nodes: [by] }),
        { id: `${id} dies`, at: then, crash: { nodes: [owner] }, restartAfter: ticks - before },
        { id, at: then, removeOwner: owner, by },
        { id: `${id} ends`, at: at + ticks, addOwner: owner, by },
      ];
    },
  },
  'owners replaced': {
    harm: 'moves',
    isFor: ({ hasSpareOwners }) => hasSpareOwners,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const [owner, other] = someOf(draw, nodes, 2) as [Address, Address];
      const by = oneOf(draw, nodes);
      const then = at + Math.ceil(ticks / 3);
      const crash = { crash: { nodes: [other] }, restartAfter: Math.floor(ticks / 2) };
      const isDead = draw.below(2) === 0;
      return [
        { id, at, removeOwner: owner, by },
        ...(isDead ? [{ id: `${id} dies`, at: then, ...crash }] : []),
        { id: `${id} by it`, at: then, addOwner: owner, replaces: other, by },
        { id: `${id} ends`, at: at + ticks, addOwner: other, by },
      ];
    },
  },
};

function one(draw: Stream, nodes: readonly Address[]): Target {
  return { nodes: [oneOf(draw, nodes)] };
}

/** Targets a single node half of the time, and otherwise a random subset. */
export function some(draw: Stream, nodes: readonly Address[]): Target {
  const count = draw.below(2) === 0 ? 1 : draw.whole(1, nodes.length);
  return { nodes: someOf(draw, nodes, count) };
}

/** Crashes nodes, and half of the time crashes them again soon after they restart. */
function crashes(
  draw: Stream,
  { id, at, ticks }: Span,
  crash: Faults['crash'],
  atFirst: { readonly wipe?: true } = {},
): FaultStep[] {
  if (draw.below(2) === 0) return [{ id, at, ...crash, ...atFirst, restartAfter: ticks }];
  const restartAfter = Math.ceil(ticks / 3);
  const again = at + restartAfter + draw.whole(1, restartAfter);
  return [
    { id, at, ...crash, ...atFirst, restartAfter },
    { id: `${id} again`, at: again, ...crash, restartAfter },
  ];
}

function missedWrites({ id, at, ticks }: Span, to: Target): FaultStep {
  return { id, at, link: { loss: 1 }, to, messages: ['replicaRequest', 'copy'], for: ticks };
}

/** Selects all links, or the inbound or outbound links of one node. */
function links(draw: Stream, nodes: readonly Address[]): { from?: Target; to?: Target } {
  const node = one(draw, nodes);
  return oneOf(draw, [{}, { from: node }, { to: node }]);
}

/** A step that fires shortly after a node records one of the trigger events. */
function inTheMiddle(draw: Stream, { id }: Span, node: Address, action: Action): FaultStep {
  const when: EventPattern = { kind: oneOf(draw, MOMENTS), node };
  return { id, when, after: anyScale(draw, 1, 20), times: draw.whole(1, 3), ...action };
}
