/**
 * Measures nodes with a million keys each: the restart of a single node, and a three-node cluster
 * in which one node misses writes, another restarts, and the first returns and then loses its disk.
 */

import { PerformanceObserver } from 'node:perf_hooks';
import { ringOf } from '../src/node/ring/placement/initial-ring';
import { encodeHeader } from '../src/node/storage/file-header';
import { encodeEntries } from '../src/node/storage/wal-format';
import { encodeTrailer } from '../src/node/storage/snapshot-format';
import { INTERNAL_KEY_PREFIX, NO_VERSION, type StoredRecord } from '../src/node/data/record';
import {
  type Operation,
  type StabilizationMessage,
  storeMessages,
} from '../src/node/messages/store-messages';
import { cluster } from '../src/scenario/builder/cluster';
import { ringPlan } from '../src/scenario/model/scenario';
import { inChild } from './child';
import { type LongCall, NodeWorld } from './node-world';
import { threadTimes } from './thread-times';
import type { StoreLine } from './store';

const KEYS = 1_000_000;
const WRITES = 5_000;
/** The number of snapshot entries encoded per chunk. */
const PART = 10_000;
const VALUE = 'v'.repeat(80);
/** The anti-entropy interval. */
const COMPARE_MS = 10_000;

/** Ticks are milliseconds. */
const SCENARIO = cluster({
  nodes: 3,
  store: {
    operationTimeoutTicks: 2_000,
    offerRetryTicks: 1_000,
    clock: 'hybrid',
    hints: { windowTicks: 3_600_000, countTowardW: false },
    antiEntropy: { kind: 'merkle', everyTicks: COMPARE_MS },
  },
  storage: { kind: 'log' },
  ring: {
    policy: 'operator',
    hash: 'murmur3',
    pending: 'slot',
    streamFrom: 'replaced',
    epochCheck: 'on',
  },
  membership: { periodTicks: 200, failTicks: 1_000, removeTicks: 4_000 },
});

/** The measurements of one phase of the run. */
interface Phase {
  readonly what: string;
  /** The time until all nodes were idle, excluding time spent waiting for a CPU. */
  readonly seconds: number;
  /** The longest call into a node, excluding GC pauses. */
  readonly longest: { readonly what: string; readonly ms: number };
  /** The longest GC pause. */
  readonly pauseMs: number;
  /** The size of all store messages except those for client operations. */
  readonly bytes: number;
}

interface Measured {
  readonly phases: readonly Phase[];
  readonly bytesPerKey: number;
}

interface Pause {
  readonly startedAt: number;
  readonly ms: number;
}

/** Measures the phases of a run. */
class Phases {
  readonly done: Phase[] = [];
  private readonly pauses: Pause[] = [];
  private readonly observer = new PerformanceObserver((list) => {
    for (const { startTime, duration } of list.getEntries()) {
      this.pauses.push({ startedAt: startTime, ms: duration });
    }
  });

  constructor(private readonly world: NodeWorld) {
    this.observer.observe({ entryTypes: ['gc'] });
  }

  /** Runs a phase until the nodes are idle, then waits for its GC pauses to be reported. */
  async measure(what: string, action: () => void): Promise<void> {
    const { world, pauses } = this;
    world.long.length = 0;
    world.bytes.clear();
    pauses.length = 0;
    const startedAt = world.now;
    const { waited } = threadTimes();
    action();
    const tookMs = world.settle() - startedAt;
    const seconds = (tookMs - (threadTimes().waited - waited)) / 1000;
    await new Promise((resolve) => setTimeout(resolve, 100));
    // Exclude the time during which other processes had the CPU.
    const calls = world.long.map((call) => ({
      what: call.what,
      ms: Math.min(call.ms - pausesIn(call, pauses), call.ownMs),
    }));
    const [longest = { what: 'nothing', ms: 0 }] = calls.sort((a, b) => b.ms - a.ms);
    const pauseMs = Math.max(0, ...pauses.map(({ ms }) => ms));
    this.done.push({ what, seconds, longest, pauseMs, bytes: repairBytes(world) });
  }

  end(): void {
    this.observer.disconnect();
  }
}

/** Returns the total time that a call spent in GC pauses. */
function pausesIn(call: LongCall, pauses: readonly Pause[]): number {
  const end = call.startedAt + call.ms;
  const common = pauses.map(({ startedAt, ms }) => {
    return Math.min(end, startedAt + ms) - Math.max(call.startedAt, startedAt);
  });
  return common.reduce((sum, ms) => sum + Math.max(0, ms), 0);
}

function repairBytes({ bytes }: NodeWorld): number {
  const others = ['operation', 'replicaRequest', 'replicaReply'];
  const kinds = storeMessages.kinds().filter(({ name }) => !others.includes(name));
  return kinds.reduce((sum, { name }) => sum + (bytes.get(name) ?? 0), 0);
}

function keyOf(i: number): string {
  return `user:${i}`;
}

function recordOf(i: number): StoredRecord {
  const version = { timestamp: 1_000 + i, storageId: 0x1_0000, counter: i };
  return { version, deleted: false, value: `${VALUE} ${i}` };
}

/** Encodes the snapshot of a node with `keys` keys and no data loss. */
function snapshotOf(keys: number): Uint8Array[] {
  const identity = { version: NO_VERSION, deleted: false, value: 'whole' };
  const first = { number: 1, key: `${INTERNAL_KEY_PREFIX}identity`, record: identity };
  const parts = [encodeHeader(), encodeEntries([first], true)];
  for (let at = 0; at < keys; at += PART) {
    const numbers = Array.from({ length: Math.min(PART, keys - at) }, (_, i) => at + i);
    const entries = numbers.map((i) => ({ number: i + 2, key: keyOf(i), record: recordOf(i) }));
    parts.push(encodeEntries(entries, true));
  }
  return [...parts, encodeTrailer({ number: keys + 1, count: keys + 1 }, true)];
}

/** Creates nodes whose disks already hold every key. */
function worldOf(nodes: readonly number[], keys: number): NodeWorld {
  const { cluster: options } = SCENARIO;
  const plan = ringPlan(options);
  const initial = ringOf(plan.space, plan.owners!);
  const world = new NodeWorld({ ...options, ring: { settings: options.ring, initial } });
  for (const node of nodes) world.files.set(node, new Map([['snapshot', snapshotOf(keys)]]));
  return world;
}

/** Measures the restart of a single node. */
export async function restartChild(keys: number): Promise<Measured> {
  const world = worldOf([1], keys);
  const phases = new Phases(world);
  globalThis.gc!();
  const before = process.memoryUsage().heapUsed;
  await phases.measure('restart', () => {
    world.start(1);
  });
  phases.end();
  globalThis.gc!();
  const bytesPerKey = (process.memoryUsage().heapUsed - before) / keys;
  return { phases: phases.done, bytesPerKey };
}

/** Measures a three-node cluster in which one node is temporarily down. */
export async function returnChild(keys: number): Promise<readonly Phase[]> {
  const world = worldOf([1, 2, 3], keys);
  const phases = new Phases(world);
  await phases.measure('start', () => {
    for (const node of [1, 2, 3]) world.start(node);
  });
  await phases.measure('writes while n3 is down', () => {
    world.crash(3);
    world.run(COMPARE_MS);
    for (let i = 0; i < WRITES; i++) {
      world.command(1, writeOf(i, keys));
      if (i % 10 === 0) world.run(1);
    }
  });
  await phases.measure('restart of n2', () => {
    world.crash(2);
    world.start(2);
  });
  await phases.measure('return of n3', () => {
    world.start(3);
  });
  await phases.measure('rebuild of n3', () => {
    world.crash(3);
    world.files.delete(3);
    world.start(3);
  });
  world.bytes.clear();
  world.run(3 * COMPARE_MS);
  if (world.bytes.has('syncKeys')) throw new Error('the replicas did not converge');
  phases.end();
  return phases.done;
}

function writeOf(i: number, keys: number): Operation {
  const key = keyOf(Math.floor((i * keys) / WRITES));
  const value = `${VALUE} anew`;
  return { kind: 'operation', client: 0, request: i + 1, operation: 'put', key, value };
}

/** The size of the copy messages needed to transfer `keys` keys. */
function copyBytes(keys: number): number {
  const i = KEYS / 2;
  const copy: StabilizationMessage = { kind: 'copy', key: keyOf(i), record: recordOf(i) };
  return keys * storeMessages.size(copy);
}

export function* millionKeysLines(): Generator<StoreLine> {
  const room = ['--expose-gc', '--max-old-space-size=8000'];
  const alone = inChild('restart', [String(KEYS)], room) as Measured;
  const [restart] = alone.phases;
  yield {
    what: `restart of a node with ${KEYS} keys of 100 bytes`,
    figure: `${restart!.seconds.toFixed(1)} s, ${alone.bytesPerKey.toFixed(0)} bytes of memory per key`,
    reference: 'none',
    ratio: `longest GC pause ${restart!.pauseMs.toFixed(0)} ms`,
    goal: 'none',
  };
  // Incremental marking would be charged to the calls it interrupts, so force it into pauses.
  const flags = [...room, '--no-incremental-marking'];
  const phases = inChild('return', [String(KEYS)], flags) as readonly Phase[];
  for (const { what, seconds, longest, pauseMs, bytes } of phases) {
    const differing = { 'return of n3': WRITES, 'rebuild of n3': KEYS }[what];
    const sent = `${(bytes / 1e6).toFixed(1)} MB sent`;
    yield {
      what: `3 nodes with ${KEYS} keys each, ${what}`,
      figure: `longest call ${longest.ms.toFixed(0)} ms (${longest.what}), ${seconds.toFixed(1)} s, ${sent}`,
      reference: `longest GC pause, with all three nodes in one process: ${pauseMs.toFixed(0)} ms`,
      ratio:
        differing === undefined
          ? ''
          : `${(bytes / copyBytes(differing)).toFixed(1)} times the size of the missing records`,
      goal: '50 ms per call',
    };
  }
}
