/** The first part of the argument for progress, in docs/internals/consensus.md. */

import seedrandom from 'seedrandom';
import { cluster, runScenario, type ScenarioSpec, simulation } from '../../../src';
import type { AtomicContext } from '../../../src/hash-table/requests/linearizable/context';
import type { AcceptorReply } from '../../../src/hash-table/requests/linearizable/messages';
import { Round } from '../../../src/hash-table/requests/linearizable/round';
import { patchMethod } from '../../support/patch-method';
import { sweep, trialSeeds } from '../../support/trials';

type Step = Parameters<ReturnType<typeof simulation>['inject']>[0];

const SLOW_TICKS = 100;

afterEach(() => jest.restoreAllMocks());

const namesOf = (count: number) => Array.from({ length: count }, (_, i) => `n${i + 1}`);

function start(options: ScenarioSpec, seed = '1') {
  const defaults = {
    duration: '60min',
    preset: 'production',
    network: { latency: '1ms' },
  } as const;
  return simulation(cluster({ ...defaults, ...options }, { seed })).settle();
}

/** Increments a key through a node, and returns how long that took. */
function increment(sim: ReturnType<typeof start>, node: string, key: string): number {
  const { outcome, invokedAt, completedAt } = sim.result(sim.node(node).increment(key));
  expect(outcome).toBe('ok');
  return completedAt! - invokedAt;
}

const SICKNESSES: readonly ((node: string, peers: string[]) => Step)[] = [
  (from, to) => ({ link: { from, to, latency: '400ms' } }),
  (to, from) => ({ link: { from, to, latency: '150ms' } }),
  (from, to) => ({ link: { from, to, loss: '50%' } }),
  (node, peers) => ({ partition: { groups: [[node], peers.slice(1)] } }),
  (node, peers) => ({ partition: { groups: [[node], peers.slice(0, peers.length >> 1)] } }),
  (nodes) => ({ disk: { nodes, slowSync: '300ms' } }),
];

test.each(trialSeeds(96))('a sick node costs each other node one slow request: seed %s', (seed) => {
  const random = seedrandom(seed);
  const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)]!;
  const { nodes, n } = pick([
    { nodes: 3, n: 3 },
    { nodes: 5, n: 3 },
    { nodes: 5, n: 5 },
    { nodes: 7, n: 5 },
  ]);
  const quorum = (n + 1) / 2;
  const sim = start({ nodes, replication: { n, r: quorum, w: quorum } }, seed);
  const sick = namesOf(nodes).slice(0, n - quorum);
  const healthy = namesOf(nodes).slice(n - quorum);
  for (const node of sick)
    for (const sickness of new Set([pick(SICKNESSES), pick(SICKNESSES)]))
      sim.inject(sickness(node, healthy));
  sim.runFor('10s');
  const keys = pick([3, 100]);
  const slow = new Map(healthy.map((node) => [node, 0]));
  for (let i = 0; i < 200; i++) {
    const node = pick(healthy);
    const ticks = increment(sim, node, `k${Math.floor(random() * keys)}`);
    if (ticks > SLOW_TICKS) slow.set(node, slow.get(node)! + 1);
    sim.runFor(pick(['1ms', '20ms', '300ms']));
  }
  expect([...slow].filter(([, count]) => count > sick.length)).toEqual([]);
});

test('keys without a quorum do not make a node return to a sick coordinator', () => {
  const sim = start({ nodes: 5 });
  sim.inject({ link: { from: ['n1', 'n2'], latency: '400ms' } });
  sim.runFor('10s');
  const hasQuorum = (key: string) =>
    !['n1', 'n2'].every((node) => sim.replicasOf(key).map(String).includes(node));
  const slow = namesOf(80).filter(
    (key) => increment(sim, 'n5', key) > SLOW_TICKS && hasQuorum(key),
  );
  expect(slow.length).toBeLessThanOrEqual(2);
});

test.each(sweep(['17'], trialSeeds(16)))(
  'a sick coordinator stays last if most keys lack a quorum: seed %s',
  (seed) => {
    const sim = start({ nodes: 7, replication: { n: 5, r: 4, w: 4 } }, seed);
    const sick = ['n4', 'n7'];
    const healthy = namesOf(7).filter((node) => !sick.includes(node));
    sim.inject({ link: { from: healthy, to: sick, latency: '280ms' } });
    const random = seedrandom(seed);
    const calls = Array.from({ length: 150 }, (_, i) => {
      const key = `k${i}-${Math.floor(random() * 1000)}`;
      return { key, call: sim.runFor('125ms').node('n2').increment(key) };
    });
    const slow = calls.slice(40).filter(({ key, call }) => {
      const { invokedAt, completedAt } = sim.result(call);
      const hasQuorum = !sick.every((node) => sim.replicasOf(key).map(String).includes(node));
      return hasQuorum && completedAt! - invokedAt > SLOW_TICKS;
    });
    expect(slow.length).toBeLessThanOrEqual(sick.length);
  },
);

describe('with one key', () => {
  const others = (node: string) => namesOf(5).filter((each) => each !== node);
  /** Returns the nodes that ran rounds while all nodes incremented the key for a second. */
  function coordinatorsDuringLoad(sim: ReturnType<typeof start>, nodes: string[]): string[] {
    const from = sim.now;
    while (sim.now < from + 1000) for (const node of nodes) increment(sim, node, 'k');
    const rounds = sim.events.filter(({ kind, time }) => kind === 'proposed' && time >= from);
    return [...new Set(rounds.map(({ node }) => node!))];
  }

  test('a coordinator gets its place back once it has recovered', () => {
    const sim = start({ nodes: 5 });
    const [primary] = coordinatorsDuringLoad(sim, namesOf(5)) as [string];
    const rest = others(primary);
    sim.inject({ link: { from: primary, to: rest, latency: '200ms', for: '8s' } });
    sim.runFor('1ms');
    for (const node of rest) increment(sim, node, 'k');
    expect(coordinatorsDuringLoad(sim, rest)).not.toContain(primary);
    sim.runFor('8s');
    for (let i = 0; i < 2; i++) coordinatorsDuringLoad(sim, rest);
    expect(coordinatorsDuringLoad(sim, namesOf(5))).toEqual([primary]);
  });

  test('it stays last while it is cut off, although its own promise makes its reads end early', () => {
    const sim = start({ nodes: 5 });
    const [primary] = coordinatorsDuringLoad(sim, namesOf(5)) as [string];
    const replicas = sim
      .replicasOf('k')
      .map(String)
      .filter((node) => node !== primary);
    const outsider = others(primary).find((node) => !replicas.includes(node))!;
    sim.inject({ partition: { groups: [[primary], replicas] } });
    sim.runFor('1ms');
    const times = Array.from({ length: 100 }, () => increment(sim, outsider, 'k'));
    expect(times.filter((ticks) => ticks > SLOW_TICKS)).toHaveLength(1);
  });

  test('it is avoided if it stays slow when the others have recovered', () => {
    const sim = start({ nodes: 5 });
    const [primary] = coordinatorsDuringLoad(sim, namesOf(5)) as [string];
    const node = others(primary)[0]!;
    sim.inject({ link: { from: primary, latency: '200ms' } });
    sim.inject({ link: { from: others(primary), latency: '200ms', for: '30s' } });
    for (const until = sim.now + 30_000; sim.now < until;) increment(sim, node, 'k');
    sim.runFor('10s');
    const times = Array.from({ length: 20 }, () => increment(sim, node, 'k'));
    expect(times.filter((ticks) => ticks > SLOW_TICKS).length).toBeLessThanOrEqual(2);
  });

  test('it keeps its place if all disks become slow', () => {
    const sim = start({ nodes: 5 });
    const before = coordinatorsDuringLoad(sim, namesOf(5));
    sim.inject({ disk: { nodes: namesOf(5), slowSync: '200ms' } });
    sim.runFor('1ms');
    for (let i = 0; i < 8; i++) expect(coordinatorsDuringLoad(sim, namesOf(5))).toEqual(before);
  });
});

test('a distant zone keeps coordinating its keys', () => {
  const near = ['n1', 'n2'] as const;
  const faults = [
    { at: '0s', link: { from: 'n3', to: near, latency: '75ms' } },
    { at: '0s', link: { from: near, to: 'n3', latency: '75ms' } },
  ] as const;
  const sim = start({ nodes: 3, zones: { a: ['n1'], b: ['n2'], c: ['n3'] }, faults });
  sim.runFor('3s');
  const timesOf = () => namesOf(12).map((key) => increment(sim, 'n1', key) > SLOW_TICKS);
  const first = timesOf();
  expect(first.filter(Boolean).length).toBeGreaterThan(1);
  expect(timesOf()).toEqual(first);
});

test('a command keeps time for a third coordinator if two only report that they are busy', () => {
  const workload = { clients: 7, ratePerClient: '10/s', from: '2s', to: '9s', keys: 2000 } as const;
  const run = runScenario(
    cluster({
      duration: '15s',
      nodes: 7,
      preset: 'production',
      replication: { n: 5, r: 3, w: 3 },
      network: { latency: '1ms' },
      workload: { ...workload, mix: { increment: '100%' }, timeout: '8s', retries: 0 },
      faults: [
        { at: '4s', disk: { nodes: ['n1', 'n2'], slowSync: '300ms' } },
        {
          at: '6s',
          partition: {
            groups: [
              ['n1', 'n2'],
              ['n3', 'n4', 'n5'],
            ],
          },
        },
      ],
      expect: ['healthyQuorumServes'],
    }),
  );
  expect(run.expected).toMatchObject([{ result: 'pass' }]);
});

test('with five replicas, the third coordinator gets the whole reserve', () => {
  const sim = start({ nodes: 6, replication: { n: 5, r: 3, w: 3 } });
  const key = namesOf(400).find((each) => !sim.replicasOf(each).map(String).includes('n6'))!;
  const replicas = sim.replicasOf(key).map(String);
  const sick = replicas.slice(0, 2);
  // Slow rounds on another key make n6 patient with silent coordinators.
  sim.inject({ disk: { nodes: namesOf(6), slowSync: '400ms' } });
  increment(sim.runFor('1ms'), 'n6', 'other');
  sim.inject({ disk: { nodes: namesOf(6), slowSync: '0s' } });
  sim.inject({ link: { from: 'n6', to: sick, loss: '100%', messages: ['keyCommand'] } });
  const ticks = increment(sim.runFor('300ms'), 'n6', key);
  expect(ticks).toBeGreaterThan(3_000);
  expect(ticks).toBeLessThanOrEqual(5_000 - 1_750 + 10);
});

test('the client library avoids a node whose links to its peers are slow', () => {
  const { events } = runScenario(
    cluster({
      duration: '20s',
      nodes: 3,
      preset: 'production',
      network: { latency: '1ms' },
      workload: { clients: 3, libraryClients: 3, from: '5s', to: '19s', thinkTime: '50ms' },
      faults: [{ at: '4s', link: { from: 'n1', to: ['n2', 'n3'], latency: '400ms' } }],
    }),
    { events: 'outcomes' },
  );
  const askedAt = new Map<unknown, number>();
  const times: number[] = [];
  for (const { kind, node, time } of events) {
    if (kind === 'asked') askedAt.set(node, time);
    if (kind === 'answered' && time > 14_000) times.push(time - askedAt.get(node)!);
  }
  expect(times.length).toBeGreaterThan(200);
  // Each client may try the node once more in this time.
  expect(times.filter((ticks) => ticks > SLOW_TICKS).length).toBeLessThanOrEqual(3);
});

test('a coordinator that is busy with other keys does not hide a lost response', () => {
  const sim = start({ nodes: 4 });
  const primaryOf = (key: string) => String(sim.replicasOf(key)[0]);
  const isForeign = (key: string) => !sim.replicasOf(key).map(String).includes('n4');
  const keys = namesOf(400).filter((key) => primaryOf(key) === 'n1' && isForeign(key));
  sim.inject({ disk: { nodes: ['n1', 'n2', 'n3'], slowSync: '260ms' } });
  sim.inject({
    link: { from: 'n1', to: 'n4', loss: '100%', messages: ['keyResponse'], for: '1s' },
  });
  sim.runFor('1ms');
  const from = sim.now;
  const [lost, ...others] = keys as [string, ...string[]];
  sim.node('n4').increment(lost);
  for (const key of others.slice(0, 12)) sim.runFor('300ms').node('n4').increment(key);
  const rounds = sim.events.filter((event) => event.kind === 'proposed' && event.key === lost);
  expect(rounds.map(({ node, time }) => [node === 'n1', time - from < 3400])).toEqual([
    [true, true],
    [false, true],
  ]);
});

test('a second coordinator stops competing once the first has answered', () => {
  const sim = start({ nodes: 4 });
  const key = namesOf(400).find((each) => sim.replicasOf(each).join() === 'n1,n2,n3')!;
  sim.inject({ link: { from: 'n1', to: 'n4', latency: '1600ms', messages: ['keyResponse'] } });
  // n2 proposes the command, but keeps losing its rounds.
  patchMethod(Round, 'onReply', (original) => {
    return function (from: number, reply: AcceptorReply) {
      const { host } = Reflect.get(this, 'context') as AtomicContext;
      const refusal = { kind: 'keyRefusal', refused: 'keyAccept', reason: 'stale' } as const;
      const conflict = { ...reply.ballot, timestamp: reply.ballot.timestamp + 1 };
      const isLost = host.self === 2 && reply.kind === 'keyAccepted';
      original.call(this, from, isLost ? { ...reply, ...refusal, conflict } : reply);
    };
  });
  const { completedAt } = sim.result(sim.runFor('1ms').node('n4').increment(key));
  const proposals = sim
    .runFor('3s')
    .events.filter((event) => event.kind === 'proposed' && event.node === 'n2');
  const later = proposals.filter(({ time }) => time > completedAt!);
  expect(proposals.length - later.length).toBeGreaterThan(1);
  // One more round closes its promises.
  expect(later.length).toBeLessThanOrEqual(1);
});

test('a put takes a round while one of five replicas is down, so that a retry needs no witnesses', () => {
  const sim = start({ nodes: 5, replication: { n: 5, r: 3, w: 3 } });
  const roundsOfPut = (key: string) => {
    expect(sim.result(sim.node('n1').put(key, 'v')).outcome).toBe('ok');
    return sim.events.filter((event) => event.kind === 'proposed' && event.key === key).length;
  };
  expect(roundsOfPut('before')).toBe(0);
  sim.inject({ crash: 'n5' });
  sim.runFor('30s');
  expect(roundsOfPut('after')).toBe(1);
});
