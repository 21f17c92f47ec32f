/** The fault kinds that a search generates, and the plan steps of each. */

import type { Address } from '../../node/address';
import { storeMessages } from '../../node/store/messages';
import type { Action, EventPattern, FaultStep, Target } from '../../scenario/model/fault-plan';
import type { Faults } from '../../scenario/generated/validators';
import { DISK_ERRORS } from '../../simulation/disk';
import type { Stream } from '../../simulation/random';
import { clockJump } from './clock-jump';
import { logUniform, oneOf, someOf } from './random-choice';
import type { FaultClass } from '../fault-tolerance';

/** The parts of a scenario that faults can target. */
export interface FaultTargets {
  readonly nodes: readonly Address[];
  readonly clients: readonly Address[];
  /** Nodes that may lose their data. */
  readonly wipeable: readonly Address[];
  /** A sample of the workload's keys. */
  readonly keys: readonly string[];
  readonly hasLog: boolean;
  readonly survivesClockJumps: boolean;
  /**
   * Which operator incidents to generate, under the production preset only. A run has either backup
   * restores or address changes, because a node restored at a new address stops and waits for an
   * operator.
   */
  readonly incidents?: 'restores' | 'addresses' | undefined;
  /** Whether a node can be removed from the ring while every key keeps N replicas. */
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
   * The test areas that this fault belongs to. In a run that concentrates on one of them, the fault
   * is more likely and is active almost continuously.
   */
  readonly focuses?: readonly Focus[];
  /** The fault is generated only if the settings tolerate this class. */
  readonly faultClass?: FaultClass;
  /** Whether the fault applies to the cluster; true by default. */
  readonly appliesTo?: (targets: FaultTargets) => boolean;
  /** Generates the steps of one fault. They must undo the fault by the end of `span`. */
  readonly steps: (draw: Stream, span: Span, targets: FaultTargets) => readonly FaultStep[];
}

/** Maximum number of on/off cycles of an intermittent fault. */
const CYCLES_MAX = 16;
const STORE_MESSAGES = storeMessages.kinds().map(({ name }) => name);
const RATES = [0.05, 0.3, 0.9] as const;
/** Events that mark work in progress, which a triggered fault interrupts. */
const TRIGGER_EVENTS = [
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
    faultClass: 'apart',
    steps: (draw, span, { nodes }) => crashes(draw, span, { crash: someNodes(draw, nodes) }),
  },
  'crash in the middle': {
    faultClass: 'apart',
    steps: (draw, span, { nodes }) => {
      const node = oneOf(draw, nodes);
      const action = { crash: { nodes: [node] }, restartAfter: span.ticks };
      return [triggeredStep(draw, span, node, action)];
    },
  },
  'cut off in the middle': {
    faultClass: 'apart',
    steps: (draw, span, { nodes }) => {
      const node = oneOf(draw, nodes);
      const partition = [{ nodes: [node] }, { nodes: nodes.filter((other) => other !== node) }];
      return [triggeredStep(draw, span, node, { partition, for: span.ticks })];
    },
    appliesTo: ({ nodes }) => nodes.length > 1,
  },
  partition: {
    faultClass: 'apart',
    appliesTo: ({ nodes }) => nodes.length > 1,
    steps: (draw, { id, at, ticks }, { nodes, clients }) => {
      const hosts = draw.below(2) === 0 ? nodes : [...nodes, ...clients];
      const side = someOf(draw, hosts, draw.integer(1, hosts.length - 1));
      const rest = hosts.filter((host) => !side.includes(host));
      const partition = [{ nodes: side }, { nodes: rest }];
      return [{ id, at, partition, oneWay: draw.below(3) === 0, for: ticks }];
    },
  },
  'replicas cut off': {
    faultClass: 'apart',
    appliesTo: ({ keys }) => keys.length > 0,
    steps: (draw, { id, at, ticks }, { nodes, keys }) => {
      const side = { replicas: draw.integer(1, 2), of: oneOf(draw, keys) };
      return [{ id, at, partition: [side, { nodes }], oneWay: draw.below(3) === 0, for: ticks }];
    },
  },
  loss: {
    faultClass: 'apart',
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, link: { loss: oneOf(draw, RATES) }, ...links(draw, nodes), for: ticks },
    ],
  },
  duplicates: {
    focuses: ['order'],
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, link: { duplicate: oneOf(draw, RATES) }, ...links(draw, nodes), for: ticks },
    ],
  },
  reordering: {
    focuses: ['order'],
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, link: { reorder: oneOf(draw, RATES) }, ...links(draw, nodes), for: ticks },
    ],
  },
  delay: {
    focuses: ['order'],
    faultClass: 'late',
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const maxTicks = logUniform(draw, 1, Math.min(ticks, shortTicks));
      const delay = { distribution: 'uniform', minTicks: 1, maxTicks } as const;
      return [{ id, at, link: { delay }, ...links(draw, nodes), for: ticks }];
    },
  },
  hold: {
    focuses: ['order'],
    faultClass: 'late',
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, link: { hold: true }, ...links(draw, nodes), for: ticks },
    ],
  },
  // Holds back only some message types. Other traffic continues, so the held messages are long
  // outdated when they arrive.
  'some messages held': {
    focuses: ['order'],
    faultClass: 'late',
    appliesTo: ({ keys }) => keys.length > 0,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const messages = someOf(draw, STORE_MESSAGES, draw.integer(1, 4));
      return [{ id, at, link: { hold: true }, ...links(draw, nodes), messages, for: ticks }];
    },
  },
  // Drops only the store's requests and re-replicated records sent to one node. The node is never
  // marked down, so no rejoin triggers its repair.
  'missed writes': {
    focuses: ['ranges'],
    faultClass: 'apart',
    appliesTo: ({ keys }) => keys.length > 0,
    steps: (draw, span, { nodes }) => [missedWrites(span, oneNode(draw, nodes))],
  },
  pause: {
    focuses: ['order'],
    faultClass: 'late',
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, pause: someNodes(draw, nodes), for: ticks },
    ],
  },
  'clock step': {
    faultClass: 'clocks',
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const clock = oneNode(draw, nodes);
      const stepTicks = logUniform(draw, 1, shortTicks) * oneOf(draw, [-1, 1]);
      return [
        { id, at, clock, stepTicks },
        { id: `${id} ends`, at: at + ticks, clock, stepTicks: -stepTicks },
      ];
    },
  },
  'clock jump': {
    faultClass: 'clocks',
    appliesTo: (targets) => targets.survivesClockJumps,
    steps: clockJump,
  },
  'clock drift': {
    faultClass: 'clocks',
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const clock = oneNode(draw, nodes);
      const driftPpm = logUniform(draw, 100, 50_000) * oneOf(draw, [-1, 1]);
      return [
        { id, at, clock, driftPpm },
        { id: `${id} ends`, at: at + ticks, clock, driftPpm: 0 },
      ];
    },
  },
  'slow disk': {
    focuses: FOCUSES,
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const disk = someNodes(draw, nodes);
      return [
        { id, at, disk, slowTicks: logUniform(draw, 1, shortTicks) },
        { id: `${id} ends`, at: at + ticks, disk, slowTicks: 0 },
      ];
    },
  },
  'full disk': {
    focuses: ['disks'],
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const disk = someNodes(draw, nodes);
      return [
        { id, at, disk, full: true },
        { id: `${id} ends`, at: at + ticks, disk, full: false },
      ];
    },
  },
  // The disk is also slow, so more writes are queued when it reports that it is full.
  'full disk in the middle': {
    focuses: ['disks'],
    appliesTo: ({ hasLog }) => hasLog,
    steps: (draw, { id, ticks }, { nodes, shortTicks }) => {
      const node = oneOf(draw, nodes);
      const disk = { nodes: [node] };
      const when: EventPattern = {
        kind: oneOf(draw, ['snapshotBegun', 'hinted', 'removing']),
        node,
      };
      const times = draw.integer(1, 3);
      const slowTicks = logUniform(draw, 1, shortTicks);
      return [
        { id, when, after: 1, times, disk, full: true, slowTicks },
        { id: `${id} ends`, when, after: ticks, times, disk, full: false, slowTicks: 0 },
      ];
    },
  },
  // The disk alternates between full and not full, so only some writes of a batch or sequence
  // succeed.
  'nearly full disk': {
    focuses: ['disks'],
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const disk = someNodes(draw, nodes);
      const every = logUniform(draw, Math.ceil(ticks / CYCLES_MAX) + 1, ticks);
      const fullTicks = draw.integer(1, every - 1);
      const slowTicks = logUniform(draw, 1, Math.min(every, shortTicks));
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
  // Crashes a node repeatedly. A bug in WAL recovery shows only at the next restart, and only until
  // a snapshot replaces the files.
  'crash loop': {
    faultClass: 'apart',
    appliesTo: ({ hasLog }) => hasLog,
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const crash = oneNode(draw, nodes);
      const every = logUniform(draw, Math.ceil(ticks / CYCLES_MAX) + 1, ticks);
      const slowTicks = logUniform(draw, 1, Math.min(Math.ceil(every / 16), shortTicks));
      return [
        { id: `${id} is slow`, at, disk: crash, slowTicks },
        { id, every, first: at, last: at + ticks - 1, crash, restartAfter: 1 },
        { id: `${id} ends`, at: at + ticks, disk: crash, slowTicks: 0 },
      ];
    },
  },
  'failing disk': {
    faultClass: 'disks',
    appliesTo: ({ hasLog }) => hasLog,
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const disk = oneNode(draw, nodes);
      const fails = someOf(draw, DISK_ERRORS, draw.integer(1, DISK_ERRORS.length));
      return [
        { id, at, disk, fails, restartAfter: draw.integer(1, shortTicks) },
        { id: `${id} ends`, at: at + ticks, disk, fails: [] },
      ];
    },
  },
  'power failure': {
    faultClass: 'disks',
    appliesTo: ({ hasLog }) => hasLog,
    steps: (draw, span, { nodes }) => {
      const unsynced = oneOf(draw, ['lost', 'torn'] as const);
      return crashes(draw, span, { crash: someNodes(draw, nodes), unsynced });
    },
  },
  // A failed append is rolled back, and the rollback must be crash-safe too.
  'power failure on a full disk': {
    focuses: ['disks'],
    faultClass: 'disks',
    appliesTo: ({ hasLog }) => hasLog,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const node = oneNode(draw, nodes);
      const before = draw.integer(1, ticks - 1);
      const restartAfter = draw.integer(1, ticks - before);
      const unsynced = oneOf(draw, ['lost', 'torn'] as const);
      return [
        { id, at, disk: node, full: true },
        { id: `${id} fails`, at: at + before, crash: node, unsynced, restartAfter },
        { id: `${id} ends`, at: at + draw.integer(1, ticks), disk: node, full: false },
      ];
    },
  },
  'lost disk': {
    appliesTo: ({ wipeable }) => wipeable.length > 0,
    steps: (draw, span, { wipeable }) =>
      crashes(draw, span, { crash: oneNode(draw, wipeable) }, { wipe: true }),
  },
  'rotten snapshot': {
    appliesTo: ({ wipeable, hasLog }) => hasLog && wipeable.length > 0,
    steps: (draw, { id, at, ticks }, { wipeable }) => {
      const node = oneNode(draw, wipeable);
      return [
        { id, at, disk: node, rot: 'snapshot' },
        { id: `${id} is read`, at, crash: node, restartAfter: ticks },
      ];
    },
  },
  'owner away': {
    faultClass: 'moves',
    appliesTo: ({ hasSpareOwners }) => hasSpareOwners,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const owner = oneOf(draw, nodes);
      const [first, second] = [oneOf(draw, nodes), oneOf(draw, nodes)];
      return [
        { id, at, removeOwner: owner, by: first },
        { id: `${id} ends`, at: at + ticks, addOwner: owner, by: second },
      ];
    },
  },
  // Removes a crashed node from the ring. Its token ranges are streamed from several replicas, one
  // of which has missed writes.
  'dead owner removed': {
    focuses: ['ranges'],
    faultClass: 'moves',
    appliesTo: ({ hasSpareOwners }) => hasSpareOwners,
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
    faultClass: 'moves',
    appliesTo: ({ hasSpareOwners }) => hasSpareOwners,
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

function oneNode(draw: Stream, nodes: readonly Address[]): Target {
  return { nodes: [oneOf(draw, nodes)] };
}

/** Targets a single node half of the time, and otherwise a random subset. */
export function someNodes(draw: Stream, nodes: readonly Address[]): Target {
  const count = draw.below(2) === 0 ? 1 : draw.integer(1, nodes.length);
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
  const again = at + restartAfter + draw.integer(1, restartAfter);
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
  const node = oneNode(draw, nodes);
  return oneOf(draw, [{}, { from: node }, { to: node }]);
}

/** A step that fires shortly after a node records one of the trigger events. */
function triggeredStep(draw: Stream, { id }: Span, node: Address, action: Action): FaultStep {
  const when: EventPattern = { kind: oneOf(draw, TRIGGER_EVENTS), node };
  return { id, when, after: logUniform(draw, 1, 20), times: draw.integer(1, 3), ...action };
}
