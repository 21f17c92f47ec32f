/** The faults that are injected while clients use the cluster. */

import type { Stream } from '../../src/simulation/random';
import { type Clients, TTL_SECONDS } from './clients';
import type { NodeProcess } from './node-process';

interface Scene {
  readonly node: NodeProcess;
  readonly others: readonly NodeProcess[];
  readonly clients: Clients;
  /** Allocates ports and a data directory for an additional node. */
  readonly addNode: () => Promise<NodeProcess>;
  /** Resolves after the clients have completed one more phase of operations. */
  readonly waitForOperations: () => Promise<void>;
}

export interface Step {
  readonly fault: keyof typeof FAULTS;
  /** Number of the target node, starting at 1. */
  readonly node: number;
  /** Duration of each phase of the fault, in successful client operations. */
  readonly operations: number;
}

/** Longer than every TTL. */
const JUMP_MS = 2 * TTL_SECONDS * 1000;
/** The /healthz response during a rebuild. */
const REBUILDING = /^rebuilding lost data/;
/** The /healthz response while a node's clock is skewed. */
const CLOCK_SKEWED = /^clock is .* (ahead of|behind) the cluster$/;

export const FAULTS = {
  killed: async ({ node, waitForOperations }: Scene) => {
    await node.end('SIGKILL');
    await waitForOperations();
    node.start();
  },
  'killed twice': async ({ node, waitForOperations }: Scene) => {
    await node.end('SIGKILL');
    await waitForOperations();
    node.start();
    await waitForOperations();
    // The second kill may interrupt WAL replay.
    await node.end('SIGKILL');
    node.start();
  },
  stopped: async ({ node, waitForOperations }: Scene) => {
    await node.end('SIGTERM');
    await waitForOperations();
    node.start();
  },
  /** On resume, the node executes stale requests whose clients have moved to other nodes. */
  paused: async ({ node, clients, waitForOperations }: Scene) => {
    node.pause();
    clients.hangUp(node.port);
    await waitForOperations();
    node.resume();
  },
  'data directory wiped': loseDirectory,
  /** The node that created the cluster must not create another. */
  'first node wiped': loseDirectory,
  'restored from an old backup': async ({ node, others, clients, waitForOperations }: Scene) => {
    const { port } = others[0]!;
    await clients.askEach(port, 'put');
    await node.end('SIGTERM');
    const copy = await node.copy();
    node.start();
    await node.well();
    await clients.askEach(port, 'delete');
    await waitForOperations();
    await node.end('SIGKILL');
    node.restoreFrom(copy);
    node.start();
    await node.reports(REBUILDING);
  },
  cloned: async ({ node, waitForOperations }: Scene) => {
    node.pause();
    const clone = await node.copy();
    node.resume();
    await node.well();
    clone.start();
    try {
      await Promise.all([clone.rejected(), waitForOperations()]);
    } finally {
      await clone.end('SIGKILL');
    }
    clone.loseFolder();
  },
  'restarted on a new port': async ({ node, waitForOperations }: Scene) => {
    await node.end('SIGKILL');
    await waitForOperations();
    await node.changePort();
    node.start();
  },
  'all nodes restarted on new ports': async ({ node, others }: Scene) => {
    const all = [node, ...others];
    await Promise.all(all.map((each) => each.end('SIGKILL')));
    for (const each of all) await each.changePort();
    for (const each of all) each.start();
  },
  'clock jumped forward': (scene: Scene) => jumpClock(scene, JUMP_MS),
  'clock jumped backward': (scene: Scene) => jumpClock(scene, -JUMP_MS),
  'disk full': async ({ node, waitForOperations }: Scene) => {
    await node.end('SIGTERM');
    node.start({ isFull: true });
    await node.well();
    await waitForOperations();
    // The node must stay up although its disk writes fail.
    await node.well();
    await node.end('SIGTERM');
    node.start();
  },
  'all nodes killed': async ({ node, others }: Scene) => {
    const all = [node, ...others];
    await Promise.all(all.map((each) => each.end('SIGKILL')));
    for (const each of all) each.start();
  },
  /** Kills the node a second time while the new node is being removed from the ring. */
  'killed while another node joins': async ({
    node,
    others,
    addNode,
    waitForOperations,
  }: Scene) => {
    const { port } = others[0]!;
    const other = await addNode();
    other.start();
    await node.end('SIGKILL');
    await waitForOperations();
    node.start();
    await other.well();
    await waitForOperations();
    const restart = async () => {
      await node.end('SIGKILL');
      node.start();
    };
    await Promise.all([other.leaveRing(port), restart()]);
    await other.end('SIGTERM');
  },
} satisfies Record<string, (scene: Scene) => Promise<void>>;

async function loseDirectory({ node, waitForOperations }: Scene): Promise<void> {
  await node.end('SIGKILL');
  await waitForOperations();
  node.loseFolder();
  node.start();
}

/** Clients keep using the node while its clock is wrong. */
async function jumpClock(
  { node, others, clients, waitForOperations }: Scene,
  offsetMs: number,
): Promise<void> {
  await clients.askEach(node.port, 'put');
  node.setClockOffset(offsetMs);
  await node.reports(CLOCK_SKEWED);
  for (const { port } of [node, ...others]) await clients.askEach(port, 'read');
  await waitForOperations();
  node.setClockOffset(0);
}

const NAMES = Object.keys(FAULTS) as (keyof typeof FAULTS)[];
const ANSWERS_MAX = 3000;

/** An endless fault schedule. Each round contains every fault once, in random order. */
export function* planOf(chance: Stream, nodes: number): Generator<Step, never> {
  for (;;) {
    const left = [...NAMES];
    while (left.length > 0) {
      const [fault] = left.splice(chance.below(left.length), 1);
      const operations = chance.integer(1, ANSWERS_MAX);
      const node = fault === 'first node wiped' ? 1 : chance.integer(1, nodes);
      yield { fault: fault!, node, operations };
    }
  }
}
