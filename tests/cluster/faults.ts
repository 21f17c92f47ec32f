/** What befalls the nodes of a cluster while it has clients. */

import type { Stream } from '../../src/simulation/random';
import { type Clients, TTL_SECONDS } from './clients';
import type { NodeProcess } from './node-process';

/** What a fault has to do with. */
interface Scene {
  readonly node: NodeProcess;
  readonly others: readonly NodeProcess[];
  readonly clients: Clients;
  /** Makes a place for one more node. */
  readonly newcomer: () => Promise<NodeProcess>;
  /** Resolves once clients had some more answers. */
  readonly goOn: () => Promise<void>;
}

export interface Step {
  readonly fault: keyof typeof FAULTS;
  /** Which node, from 1. */
  readonly node: number;
  /** How many answers clients have while it lasts. */
  readonly answers: number;
}

/** Beyond every TTL. */
const JUMP_MS = 2 * TTL_SECONDS * 1000;
/** What /healthz says during a rebuild. */
const REBUILDING = /lacks what it has lost/;

export const FAULTS = {
  killed: async ({ node, goOn }: Scene) => {
    await node.end('SIGKILL');
    await goOn();
    node.start();
  },
  'killed twice': async ({ node, goOn }: Scene) => {
    await node.end('SIGKILL');
    await goOn();
    node.start();
    await goOn();
    // Wherever it is by now: it may still read what it has.
    await node.end('SIGKILL');
    node.start();
  },
  stopped: async ({ node, goOn }: Scene) => {
    await node.end('SIGTERM');
    await goOn();
    node.start();
  },
  /** What it was asked before it does after all, when its clients have long asked others. */
  paused: async ({ node, clients, goOn }: Scene) => {
    node.pause();
    clients.hangUp(node.port);
    await goOn();
    node.resume();
  },
  'without its folder': loseDirectory,
  /** The node that created the cluster must not create another. */
  'first node wiped': loseDirectory,
  'restored from an old copy': async ({ node, others, clients, goOn }: Scene) => {
    const { port } = others[0]!;
    await clients.askEach(port, 'put');
    await node.end('SIGTERM');
    const copy = await node.copy();
    node.start();
    await node.well();
    await clients.askEach(port, 'delete');
    await goOn();
    await node.end('SIGKILL');
    node.restoreFrom(copy);
    node.start();
    await node.reports(REBUILDING);
  },
  cloned: async ({ node, goOn }: Scene) => {
    node.pause();
    const clone = await node.copy();
    node.resume();
    await node.well();
    clone.start();
    try {
      await Promise.all([clone.rejected(), goOn()]);
    } finally {
      await clone.end('SIGKILL');
    }
    clone.loseFolder();
  },
  'on a new port': async ({ node, goOn }: Scene) => {
    await node.end('SIGKILL');
    await goOn();
    await node.changePort();
    node.start();
  },
  'on new ports with all others': async ({ node, others }: Scene) => {
    const all = [node, ...others];
    await Promise.all(all.map((each) => each.end('SIGKILL')));
    for (const each of all) await each.changePort();
    for (const each of all) each.start();
  },
  'clock ahead and back': (scene: Scene) => jumpClock(scene, JUMP_MS),
  'clock behind and back': (scene: Scene) => jumpClock(scene, -JUMP_MS),
  'out of room': async ({ node, goOn }: Scene) => {
    await node.end('SIGTERM');
    node.start({ isFull: true });
    await node.well();
    await goOn();
    // It goes on without storing anything.
    await node.well();
    await node.end('SIGTERM');
    node.start();
  },
  'killed with all others': async ({ node, others }: Scene) => {
    const all = [node, ...others];
    await Promise.all(all.map((each) => each.end('SIGKILL')));
    for (const each of all) each.start();
  },
  /** And once more while that one goes for good. */
  'killed while another joins': async ({ node, others, newcomer, goOn }: Scene) => {
    const { port } = others[0]!;
    const other = await newcomer();
    other.start();
    await node.end('SIGKILL');
    await goOn();
    node.start();
    await other.well();
    await goOn();
    const restart = async () => {
      await node.end('SIGKILL');
      node.start();
    };
    await Promise.all([other.leaveRing(port), restart()]);
    await other.end('SIGTERM');
  },
} satisfies Record<string, (scene: Scene) => Promise<void>>;

async function loseDirectory({ node, goOn }: Scene): Promise<void> {
  await node.end('SIGKILL');
  await goOn();
  node.loseFolder();
  node.start();
}

/** Clients keep using the node while its clock is wrong. */
async function jumpClock({ node, others, clients, goOn }: Scene, offsetMs: number): Promise<void> {
  await clients.askEach(node.port, 'put');
  node.setClockOffset(offsetMs);
  await node.reports(/clock/);
  for (const { port } of [node, ...others]) await clients.askEach(port, 'read');
  await goOn();
  node.setClockOffset(0);
}

const NAMES = Object.keys(FAULTS) as (keyof typeof FAULTS)[];
const ANSWERS_MAX = 3000;

/** All faults, in any order, again and again. */
export function* planOf(chance: Stream, nodes: number): Generator<Step, never> {
  for (;;) {
    const left = [...NAMES];
    while (left.length > 0) {
      const [fault] = left.splice(chance.below(left.length), 1);
      const answers = chance.integer(1, ANSWERS_MAX);
      const node = fault === 'first node wiped' ? 1 : chance.integer(1, nodes);
      yield { fault: fault!, node, answers };
    }
  }
}
