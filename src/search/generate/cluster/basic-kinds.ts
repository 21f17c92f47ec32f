/** Generated network, process, clock and disk faults. */

import type { Address } from '../../../host/base/address';
import type { Action, EventPattern, FaultStep } from '../../../scenario/model/fault-plan';
import type { Faults } from '../../../scenario/generated/validators';
import { DISK_ERRORS } from '../../../simulation/disk';
import type { Stream } from '../../../simulation/random';
import { clockJump } from './clock-jump';
import {
  type FaultKinds,
  isolating,
  links,
  missedWrites,
  oneNode,
  someNodes,
  type Span,
} from '../fault-kind';
import { logUniform, oneOf, someOf } from '../random-choice';

/** Maximum number of on/off cycles of an intermittent fault. */
const CYCLES_MAX = 16;
const RATES = [0.05, 0.3, 0.9];
/** The course's scenarios lose at most 10% of the messages. */
const MILD_RATES = [0.05, 0.1];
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

export const BASIC_KINDS: FaultKinds = {
  crash: {
    needs: ['restart'],
    steps: (draw, span, { nodes }) => crashes(draw, span, { crash: someNodes(draw, nodes) }),
  },
  'crash after an event': {
    needs: ['restart'],
    steps: (draw, span, { nodes, firstFaultTick, pluginEvents }) => {
      const node = oneOf(draw, nodes);
      const action = { crash: { nodes: [node] }, restartAfter: span.ticks };
      const since = Math.max(span.since, firstFaultTick);
      return [triggeredStep(draw, { ...span, since }, node, action, pluginEvents)];
    },
  },
  'partition after an event': {
    needs: ['partition'],
    steps: (draw, span, { nodes, pluginEvents }) => {
      const node = oneOf(draw, nodes);
      const partition = isolating(node, nodes);
      return [triggeredStep(draw, span, node, { partition, for: span.ticks }, pluginEvents)];
    },
    appliesTo: ({ nodes }) => nodes.length > 1,
  },
  partition: {
    needs: ['partition'],
    appliesTo: ({ nodes }) => nodes.length > 1,
    steps: (draw, { id, at, ticks }, { nodes, clients, apps }) => {
      const hosts = draw.below(2) === 0 ? nodes : [...nodes, ...clients, ...apps];
      const side = someOf(draw, hosts, draw.integer(1, hosts.length - 1));
      const rest = hosts.filter((host) => !side.includes(host));
      const partition = [{ nodes: side }, { nodes: rest }];
      return [{ id, at, partition, oneWay: draw.below(3) === 0, for: ticks }];
    },
  },
  'replica partition': {
    needs: ['partition'],
    appliesTo: ({ keys }) => keys.length > 0,
    steps: (draw, { id, at, ticks }, { nodes, keys }) => {
      const side = { replicas: draw.integer(1, 2), of: oneOf(draw, keys) };
      return [{ id, at, partition: [side, { nodes }], oneWay: draw.below(3) === 0, for: ticks }];
    },
  },
  loss: {
    needs: ['loss'],
    steps: (draw, { id, at, ticks }, { nodes, mildDelayTicks }) => [
      {
        id,
        at,
        link: { loss: oneOf(draw, mildDelayTicks === undefined ? RATES : MILD_RATES) },
        ...links(draw, nodes),
        for: ticks,
      },
    ],
  },
  duplicates: {
    needs: ['duplicate'],
    focuses: ['order'],
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, link: { duplicate: oneOf(draw, RATES) }, ...links(draw, nodes), for: ticks },
    ],
  },
  reordering: {
    needs: ['reorder'],
    focuses: ['order'],
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, link: { reorder: oneOf(draw, RATES) }, ...links(draw, nodes), for: ticks },
    ],
  },
  delay: {
    needs: ['delay'],
    focuses: ['order'],
    steps: (draw, { id, at, ticks }, { nodes, shortTicks, mildDelayTicks }) => {
      const maxTicks = mildDelayTicks ?? logUniform(draw, 1, Math.min(ticks, shortTicks));
      const delay = { distribution: 'uniform', minTicks: 1, maxTicks } as const;
      return [{ id, at, link: { delay }, ...links(draw, nodes), for: ticks }];
    },
  },
  // A custom store's own messages can be much slower without making a node seem dead.
  'store delay': {
    needs: ['delay'],
    focuses: ['order'],
    timing: 'consecutive',
    appliesTo: ({ custom, mildDelayTicks }) =>
      mildDelayTicks !== undefined && Boolean(custom?.messages.length),
    steps: (draw, { id, at, ticks }, { nodes, custom, mildDelayTicks }) => {
      const delay = {
        distribution: 'constant',
        ticks: draw.integer(1, 5) * mildDelayTicks!,
      } as const;
      const node = oneNode(draw, nodes);
      const step = { at, link: { delay }, messages: custom!.messages, for: ticks };
      return [
        { id, ...step, from: node },
        { id: `${id} inbound`, ...step, to: node },
      ];
    },
  },
  hold: {
    needs: ['delay'],
    isSevere: true,
    focuses: ['order'],
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, link: { hold: true }, ...links(draw, nodes), for: ticks },
    ],
  },
  // Delays only some message types. Other traffic continues, so the delayed messages are stale by
  // the time they arrive.
  'selective hold': {
    needs: ['delay'],
    isSevere: true,
    focuses: ['order'],
    appliesTo: ({ keys, storeMessages }) => keys.length > 0 && storeMessages.length > 0,
    steps: (draw, { id, at, ticks }, { nodes, storeMessages }) => {
      const messages = someOf(draw, storeMessages, draw.integer(1, 4));
      return [{ id, at, link: { hold: true }, ...links(draw, nodes), messages, for: ticks }];
    },
  },
  'missed writes': {
    needs: ['loss'],
    isSevere: true,
    focuses: ['ranges'],
    appliesTo: ({ keys, custom }) => keys.length > 0 && custom === undefined,
    steps: (draw, span, { nodes }) => [missedWrites(span, oneNode(draw, nodes))],
  },
  pause: {
    needs: ['pause'],
    focuses: ['order'],
    steps: (draw, { id, at, ticks }, { nodes }) => [
      { id, at, pause: someNodes(draw, nodes), for: ticks },
    ],
  },
  'clock step': {
    needs: ['clock'],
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
    needs: ['clock', 'restart'],
    appliesTo: (targets) => targets.survivesClockJumps,
    steps: clockJump,
  },
  'clock drift': {
    needs: ['clock'],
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
    needs: ['slow-disk'],
    focuses: ['disks', 'ranges', 'order'],
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const disk = someNodes(draw, nodes);
      return [
        { id, at, disk, slowTicks: logUniform(draw, 1, shortTicks) },
        { id: `${id} ends`, at: at + ticks, disk, slowTicks: 0 },
      ];
    },
  },
  'full disk': {
    needs: ['full-disk'],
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
  'full disk after an event': {
    needs: ['full-disk', 'slow-disk'],
    focuses: ['disks'],
    appliesTo: ({ hasLog }) => hasLog,
    steps: (draw, { id, since, at, ticks }, { nodes, shortTicks }) => {
      const node = oneOf(draw, nodes);
      const disk = { nodes: [node] };
      const when: EventPattern = {
        kind: oneOf(draw, ['snapshotBegun', 'hinted', 'removing']),
        node,
      };
      const trigger = { when, first: since, last: at, times: draw.integer(1, 3) };
      const slowTicks = logUniform(draw, 1, shortTicks);
      return [
        { id, ...trigger, after: 1, disk, full: true, slowTicks },
        { id: `${id} ends`, ...trigger, after: ticks, disk, full: false, slowTicks: 0 },
      ];
    },
  },
  // The disk alternates between full and not full, so only some writes of a batch or sequence
  // succeed.
  'nearly full disk': {
    needs: ['full-disk', 'slow-disk'],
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
          id: `${id} frees space`,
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
    needs: ['restart', 'slow-disk'],
    appliesTo: ({ hasLog }) => hasLog,
    steps: (draw, { id, at, ticks }, { nodes, shortTicks }) => {
      const crash = oneNode(draw, nodes);
      const every = logUniform(draw, Math.ceil(ticks / CYCLES_MAX) + 1, ticks);
      const slowTicks = logUniform(draw, 1, Math.min(Math.ceil(every / 16), shortTicks));
      return [
        { id: `${id} slow disk`, at, disk: crash, slowTicks },
        { id, every, first: at, last: at + ticks - 1, crash, restartAfter: 1 },
        { id: `${id} ends`, at: at + ticks, disk: crash, slowTicks: 0 },
      ];
    },
  },
  'failing disk': {
    needs: ['disk-error'],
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
    needs: ['power-failure'],
    appliesTo: ({ hasLog, usesTcp }) => hasLog || usesTcp,
    steps: (draw, span, { nodes }) => {
      const unsynced = oneOf(draw, ['lost', 'torn'] as const);
      return crashes(draw, span, { crash: someNodes(draw, nodes), unsynced });
    },
  },
  // Cuts power while the disk is full, to test that the rollback of a failed WAL append is
  // crash-safe.
  'power failure on a full disk': {
    needs: ['power-failure', 'full-disk'],
    focuses: ['disks'],
    appliesTo: ({ hasLog }) => hasLog,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const node = oneNode(draw, nodes);
      const before = draw.integer(1, ticks - 1);
      const restartAfter = draw.integer(1, ticks - before);
      const unsynced = oneOf(draw, ['lost', 'torn'] as const);
      return [
        { id, at, disk: node, full: true },
        { id: `${id} power off`, at: at + before, crash: node, unsynced, restartAfter },
        { id: `${id} ends`, at: at + draw.integer(1, ticks), disk: node, full: false },
      ];
    },
  },
  'lost disk': {
    needs: ['disk-loss'],
    appliesTo: ({ wipeable }) => wipeable.length > 0,
    steps: (draw, span, { wipeable }) =>
      crashes(draw, span, { crash: oneNode(draw, wipeable) }, { wipe: true }),
  },
  'corrupt snapshot': {
    needs: ['disk-loss'],
    appliesTo: ({ wipeable, hasWal }) => hasWal && wipeable.length > 0,
    steps: (draw, { id, at, ticks }, { wipeable }) => {
      const node = oneNode(draw, wipeable);
      return [
        { id, at, disk: node, rot: 'snapshot' },
        { id: `${id} reload`, at, crash: node, restartAfter: ticks },
      ];
    },
  },
  'corrupt table': {
    needs: ['disk-loss'],
    appliesTo: ({ wipeable, hasTable }) => hasTable && wipeable.length > 0,
    steps: (draw, { id, at, ticks }, { wipeable }) => {
      const node = oneNode(draw, wipeable);
      // A simulated restart reads every key, so damaged records are found before the run ends.
      return [
        { id, at, disk: node, rot: 'table' },
        { id: `${id} reload`, at: at + ticks - 1, crash: node, restartAfter: 1 },
      ];
    },
  },
  'stalled table': {
    needs: ['slow-disk'],
    focuses: ['disks'],
    appliesTo: ({ hasTable }) => hasTable,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const disk = oneNode(draw, nodes);
      return [
        { id, at, disk, stallTicks: logUniform(draw, 1, ticks) },
        { id: `${id} ends`, at: at + ticks, disk, stallTicks: 0 },
      ];
    },
  },
};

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

/** Creates a fault step that fires shortly after the node emits an event in `TRIGGER_EVENTS`. */
function triggeredStep(
  draw: Stream,
  { id, since, at }: Span,
  node: Address,
  action: Action,
  storeEvents: readonly string[] = [],
): FaultStep {
  const kinds = storeEvents.length > 0 ? [...storeEvents, 'invoked'] : TRIGGER_EVENTS;
  const when: EventPattern = { kind: oneOf(draw, kinds), node };
  const after = logUniform(draw, 1, 20);
  const times = draw.integer(1, 3);
  return { id, when, first: since, last: at, after, times, ...action };
}
