import '../../src/jest';
import { COURSE_RING } from '../../src/node/ring/ring-settings';
import fc from 'fast-check';

import { clockMessages } from '../../src/node/cluster/clock-messages';
import { phiMessages } from '../../src/node/membership/phi/phi-messages';
import { swimMessages } from '../../src/node/membership/swim/swim-messages';
import type { Message } from '../../src/node/message';
import { Node, nodeEvents, nodeMessages } from '../../src/node/node';
import { Cluster } from '../support/protocol-cluster';
import { Fuzz } from '../support/protocol-fuzz';
import { ringMessages } from '../../src/node/ring/ring-messages';
import { heartbeatMessage, storeMessage } from '../support/protocol-arbitraries';
import { FakeHost } from '../support/protocol-host';
import { tries } from '../support/trials';
import { courseRing } from '../support/course-plan';

const RING = { settings: COURSE_RING, initial: courseRing([]) };

const rising = (a: number, b: number) => a - b;
/** `lossy 1`, `lossy 2`, ... */
const numbered = (name: string, count: number) =>
  Array.from({ length: count }, (_, i) => `${name} ${i + 1}`);
const TEN = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const LOSS = { probability: 0.1, firstTick: 20, lastTick: 1_000_000 };
const MEMBERSHIP = {
  protocol: 'heartbeat',
  fanOut: 'auto',
  incarnations: 'kept',
  introducers: [1],
  periodTicks: 1,
  failTicks: 5,
  removeTicks: 20,
  joinRetryTicks: 5,
};

describe('what nodes say', () => {
  test('reads back as it was written, whichever layer said it', () => {
    const any = fc.oneof(...Object.values({ ...heartbeatMessage, ...storeMessage }));
    fc.assert(
      fc.property(any, (message: Message) => {
        const bytes = nodeMessages.encode(message);
        expect(bytes.length).toBe(nodeMessages.size(message));
        expect(nodeMessages.decode(bytes)).toEqual(message);
      }),
      { seed: 1, numRuns: 300 },
    );
  });

  test('is all that the round trips cover', () => {
    const kinds = nodeMessages.kinds().map(({ name }) => name);
    // Those of the other protocols, and the ring's, are covered beside them.
    const others = [clockMessages, swimMessages, phiMessages, ringMessages];
    const elsewhere = others.flatMap((catalogue) => catalogue.kinds()).map(({ name }) => name);
    const here = Object.keys({ ...heartbeatMessage, ...storeMessage });
    expect(kinds.sort()).toEqual([...here, ...elsewhere].sort());
  });

  test('and what they record has numbers of its own, from 32 on', () => {
    const numbers = nodeEvents.kinds().map(({ number }) => number);
    expect(new Set(numbers).size).toBe(numbers.length);
    expect(Math.min(...numbers)).toBeGreaterThanOrEqual(32);
  });
});

describe('a node', () => {
  test('does not know messages of kinds that nobody declared', () => {
    const node = new Node(new FakeHost(1), {
      membership: MEMBERSHIP,
      store: undefined,
      ring: RING,
    });
    node.start();
    expect(node.onMessage(2, { kind: 'nonsense' })).toBe(false);
  });

  test('without a store does not know the store’s messages, nor clients', () => {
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
  test('agrees on its members and its ring, and says nothing too large', () => {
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

  test.each(['arrival', 'falling'] as const)('runs the same again with order %s', (nodeOrder) => {
    const fingerprint = (seed: string) => {
      const cluster = new Cluster({ seed, nodeOrder, loss: LOSS }).startAll().run(30);
      for (let i = 0; i < 20; i++) cluster.operate(1 + (i % 10), 'create', `key ${i}`, 'v');
      cluster.run(20).simulation.crash(4);
      return cluster.run(60).fingerprint;
    };
    expect(fingerprint('a')).toBe(fingerprint('a'));
    expect(fingerprint('a')).not.toBe(fingerprint('b'));
  });

  test('restores three replicas after failures, with a copy for each that was missing', () => {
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

  test('goes on with two of three while one replica is down, not with one', () => {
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

  test('with slow disks replies when they have acknowledged', () => {
    const cluster = new Cluster({ seed: 'slow', diskLatency: 3 }).startAll().run(30);
    const create = cluster.operate(1, 'create', 'key', 'a');
    cluster.run(4);
    expect(cluster.outcome(create)).toBeUndefined();
    cluster.run(1);
    expect(cluster.outcome(create)).toMatchObject({ outcome: 'ok' });
  });

  test('with full disks refuses', () => {
    const cluster = new Cluster({ seed: 'full', maxRecords: 0 }).startAll().run(30);
    const create = cluster.operate(1, 'create', 'key', 'a');
    cluster.run(2);
    expect(cluster.outcome(create)).toMatchObject({ outcome: 'fail' });
  });

  test('has a write in all three places though its coordinator still counts on a dead node', () => {
    let tried = 0;
    for (let seed = 1; seed <= 20; seed++) {
      const cluster = new Cluster({ seed: `late ${seed}` }).startAll().run(30);
      cluster.simulation.crash(4);
      const counts = (node: number) => cluster.view(node).includes(4);
      const up = cluster.simulation.upNodes();
      while (up.every(counts)) cluster.run(1);
      // Some have removed the dead node; is there one that has not, and a key that shows it?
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

describe('a cluster that loses every tenth message', () => {
  const seeds = numbered('lossy', 5);

  test.seeds(seeds)('agrees on its members through crash, return and wiped storage', ({ seed }) => {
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
  });

  test.seeds(seeds)('never forgets or falsifies what it acknowledged', ({ seed }) => {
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

describe('after any crashes and returns', () => {
  /** What went wrong is shown with what had been done. */
  function expectNoFlaws(seed: string, options: object): void {
    const fuzz = new Fuzz({ seed, writesDuringFaults: false, ...options });
    const flaws = fuzz.run();
    const { faults } = fuzz;
    expect({ flaws, faults }).toEqual({ flaws: [], faults });
  }

  test.seeds(numbered('one', tries(100)))(
    'with one introducer, all agree and all keys are in their places',
    ({ seed }) => {
      expectNoFlaws(seed, {});
    },
  );

  test.seeds(numbered('two', tries(100)))(
    'with two introducers, while clients write',
    ({ seed }) => {
      expectNoFlaws(seed, { introducers: [1, 2], writesDuringFaults: true });
    },
  );

  test.seeds(numbered('slow', tries(75)))(
    'with slow disks and nodes served as they come, while clients write',
    ({ seed }) => {
      const slow = { introducers: [3, 7], diskLatency: 2, nodeOrder: 'arrival' };
      expectNoFlaws(seed, { ...slow, writesDuringFaults: true });
    },
  );

  test.seeds(numbered('lossy', tries(75)))(
    'views agree though every tenth message is lost',
    ({ seed }) => {
      expectNoFlaws(seed, { introducers: [1, 2], loss: LOSS, store: false });
    },
  );
});
