import '../../src/jest';
import { COURSE_RING } from '../../src/hash-table/ring/placement/ring-settings';
import * as fc from 'fast-check';

import { clockMessages } from '../../src/hash-table/clock/clock-messages';
import { phiMessages } from '../../src/membership/phi/phi-messages';
import { swimMessages } from '../../src/membership/swim/swim-messages';
import type { Message } from '../../src/host/base/message';
import { Node, nodeEvents, nodeMessages } from '../../src/node/node';
import { Cluster } from '../membership/support/protocol-cluster';
import { ringMessages } from '../../src/hash-table/ring/consensus/ring-messages';
import { atomicMessages } from '../../src/hash-table/requests/linearizable/messages';
import { heartbeatMessage, storeMessage } from '../support/protocol-arbitraries';
import { FakeHost } from '../host/support/fake-host';
import { courseRing } from '../support/course-plan';

const RING = { settings: COURSE_RING, initial: courseRing([]) };

const rising = (a: number, b: number) => a - b;
const TEN = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const LOSS = { probability: 0.1, firstTick: 20, lastTick: 1_000_000 };
const MEMBERSHIP = {
  protocol: 'heartbeat',
  fanOut: 'auto',
  incarnations: 'kept',
  heal: true,
  introducers: [1],
  periodTicks: 1,
  failTicks: 5,
  removeTicks: 20,
  joinRetryTicks: 5,
};

describe('node messages and events', () => {
  test('messages of every layer round-trip', async () => {
    const any = fc.oneof(...Object.values({ ...heartbeatMessage, ...storeMessage }));
    await fc.assert(
      fc.property(any, (message: Message) => {
        const bytes = nodeMessages.encode(message);
        expect(bytes.length).toBe(nodeMessages.size(message));
        expect(nodeMessages.decode(bytes)).toEqual(message);
      }),
      { seed: 1, numRuns: 300 },
    );
  });

  test('every message kind has a round-trip test', () => {
    const kinds = nodeMessages.kinds().map(({ name }) => name);
    // These catalogs are covered by their own suites.
    const others = [clockMessages, swimMessages, phiMessages, ringMessages, atomicMessages];
    const elsewhere = others.flatMap((catalog) => catalog.kinds()).map(({ name }) => name);
    const here = Object.keys({ ...heartbeatMessage, ...storeMessage });
    expect(kinds.sort()).toEqual([...here, ...elsewhere].sort());
  });

  test('event numbers are unique and start at 32', () => {
    const numbers = nodeEvents.kinds().map(({ number }) => number);
    expect(new Set(numbers).size).toBe(numbers.length);
    expect(Math.min(...numbers)).toBeGreaterThanOrEqual(32);
  });
});

describe('a node', () => {
  test('does not handle undeclared message kinds', () => {
    const node = new Node(new FakeHost(1), {
      membership: MEMBERSHIP,
      store: undefined,
      ring: RING,
    });
    node.start();
    expect(node.onMessage(2, { kind: 'nonsense' })).toBe(false);
  });

  test('without a store ignores store messages and client commands', () => {
    const host = new FakeHost(1);
    const node = new Node(host, { membership: MEMBERSHIP, store: undefined, ring: RING });
    node.start();
    expect(node.onMessage(2, { kind: 'want', keys: [] } as Message)).toBe(false);
    node.onCommand({ kind: 'operation', key: 'k' } as Message);
    expect(host.submitted).toEqual([]);
    expect(host.events.map(({ kind }) => kind)).toEqual(['groupStarted', 'joined']);
  });
});

describe('a cluster of ten', () => {
  test('agrees on members and ring, and sends no oversized or unknown message', () => {
    const cluster = new Cluster({ seed: 'calm' }).startAll().run(30);
    expect(cluster.disagreeing()).toEqual([]);
    const rings = TEN.map((node) => JSON.stringify(cluster.inspect(node).ring.owners));
    expect(new Set(rings).size).toBe(1);
    expect(cluster.simulation.net.counts.dropped['too large']).toBe(0);
    expect(cluster.simulation.net.counts.dropped['unknown kind']).toBe(0);
  });

  test('creates, reads, updates and deletes, each in two ticks', () => {
    const cluster = new Cluster({ seed: 'calm' }).startAll().run(30);
    const steps = [
      ['create', 'a', 'ok', 'a'],
      ['create', 'b', 'fail', 'b'],
      ['read', '', 'ok', 'a'],
      ['update', 'c', 'ok', 'c'],
      ['read', '', 'ok', 'c'],
      ['delete', '', 'ok', ''],
      ['read', '', 'fail', ''],
      ['update', 'd', 'fail', 'd'],
      ['create', 'e', 'ok', 'e'],
      ['read', '', 'ok', 'e'],
    ] as const;
    for (const [i, [operation, value, outcome, result]] of steps.entries()) {
      const request = cluster.operate(1 + (i % 10), operation, 'key', value);
      cluster.run(2);
      expect(cluster.outcome(request)).toMatchObject({ outcome, value: result });
    }
    expect([...cluster.stored('key').values()].map(({ value }) => value)).toEqual(['e', 'e', 'e']);
  });

  test.each(['arrival', 'falling'] as const)('is deterministic with node order %s', (nodeOrder) => {
    const fingerprint = (seed: string) => {
      const cluster = new Cluster({ seed, nodeOrder, loss: LOSS }).startAll().run(30);
      for (let i = 0; i < 20; i++) cluster.operate(1 + (i % 10), 'create', `key ${i}`, 'v');
      cluster.run(20).simulation.crash(4);
      return cluster.run(60).fingerprint;
    };
    expect(fingerprint('a')).toBe(fingerprint('a'));
    expect(fingerprint('a')).not.toBe(fingerprint('b'));
  });

  test('restores three replicas after failures, sending one copy per missing replica', () => {
    const cluster = new Cluster({ seed: 'copies' }).startAll().run(30);
    const keys = Array.from({ length: 50 }, (_, i) => `key ${i}`);
    for (const key of keys) cluster.operate(2, 'create', key, key);
    cluster.run(5);
    const before = new Map(keys.map((key) => [key, [...cluster.stored(key).keys()]]));
    cluster.simulation.crash(3);
    cluster.simulation.crash(7);
    cluster.run(50);
    let missing = 0;
    for (const key of keys) {
      missing += before.get(key)!.filter((node) => node === 3 || node === 7).length;
      expect(cluster.stored(key).size).toBe(3);
    }
    const copied = cluster.events.filter(({ event }) => event.kind === 'copied');
    const copyMessages = nodeMessages.numberOf('copy');
    const { sent } = cluster.simulation.net.sentOf(copyMessages);
    expect(copied).toHaveLength(missing);
    expect(sent).toBe(missing);
  });

  test('stays available with two of three replicas, but not with one', () => {
    const cluster = new Cluster({ seed: 'quorum' }).startAll().run(30);
    cluster.operate(1, 'create', 'key', 'a');
    cluster.run(5);
    const [a, b, c] = [...cluster.stored('key').keys()] as [number, number, number];
    const coordinator = TEN.find((node) => ![a, b, c].includes(node))!;
    cluster.simulation.crash(a);
    const two = cluster.operate(coordinator, 'update', 'key', 'b');
    cluster.run(2);
    expect(cluster.outcome(two)).toMatchObject({ outcome: 'ok' });
    cluster.simulation.crash(b);
    const one = cluster.operate(coordinator, 'update', 'key', 'c');
    const read = cluster.operate(coordinator, 'read', 'key');
    cluster.run(20);
    expect(cluster.outcome(one)).toMatchObject({ outcome: 'unknown' });
    expect(cluster.outcome(read)).toMatchObject({ outcome: 'unknown' });
    cluster.run(40);
    const again = cluster.operate(coordinator, 'read', 'key');
    cluster.run(2);
    expect(cluster.outcome(again)).toMatchObject({ outcome: 'ok', value: 'c' });
  });

  test('replies only after slow disks have acknowledged the write', () => {
    const cluster = new Cluster({ seed: 'slow', diskLatency: 3 }).startAll().run(30);
    const create = cluster.operate(1, 'create', 'key', 'a');
    cluster.run(4);
    expect(cluster.outcome(create)).toBeUndefined();
    cluster.run(1);
    expect(cluster.outcome(create)).toMatchObject({ outcome: 'ok' });
  });

  test('rejects writes if the disks are full', () => {
    const cluster = new Cluster({ seed: 'full', maxRecords: 0 }).startAll().run(30);
    const create = cluster.operate(1, 'create', 'key', 'a');
    cluster.run(2);
    expect(cluster.outcome(create)).toMatchObject({ outcome: 'fail' });
  });

  test('stores a write on all three replicas even if the coordinator has not yet removed a dead node', () => {
    let tried = 0;
    for (let seed = 1; seed <= 20; seed++) {
      const cluster = new Cluster({ seed: `late ${seed}` }).startAll().run(30);
      cluster.simulation.crash(4);
      const counts = (node: number) => cluster.view(node).includes(4);
      const up = cluster.simulation.upNodes();
      while (up.every(counts)) cluster.run(1);
      // Find a node that has not removed the dead node yet, and a key whose replicas all have.
      const late = up.find(counts);
      if (late === undefined) continue;
      const key = Array.from({ length: 500 }, (_, i) => `key ${i}`).find((name) => {
        const owners = cluster.owners(name, late);
        return owners.includes(4) && owners.every((node) => node === 4 || !counts(node));
      });
      if (key === undefined) continue;
      tried++;
      const request = cluster.operate(late, 'create', key, 'v');
      cluster.run(100);
      expect(cluster.outcome(request)).toMatchObject({ outcome: 'ok' });
      expect([...cluster.stored(key).keys()]).toEqual(cluster.owners(key, late).sort(rising));
    }
    expect(tried).toBeGreaterThan(0);
  });
});

describe('a cluster with 10% message loss', () => {
  const seeds = [1, 2, 3, 4, 5].map((i) => `lossy ${i}`);

  test.seeds(seeds)(
    'agrees on its members after crashes, restarts and a wiped disk',
    ({ seed }) => {
      const cluster = new Cluster({ seed, loss: LOSS }).startAll().run(60);
      expect(cluster.disagreeing()).toEqual([]);
      cluster.simulation.crash(4);
      cluster.simulation.crash(5);
      cluster.run(10).simulation.start(5);
      cluster.run(50);
      expect(cluster.disagreeing()).toEqual([]);
      cluster.simulation.wipe(4);
      cluster.simulation.start(4);
      cluster.run(60);
      expect(cluster.disagreeing()).toEqual([]);
    },
  );

  test.seeds(seeds)('never loses or corrupts an acknowledged write', ({ seed }) => {
    const cluster = new Cluster({ seed, loss: LOSS }).startAll().run(60);
    const keys = Array.from({ length: 40 }, (_, i) => `key ${i}`);
    const requests = keys.map((key, i) => cluster.operate(1 + (i % 10), 'create', key, key));
    cluster.run(25).simulation.crash(6);
    cluster.run(60);
    const created = keys.filter((_, i) => cluster.outcome(requests[i]!)?.outcome === 'ok');
    expect(created.length).toBeGreaterThan(25);
    const reads = created.map((key) => ({ key, request: cluster.operate(1, 'read', key) }));
    cluster.run(25);
    for (const { key, request } of reads) {
      const read = cluster.outcome(request)!;
      if (read.outcome === 'ok') expect(read.value).toBe(key);
    }
    const read = reads.filter(({ request }) => cluster.outcome(request)?.outcome === 'ok');
    expect(read.length).toBeGreaterThan(0.8 * created.length);
    for (const node of cluster.simulation.upNodes()) {
      expect(cluster.inspect(node).store?.operations).toEqual([]);
    }
  });
});
