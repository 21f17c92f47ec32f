/** Defines the kinds of fault that a search can inject, and generates the steps for each. */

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
  /** The nodes whose disks a generated fault may wipe. */
  readonly wipeable: readonly Address[];
  /** A sample of the workload's keys. */
  readonly keys: readonly string[];
  readonly hasLog: boolean;
  readonly survivesClockJumps: boolean;
  /**
   * Whether this run injects backup restores or address changes (production preset only). A run
   * never has both, because a node restored at a new address stops and waits for an operator.
   */
  readonly incidents?: 'restores' | 'addresses' | undefined;
  /** Whether a node can be removed from the ring while every key keeps N replicas. */
  readonly hasSpareOwners: boolean;
  /** Upper bound, in ticks, for generated disk slowdowns, message delays and clock adjustments. */
  readonly shortTicks: number;
}

/** The start tick and duration of one fault. */
export interface Span {
  readonly id: string;
  readonly at: number;
  readonly ticks: number;
}

/**
 * The test areas that a run's generated faults can concentrate on: disk failures, token range moves
 * and message reordering.
 */
export const FOCUSES = ['disks', 'ranges', 'order'] as const;
export type Focus = (typeof FOCUSES)[number];

export interface FaultKind {
  /**
   * The test areas that this fault belongs to. In a run that concentrates on one of them, the fault
   * is more likely and is active almost continuously.
   */
  readonly focuses?: readonly Focus[];
  /**
   * The class of this fault. The fault is generated only if the cluster's settings tolerate that
   * class.
   */
  readonly faultClass?: FaultClass;
  /**
   * Whether this kind of fault can be injected into the given cluster. If omitted, it always can.
   */
  readonly appliesTo?: (targets: FaultTargets) => boolean;
  /** Generates the steps of one fault. They must undo the fault by the end of `span`. */
  readonly steps: (draw: Stream, span: Span, targets: FaultTargets) => readonly FaultStep[];
}

/** Maximum number of on/off cycles of an intermittent fault. */
const CYCLES_MAX = 16;
const STORE_MESSAGES = storeMessages.kinds().map(({ name }) => name);
const RATES = [0.05, 0.3, 0.9] as const;
/**
 * Events that can trigger a generated fault. Each signals that a node has begun some work, which
 * the fault then interrupts.
 */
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
  // Delays only some message types. Other traffic continues, so the delayed messages are stale by
  // the time they arrive.
  'some messages held': {
    focuses: ['order'],
    faultClass: 'late',
    appliesTo: ({ keys }) => keys.length > 0,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const messages = someOf(draw, STORE_MESSAGES, draw.integer(1, 4));
      return [{ id, at, link: { hold: true }, ...links(draw, nodes), messages, for: ticks }];
    },
  },
  // Makes one replica miss writes by dropping only the store requests and re-replicated records
  // sent to it. Membership traffic continues, so the node is never marked down and never gets the
  // repair that follows a rejoin.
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
  // Fills the disk just after the node starts a snapshot, stores a hint or removes a key. The disk
  // is also slowed, so that more writes are queued when the first one fails.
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
  // Crashes a node repeatedly. If WAL recovery damages the files, only another restart reveals the
  // damage, and it must come before the next snapshot replaces them.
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
  // Cuts power while the disk is full, to test that the rollback of a failed WAL append is
  // crash-safe.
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

/** Selects a single random node half of the time, and otherwise a random subset of the nodes. */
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

/** Creates a fault step that fires shortly after the node emits an event in `TRIGGER_EVENTS`. */
function triggeredStep(draw: Stream, { id }: Span, node: Address, action: Action): FaultStep {
  const when: EventPattern = { kind: oneOf(draw, TRIGGER_EVENTS), node };
  return { id, when, after: logUniform(draw, 1, 20), times: draw.integer(1, 3), ...action };
}
