/**
 * What a million keys a node cost. One node restarts by itself; of three that each have all keys one is down while
 * some are written, another restarts, and the first comes back; then it loses its disk.
 */

import { PerformanceObserver } from 'node:perf_hooks';
import { ringOf } from '../src/node/ring/placement/initial-ring';
import { encodeHeader } from '../src/node/storage/file-header';
import { encodeEntries } from '../src/node/storage/wal-format';
import { encodeTrailer } from '../src/node/storage/snapshot-format';
import { INTERNAL_KEY_PREFIX, NO_VERSION, type StoredRecord } from '../src/node/store/record';
import {
  type Operation,
  type StabilizationMessage,
  storeMessages,
} from '../src/node/store/messages';
import { cluster } from '../src/scenario/builder/cluster';
import { ringPlan } from '../src/scenario/model/scenario';
import { inChild } from './child';
import { type LongCall, NodeWorld } from './node-world';
import { ownTime } from './own-time';
import type { StoreLine } from './store';

const KEYS = 1_000_000;
const WRITES = 5_000;
/** Entries of a snapshot that are made at a time. */
const PART = 10_000;
const VALUE = 'v'.repeat(80);
/** Each compares with either of the others. */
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

/** What a part of the run took. */
interface Phase {
  readonly what: string;
  /** Until nobody had anything more to do, without the time in which others had the machine. */
  readonly seconds: number;
  /** The call into a node that worked longest, without the pauses of garbage collection in it. */
  readonly longest: { readonly what: string; readonly ms: number };
  /** The longest of those pauses. */
  readonly pauseMs: number;
  /** Of all messages of the store but clients' operations. */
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

  /** Carries out a phase up to its end, and waits until the pauses that it had are known. */
  async carryOut(what: string, action: () => void): Promise<void> {
    const { world, pauses } = this;
    world.long.length = 0;
    world.bytes.clear();
    pauses.length = 0;
    const startedAt = world.now;
    const { waited } = ownTime();
    action();
    const tookMs = world.settle() - startedAt;
    const seconds = (tookMs - (ownTime().waited - waited)) / 1000;
    await new Promise((resolve) => setTimeout(resolve, 100));
    // What others had of the machine meanwhile does not count.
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

/** How long a call stood still while garbage was collected. */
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

/** The parts of a snapshot of so many keys, of a node that has lost nothing. */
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

/** Nodes whose disks have all keys. */
function worldOf(nodes: readonly number[], keys: number): NodeWorld {
  const { cluster: options } = SCENARIO;
  const plan = ringPlan(options);
  const initial = ringOf(plan.space, plan.owners!);
  const world = new NodeWorld({ ...options, ring: { settings: options.ring, initial } });
  for (const node of nodes) world.files.set(node, new Map([['snapshot', snapshotOf(keys)]]));
  return world;
}

/** One node restarts. */
export async function restartChild(keys: number): Promise<Measured> {
  const world = worldOf([1], keys);
  const phases = new Phases(world);
  globalThis.gc!();
  const before = process.memoryUsage().heapUsed;
  await phases.carryOut('restart', () => {
    world.start(1);
  });
  phases.end();
  globalThis.gc!();
  const bytesPerKey = (process.memoryUsage().heapUsed - before) / keys;
  return { phases: phases.done, bytesPerKey };
}

/** Three nodes, of which one is away for a while. */
export async function returnChild(keys: number): Promise<readonly Phase[]> {
  const world = worldOf([1, 2, 3], keys);
  const phases = new Phases(world);
  await phases.carryOut('start', () => {
    for (const node of [1, 2, 3]) world.start(node);
  });
  await phases.carryOut('writes while one is down', () => {
    world.crash(3);
    world.run(COMPARE_MS);
    for (let i = 0; i < WRITES; i++) {
      world.command(1, writeOf(i, keys));
      if (i % 10 === 0) world.run(1);
    }
  });
  await phases.carryOut('restart of another', () => {
    world.crash(2);
    world.start(2);
  });
  await phases.carryOut('return', () => {
    world.start(3);
  });
  await phases.carryOut('loss of a disk', () => {
    world.crash(3);
    world.files.delete(3);
    world.start(3);
  });
  world.bytes.clear();
  world.run(3 * COMPARE_MS);
  if (world.bytes.has('syncKeys')) throw new Error('the nodes do not have the same');
  phases.end();
  return phases.done;
}

function writeOf(i: number, keys: number): Operation {
  const key = keyOf(Math.floor((i * keys) / WRITES));
  const value = `${VALUE} anew`;
  return { kind: 'operation', client: 0, request: i + 1, operation: 'put', key, value };
}

/** What the copies take that bring a node so many keys. */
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
    figure: `${restart!.seconds.toFixed(1)} s, ${alone.bytesPerKey.toFixed(0)} bytes of memory a key`,
    beside: 'nothing',
    ratio: `pauses of garbage collection up to ${restart!.pauseMs.toFixed(0)} ms`,
    goal: 'none',
  };
  // Marking in steps would be work of the calls in which it happens: so it is all in pauses.
  const flags = [...room, '--no-incremental-marking'];
  const phases = inChild('return', [String(KEYS)], flags) as readonly Phase[];
  for (const { what, seconds, longest, pauseMs, bytes } of phases) {
    const differing = { return: WRITES, 'loss of a disk': KEYS }[what];
    const sent = `${(bytes / 1e6).toFixed(1)} MB sent`;
    yield {
      what: `3 nodes with ${KEYS} keys each, ${what}`,
      figure: `longest call ${longest.ms.toFixed(0)} ms (${longest.what}), ${seconds.toFixed(1)} s, ${sent}`,
      beside: `pauses of garbage collection, of all three in one process: up to ${pauseMs.toFixed(0)} ms`,
      ratio:
        differing === undefined
          ? ''
          : `${(bytes / copyBytes(differing)).toFixed(1)} times the copies of what differs`,
      goal: '50 ms a call',
    };
  }
}
