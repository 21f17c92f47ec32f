/** The faults of programs that fall at a time, and not at a call. */

import type { FaultKindName } from '../../../common/fault-kinds';
import type { Address } from '../../../host/base/address';
import type { Action } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import { isolating, links, oneNode, someNodes } from '../cluster/fault-kind';
import { logUniform, oneOf } from '../random-choice';

export interface ProgramTargets {
  /** The machines of all programs, and those of them that are not clients. */
  readonly hosts: readonly Address[];
  readonly servers: readonly Address[];
  readonly writers: readonly Address[];
  /** The servers that handle SIGTERM. */
  readonly graceful: readonly Address[];
  /** The nodes of the built-in store. */
  readonly nodes: readonly Address[];
}

export interface TimedKind {
  readonly name: FaultKindName;
  /** The kind applies only if there are such machines. */
  readonly on: keyof ProgramTargets;
  /** Returns the fault, and the step that ends it unless it ends by itself. */
  readonly actions: (
    draw: Stream,
    ticks: number,
    own: readonly Address[],
    all: ProgramTargets,
  ) => readonly [Action, Action?];
}

const UNSYNCED = ['lost', 'torn'] as const;
const JITTER_TICKS_MAX = 63;

export const TIMED_KINDS: readonly TimedKind[] = [
  {
    name: 'power-failure',
    on: 'servers',
    actions(draw, ticks, servers) {
      // Replicas hide a missing sync unless they lose power together.
      const crash = draw.below(2) === 0 ? { nodes: servers } : someNodes(draw, servers);
      return [{ crash, unsynced: oneOf(draw, UNSYNCED), restartAfter: logUniform(draw, 1, ticks) }];
    },
  },
  {
    name: 'partition',
    on: 'servers',
    actions(draw, ticks, servers, { hosts, nodes }) {
      // Half of the time, clients still reach both sides.
      const others = [...nodes, ...(servers.length > 1 && draw.below(2) === 0 ? servers : hosts)];
      return [{ partition: isolating(oneOf(draw, servers), others), for: ticks }];
    },
  },
  {
    name: 'delay',
    on: 'hosts',
    actions(draw, ticks, hosts) {
      const delay = {
        distribution: 'uniform',
        minTicks: 1,
        maxTicks: logUniform(draw, 2, ticks + 2),
      } as const;
      return [{ link: { delay }, ...links(draw, hosts), for: 2 * ticks }];
    },
  },
  {
    name: 'loss',
    on: 'hosts',
    actions: (draw, ticks, hosts) => [
      { link: { loss: oneOf(draw, [0.1, 0.3, 1]) }, ...links(draw, hosts), for: ticks },
    ],
  },
  {
    name: 'pause',
    on: 'servers',
    actions: (draw, ticks, servers) => [{ pause: oneNode(draw, servers), for: ticks }],
  },
  {
    name: 'restart',
    on: 'servers',
    actions: (draw, ticks, servers) => [{ crash: someNodes(draw, servers), restartAfter: ticks }],
  },
  {
    name: 'restart',
    on: 'graceful',
    actions: (draw, _, servers) => [
      { interrupt: 'terminate', call: 'any', before: 'return', apps: [oneOf(draw, servers)] },
    ],
  },
  {
    name: 'restart',
    on: 'nodes',
    actions: (draw, ticks, nodes) => [{ crash: oneNode(draw, nodes), restartAfter: ticks }],
  },
  {
    name: 'slow-disk',
    on: 'writers',
    actions(draw, ticks, writers) {
      const [disk, key] = [someNodes(draw, writers), oneOf(draw, ['slowTicks', 'slowSyncTicks'])];
      return [
        { disk, [key]: logUniform(draw, 1, ticks) },
        { disk, [key]: 0 },
      ];
    },
  },
  {
    name: 'full-disk',
    on: 'writers',
    actions(draw, _, writers) {
      const disk = oneNode(draw, writers);
      return [
        { disk, full: true },
        { disk, full: false },
      ];
    },
  },
];

/** Varies which of several concurrent requests arrives first, for the whole time of the faults. */
export function jitterOf(draw: Stream, ticks: number): Action {
  const maxTicks = logUniform(draw, 2, JITTER_TICKS_MAX);
  return { link: { delay: { distribution: 'uniform', minTicks: 1, maxTicks } }, for: ticks };
}
