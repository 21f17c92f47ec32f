import * as fc from 'fast-check';

import { heartbeatMessages } from '../../../src/membership/heartbeat/heartbeat-messages';
import { Phi, type PhiOptions } from '../../../src/membership/phi/phi';
import { phiMessages } from '../../../src/membership/phi/phi-messages';
import { Catalog } from '../../../src/host/base/message';
import type { NetworkOptions } from '../../../src/simulation/network/emulnet';
import { cutBetween } from '../../../src/simulation/network/links';
import { MembershipCluster } from '../support/membership-cluster';

const CASSANDRA: PhiOptions = {
  introducers: [1],
  periodTicks: 1000,
  window: 1000,
  distribution: 'exponential',
  threshold: 8,
  minDeviationTicks: 100,
  pauseTicks: 3000,
  removeTicks: 10_000,
  joinRetryTicks: 1000,
};
const AKKA: PhiOptions = { ...CASSANDRA, distribution: 'normal' };
const messages = Catalog.union(heartbeatMessages, phiMessages);

function nodes(
  count: number,
  options: PhiOptions = AKKA,
  network: Partial<NetworkOptions> = {},
): MembershipCluster {
  return new MembershipCluster({
    messages,
    nodes: count,
    network: {
      delay: { distribution: 'uniform', minTicks: 1, maxTicks: 5 },
      maxMessageBytes: 1400,
      ...network,
    },
    create: (host, listener) => new Phi(host, options, listener),
  });
}

/** A cluster whose nodes have all exchanged thirty heartbeats. */
function settled(count: number, options?: PhiOptions, network?: Partial<NetworkOptions>) {
  return nodes(count, options, network).startInTurn(count, 100).run(30_000);
}

test('all nodes join and none is suspected', () => {
  const cluster = settled(10).run(100_000);
  expect(cluster.disagreeing()).toEqual([]);
  expect(cluster.recorded('suspected')).toEqual([]);
  expect(cluster.recorded('joined')).toHaveLength(100);
});

test.each([
  { pullIntervalTicks: 0, pulls: 1 },
  { pullIntervalTicks: 2_000, pulls: 5 },
])(
  'each node sends a heartbeat to all others every period, and $pulls requests for a view in 10 s',
  ({ pullIntervalTicks, pulls }) => {
    const cluster = settled(10, { ...AKKA, pullIntervalTicks });
    const before = cluster.simulation.net.counts.sent;
    cluster.run(10_000);
    // Each request gets one reply.
    expect(cluster.simulation.net.counts.sent - before).toBe(10 * 10 * 9 + 10 * 2 * pulls);
  },
);

test.each([
  ['Cassandra’s', CASSANDRA, 18_420],
  ['Akka’s', AKKA, 4523],
])(
  'a crashed node is suspected after %s timeout, counted from its last heartbeat',
  (_, options, limit) => {
    // A constant delay makes all intervals equal.
    const network = { delay: { distribution: 'constant', ticks: 1 } } as const;
    const cluster = settled(5, { ...options, window: 20 }, network);
    cluster.simulation.crash(3);
    const crashed = cluster.simulation.now;
    cluster.run(40_000);
    const suspected = cluster.recorded('suspected', { since: crashed });
    expect(suspected.map(({ node }) => node).sort()).toEqual([1, 2, 4, 5]);
    for (const { time, member } of suspected) {
      expect(member).toBe(3);
      // Its last heartbeat was sent in the second before it crashed.
      expect(time - crashed).toBeGreaterThan(limit - 1001);
      expect(time - crashed).toBeLessThanOrEqual(limit + 2);
    }
    for (const { time } of cluster.recorded('removed', { since: crashed })) {
      expect(time - suspected[0]!.time).toBe(options.removeTicks);
    }
    expect(cluster.disagreeing()).toEqual([]);
  },
);

/** The suspicion timeout for n3 on each other node. */
function limits(cluster: MembershipCluster): readonly number[] {
  return [1, 2, 4, 5].map((observer) => {
    const members = cluster.simulation.inspect(observer) as readonly Watched[];
    return members.find(({ member }) => member === 3)!.limit;
  });
}

interface Watched {
  readonly member: number;
  readonly limit: number;
}

test.each([
  ['Cassandra', 15_000, CASSANDRA],
  ['Akka', 9000, AKKA],
])('the %s timeout does not grow after an outage of %d ms', (_, silence, options) => {
  const cluster = settled(5, options);
  const before = limits(cluster);
  cluster.simulation.net.addRule('silence', { from: [3], to: 'all', cut: true });
  cluster.run(silence);
  cluster.simulation.net.removeRule('silence');
  cluster.run(5000);
  for (const [i, limit] of limits(cluster).entries()) {
    expect(limit).toBeLessThanOrEqual(before[i]!);
  }
});

test('the timeout for a recently joined node is based on the few samples available', () => {
  const network = { delay: { distribution: 'constant', ticks: 1 } } as const;
  const cluster = nodes(5, CASSANDRA, network).startInTurn(5).run(10_500);
  cluster.simulation.crash(3);
  // One sample of 2 s, and ten of 1 s.
  const limit = (12 / 11) * 18_421;
  for (const each of limits(cluster)) expect(Math.abs(each - limit)).toBeLessThan(10);
  cluster.run(40_000);
  const suspected = cluster.recorded('suspected');
  expect(suspected).toHaveLength(4);
  for (const { time } of suspected) expect(Math.abs(time - 10_000 - limit)).toBeLessThan(10);
});

test('a new node does not add a crashed node that is still in other views', () => {
  const cluster = nodes(5, CASSANDRA).startInTurn(4, 100).run(30_000);
  cluster.simulation.crash(3);
  cluster.run(1000);
  cluster.simulation.start(5);
  cluster.run(60_000);
  const joined = cluster.recorded('joined').filter(({ node }) => node === 5);
  expect(joined.map(({ member }) => member).sort()).toEqual([1, 2, 4, 5]);
  expect(cluster.disagreeing()).toEqual([]);
});

test('a node that leaves is immediately removed from every view and never suspected', () => {
  const cluster = settled(5);
  cluster.simulation.leave(4);
  cluster.run(10);
  expect(cluster.disagreeing()).toEqual([]);
  cluster.run(60_000);
  expect(cluster.recorded('left')).toHaveLength(4);
  expect(cluster.recorded('suspected')).toEqual([]);
});

test.each([
  ['before it is suspected', 1000, 'returned'],
  ['while it is suspected', 8000, 'returned'],
  ['after it is removed', 60_000, 'joined'],
])('a node that restarts %s rejoins with a newer incarnation', (_, down, kind) => {
  const cluster = settled(5);
  cluster.simulation.crash(4);
  cluster.run(down);
  const restarted = cluster.simulation.now;
  cluster.simulation.start(4);
  cluster.run(30_000);
  expect(cluster.disagreeing()).toEqual([]);
  const back = cluster.recorded(kind, { since: restarted }).filter(({ member }) => member === 4);
  expect(back.filter(({ node }) => node !== 4)).toHaveLength(4);
});

test('a paused node is suspected, and marked alive when it resumes', () => {
  const cluster = settled(5);
  cluster.simulation.pause(4);
  cluster.run(9000);
  cluster.simulation.resume(4);
  cluster.run(30_000);
  expect(cluster.recorded('aliveAgain').filter(({ member }) => member === 4)).toHaveLength(4);
  expect(cluster.recorded('removed')).toEqual([]);
  expect(cluster.disagreeing()).toEqual([]);
});

test('a falsely removed node rejoins automatically', () => {
  const cluster = settled(5);
  cluster.simulation.pause(4);
  cluster.run(60_000);
  expect(cluster.recorded('removed')).toHaveLength(4);
  cluster.simulation.resume(4);
  cluster.run(60_000);
  expect(cluster.disagreeing()).toEqual([]);
});

test.each([9000, 90_000])('the cluster merges again after a partition of %d ms', (apart) => {
  const cluster = settled(6);
  const { net } = cluster.simulation;
  const cuts = cutBetween(
    [
      [1, 2],
      [3, 4, 5, 6],
    ],
    false,
  );
  for (const [i, rule] of cuts.entries()) net.addRule(`cut ${i}`, rule);
  cluster.run(apart);
  for (const i of cuts.keys()) net.removeRule(`cut ${i}`);
  cluster.run(90_000);
  expect(cluster.disagreeing()).toEqual([]);
});

test('groups started by two introducers merge', () => {
  const cluster = nodes(6, { ...AKKA, introducers: [1, 2] })
    .startInTurn(6, 100)
    .run(60_000);
  expect(cluster.recorded('groupStarted')).toHaveLength(2);
  expect(cluster.disagreeing()).toEqual([]);
});

test('views converge after duplication, reordering and 30% loss', () => {
  const loss = { probability: 0.3, firstTick: 0, lastTick: 200_000 };
  const cluster = nodes(6, AKKA, { loss, duplicate: 0.3, reorder: 0.3 }).startInTurn(6, 100);
  cluster.run(200_000);
  cluster.run(100_000);
  expect(cluster.disagreeing()).toEqual([]);
});

test('duplicate heartbeats are ignored', () => {
  const cluster = settled(3, AKKA, { duplicate: 1 });
  const { limit } = (cluster.simulation.inspect(1) as readonly { limit: number }[])[0]!;
  // Counting the duplicates would halve the mean interval and inflate the deviation.
  expect(limit).toBeGreaterThan(4500);
  expect(limit).toBeLessThan(5000);
});

test('a heartbeat round-trips, and size() equals the encoded length', async () => {
  const int31 = fc.integer({ min: 0, max: 0x7fffffff });
  const beat = fc.record({
    kind: fc.constant('beat' as const),
    incarnation: int31,
    sequence: int31,
  });
  await fc.assert(
    fc.property(beat, (sent) => {
      const bytes = phiMessages.encode(sent);
      expect(bytes).toHaveLength(phiMessages.size(sent));
      expect(phiMessages.decode(bytes)).toEqual(sent);
    }),
  );
  expect(phiMessages.kinds().map(({ name }) => name)).toEqual(['beat']);
});
