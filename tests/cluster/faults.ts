/** The faults that are injected while clients use the cluster. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Stream } from '../../src/simulation/random';
import type { Clients } from './clients';
import type { NodeProcess } from './node-process';
import { TTL_SECONDS } from './operations';

interface FaultContext {
  readonly node: NodeProcess;
  readonly others: readonly NodeProcess[];
  readonly clients: Clients;
  /** Allocates ports and a data directory for an additional node. */
  readonly addNode: () => Promise<NodeProcess>;
  /** Resolves after the clients have completed one more phase of operations. */
  readonly waitForOperations: () => Promise<void>;
}

export interface FaultStep {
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
const DISK_STALLED = /^disk has been stalled/;
/** Longer than the failover timeouts of the nodes and of the library. */
const PAUSE_MS = 3_000;
/** How long disks stay slow. A count of operations would take minutes at their speed. */
const SLOW_MS = 5_000;

export const FAULTS = {
  killed: async ({ node, waitForOperations }: FaultContext) => {
    await node.stop('SIGKILL');
    await waitForOperations();
    node.start();
  },
  'killed twice': async ({ node, waitForOperations }: FaultContext) => {
    await node.stop('SIGKILL');
    await waitForOperations();
    node.start();
    await waitForOperations();
    // The second kill may interrupt WAL replay.
    await node.stop('SIGKILL');
    node.start();
  },
  stopped: async ({ node, waitForOperations }: FaultContext) => {
    await node.stop('SIGTERM');
    await waitForOperations();
    node.start();
  },
  'all nodes restarted in turn': async ({ node, others }: FaultContext) => {
    for (const each of [node, ...others]) {
      await each.stop('SIGTERM');
      each.start();
      for (const other of [node, ...others]) await other.waitUntilHealthy();
    }
  },
  'paused with its clients': async ({ node }: FaultContext) => {
    node.pause();
    await delay(PAUSE_MS);
    node.resume();
  },
  'slow disk': ({ node }: FaultContext) => slowDisks([node], 2_000),
  'all disks slow': ({ node, others }: FaultContext) => slowDisks([node, ...others], 300),
  'stalled disk': async ({ node }: FaultContext) => {
    node.set({ fsyncDelayMs: Number.MAX_SAFE_INTEGER });
    await node.waitForHealth(DISK_STALLED);
    node.set({ fsyncDelayMs: 0 });
  },
  /** On resume, the node executes stale requests whose clients have moved to other nodes. */
  paused: async ({ node, clients, waitForOperations }: FaultContext) => {
    node.pause();
    clients.disconnect(node.port);
    await waitForOperations();
    node.resume();
  },
  'data directory wiped': loseDirectory,
  /** The node that created the cluster must not create another. */
  'first node wiped': loseDirectory,
  'restored from an old backup': async ({
    node,
    others,
    clients,
    waitForOperations,
  }: FaultContext) => {
    const { port } = others[0]!;
    await clients.sendEach(port, 'put');
    await node.stop('SIGTERM');
    const copy = await node.copy();
    node.start();
    await node.waitUntilHealthy();
    await clients.sendEach(port, 'delete');
    await waitForOperations();
    await node.stop('SIGKILL');
    node.restoreFrom(copy);
    node.start();
    await node.waitForHealth(REBUILDING);
  },
  cloned: async ({ node, waitForOperations }: FaultContext) => {
    node.pause();
    const clone = await node.copy();
    node.resume();
    await node.waitUntilHealthy();
    clone.start();
    try {
      await Promise.all([clone.waitForRejection(), waitForOperations()]);
    } finally {
      await clone.stop('SIGKILL');
    }
    clone.wipeDirectory();
  },
  'restarted on a new port': async ({ node, waitForOperations }: FaultContext) => {
    await node.stop('SIGKILL');
    await waitForOperations();
    await node.changePort();
    node.start();
  },
  'all nodes restarted on new ports': async ({ node, others }: FaultContext) => {
    const all = [node, ...others];
    await Promise.all(all.map((each) => each.stop('SIGKILL')));
    for (const each of all) await each.changePort();
    for (const each of all) each.start();
  },
  'clock jumped forward': (context: FaultContext) => jumpClock(context, JUMP_MS),
  'clock jumped backward': (context: FaultContext) => jumpClock(context, -JUMP_MS),
  'disk full': async ({ node, waitForOperations }: FaultContext) => {
    await node.stop('SIGTERM');
    node.start({ isFull: true });
    await node.waitUntilHealthy();
    await waitForOperations();
    // The node must stay up although its disk writes fail.
    await node.waitUntilHealthy();
    await node.stop('SIGTERM');
    node.start();
  },
  'all nodes killed': async ({ node, others }: FaultContext) => {
    const all = [node, ...others];
    await Promise.all(all.map((each) => each.stop('SIGKILL')));
    for (const each of all) each.start();
  },
  /** Kills the node a second time while the new node is being removed from the ring. */
  'killed while another node joins': async ({
    node,
    others,
    addNode,
    waitForOperations,
  }: FaultContext) => {
    const { port } = others[0]!;
    const other = await addNode();
    other.start();
    await node.stop('SIGKILL');
    await waitForOperations();
    node.start();
    await other.waitUntilHealthy();
    await waitForOperations();
    const restart = async () => {
      await node.stop('SIGKILL');
      node.start();
    };
    await Promise.all([other.leaveRing(port), restart()]);
    await other.stop('SIGTERM');
  },
} satisfies Record<string, (context: FaultContext) => Promise<void>>;

/** The faults during which the client library must see no error. */
export const HIDDEN_FROM_LIBRARY: readonly FaultStep['fault'][] = [
  'killed',
  'killed twice',
  'stopped',
  'all nodes restarted in turn',
  'paused',
  'paused with its clients',
  'slow disk',
  'all disks slow',
  'stalled disk',
  'restarted on a new port',
];

/** The faults during which no node may send an error reply to a Redis client. */
export const HIDDEN_FROM_REDIS: readonly FaultStep['fault'][] = [
  'stopped',
  'all nodes restarted in turn',
  'slow disk',
];

async function slowDisks(nodes: readonly NodeProcess[], fsyncDelayMs: number): Promise<void> {
  for (const node of nodes) node.set({ fsyncDelayMs });
  await delay(SLOW_MS);
  for (const node of nodes) node.set({ fsyncDelayMs: 0 });
}

async function loseDirectory({ node, waitForOperations }: FaultContext): Promise<void> {
  await node.stop('SIGKILL');
  await waitForOperations();
  node.wipeDirectory();
  node.start();
}

/** Clients keep using the node while its clock is wrong. */
async function jumpClock(
  { node, others, clients, waitForOperations }: FaultContext,
  offsetMs: number,
): Promise<void> {
  await clients.sendEach(node.port, 'put');
  node.set({ clockOffsetMs: offsetMs });
  await node.waitForHealth(CLOCK_SKEWED);
  for (const { port } of [node, ...others]) await clients.sendEach(port, 'read');
  await waitForOperations();
  node.set({ clockOffsetMs: 0 });
}

const NAMES = Object.keys(FAULTS) as (keyof typeof FAULTS)[];
const OPERATIONS_MAX = 3000;

/** An endless fault schedule. Each round contains every fault once, in random order. */
export function* faultSchedule(random: Stream, nodes: number): Generator<FaultStep, never> {
  for (;;) {
    const left = [...NAMES];
    while (left.length > 0) {
      const [fault] = left.splice(random.below(left.length), 1);
      const operations = random.integer(1, OPERATIONS_MAX);
      const node = fault === 'first node wiped' ? 1 : random.integer(1, nodes);
      yield { fault: fault!, node, operations };
    }
  }
}
