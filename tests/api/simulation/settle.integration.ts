/** Compares `settle` and the nodes' own answers with the event log and with what happens next. */

import quorumStore from '../../../examples/quorum-store';
import gossip from '../../../examples/gossip-membership';
import {
  cluster,
  type InjectedStep,
  membershipProtocol,
  simulation,
  type Simulation,
} from '../../../src/index';
import { scaledTrials, sweep } from '../../support/trials';
import { CLUSTERS as KINDS, settleAfterRandomCalls } from './settled-future';

const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const KEYS = Array.from({ length: 12 }, (_, i) => `k${i}`);
const network = { latency: { distribution: 'uniform', min: '1ms', max: '8ms' } } as const;
const five = { duration: '10min', nodes: 5, later: ['n5'], network } as const;

const CLUSTERS = {
  heartbeat: cluster({ ...five, replication: { hints: {} }, ring: 'auto' }),
  phi: cluster({ ...five, membership: 'phi', replication: {}, ring: 'auto' }),
  lifeguard: cluster({ ...five, membership: 'lifeguard', replication: { hints: {} } }),
  production: cluster({ ...five, preset: 'production' }),
};

/** What a settled cluster no longer does. */
const WORK = ['copied', 'served', 'ringChanged', 'joined', 'removed', 'hintDelivered'] as const;

function expectAtRest(sim: Simulation): void {
  const from = sim.settle().now;
  const nodes = NAMES.map((name) => sim.node(name)).filter(({ isUp }) => isUp);
  for (const node of nodes) {
    const alive = Object.entries(node.view()).filter(([, { state }]) => state === 'alive');
    expect(alive.map(([name]) => name)).toEqual(nodes.map(({ name }) => name));
    for (const key of KEYS) expect(node.replicasOf(key)).toEqual(sim.replicasOf(key));
  }
  expect(sim.runFor('3s').events.where({ kind: WORK, time: { from } })).toEqual([]);
}

describe.each(Object.entries(CLUSTERS))('%s', (_, scenario) => {
  // With seed 4, a write of the production node is still open when its replica returns.
  test.each(sweep(['4'], ['1', '2', '3', '5', '6', '7', '8']))(
    'nothing happens after settle, with seed %s',
    (seed) => {
      const sim = simulation(scenario, { seed });
      expectAtRest(sim);
      for (const key of KEYS) sim.node('n1').put(key, 'first');
      expectAtRest(sim);
      sim.restart('n5');
      if (scenario.cluster.ring.policy === 'operator' && !scenario.cluster.preset)
        sim.inject({ addOwner: 'n5' });
      expectAtRest(sim);
      const crash = sim.crash('n2');
      expectAtRest(sim);
      for (const key of KEYS) sim.node('n1').put(key, 'second');
      expectAtRest(sim);
      sim.heal(crash);
      expectAtRest(sim);
      for (const key of KEYS)
        for (const name of sim.replicasOf(key))
          expect(sim.node(name).stored(key)?.value).toBe('second');
      const { incarnation } = sim.events
        .where({ kind: ['joined', 'returned'], node: 'n1', member: 'n2' })
        .at(-1)!;
      expect(sim.node('n1').view()['n2']!.incarnation).toBeGreaterThanOrEqual(incarnation);
      expect(incarnation).toBeGreaterThan(0);
    },
  );
});

test.each(Object.keys(KINDS))('after random calls, settle predicts the next minute: %s', (kind) => {
  // The calls include steps that the cluster refuses.
  jest.spyOn(console, 'warn').mockImplementation(() => undefined);
  const seeds = Array.from({ length: scaledTrials(300, 8) }, (_, i) => String(i + 1));
  const trials = seeds.map((seed) => ({ seed, ...settleAfterRandomCalls(kind, seed) }));
  expect(trials.filter(({ result }) => result === 'early' || result === 'stuck')).toEqual([]);
});

test.each<[string, object, object]>([
  ['heartbeats', {}, {}],
  ['lifeguard', { membership: 'lifeguard' }, {}],
  ['a plug-in', {}, { protocol: gossip }],
])('with %s, settle waits for the keys of a node that restarts at once', (_, options, plugins) => {
  const scenario = cluster(
    { duration: '5min', nodes: 3, replication: {}, ring: 'auto', ...options },
    plugins,
  );
  const sim = simulation(scenario).settle();
  sim.result(sim.node('n2').put('k', 'v'));
  sim.settle().restart('n1', { wipe: true });
  expect(sim.settle().node('n1').stored('k')?.value).toBe('v');
});

test.each([
  ['heartbeat', '5250ms'],
  ['phi', '36500ms'],
  ['swim', '900ms'],
] as const)('with %s, no suspicion follows settle after an outage of %s', (membership, outage) => {
  for (const seed of ['1', '2', '3', '4']) {
    const sim = simulation(cluster({ duration: '5min', nodes: 3, membership }), { seed }).settle();
    sim.partition([['n1', 'n2'], ['n3']]);
    sim.runFor(outage).heal();
    const from = sim.settle().now;
    expect(sim.runFor('3s').events.where({ kind: 'suspected', time: { from } })).toEqual([]);
  }
});

describe('under a lasting fault', () => {
  function under(options: object, step: InjectedStep): Simulation {
    const sim = simulation(cluster({ duration: '10min', nodes: 4, ...options })).settle();
    sim.inject(step);
    return sim;
  }
  const doubtsInNextMinute = (sim: Simulation, from = sim.now) =>
    sim.runFor('1min').events.where({ kind: ['suspected', 'removed'], time: { from } });

  test.each<[object, InjectedStep]>([
    [{ preset: 'production' }, { link: { from: 'n3', latency: '30s' } }],
    [{ preset: 'production' }, { link: { from: 'n3', bandwidth: '1B' } }],
    [{ membership: 'swim' }, { link: { to: 'n3', latency: '8s' } }],
    [{ membership: 'swim' }, { link: { from: 'n3', loss: '99%' } }],
    [{ membership: 'swim', cpu: { perMessage: '1ms' } }, { slow: { nodes: 'n3', by: 5000 } }],
    [{}, { clock: { nodes: 'n3', drift: '-900000ppm' } }],
  ])('settle gives up, and names it: %j, %j', (options, step) => {
    expect(() => under(options, step).settle({ within: '1min' })).toThrow(
      /Faults in effect:\n.*n3/,
    );
  });

  test('settle returns once heartbeats get through a slow link again', () => {
    const sim = under({}, { link: { from: 'n3', latency: '30s' } });
    expect(doubtsInNextMinute(sim.settle())).toEqual([]);
  });

  test.each<[InjectedStep, `${number}s`]>([
    [{ link: { from: 'n3', latency: '100ms' } }, '1s'],
    [{ link: { from: 'n3', bandwidth: '1MB' } }, '1s'],
    [{ link: { operations: ['put'], latency: '30s' } }, '1s'],
    [{ clock: { nodes: 'n3', drift: '10000ppm' } }, '1s'],
    [{ link: { from: 'n3', latency: '400ms' } }, '4s'],
  ])('settle soon returns if it is mild: %j', (step, within) => {
    const sim = under({ membership: 'swim', replication: {} }, step);
    expect(doubtsInNextMinute(sim.settle({ within }))).toEqual([]);
  });
});

test('settle waits for a node that is stopping, and not for an operation that a starting node drops', () => {
  const sim = simulation(cluster({ duration: '5min', nodes: 4, preset: 'production' })).settle();
  sim.inject({ stop: 'n2' });
  expect(sim.settle().node('n2').isUp).toBe(false);
  sim.restart('n2');
  const read = sim.node('n2').read('k');
  expect(sim.settle().result(read).outcome).toBe('unknown');
});

test('settle waits for the whole of a burst', () => {
  const workload = { clients: 1, thinkTime: '100ms', from: '0s', to: '1s' } as const;
  const sim = simulation(cluster({ duration: '5min', nodes: 3, preset: 'production', workload }));
  sim.runFor('2s').inject({ burst: { clients: ['c1'], keys: ['k'], count: 3, over: '2s' } });
  expect(sim.settle().node('n1').stored('k')?.value).toBe('3');
});

test('with plug-ins, a test sees views and rings, and is told how to see records', () => {
  const plugins = { protocol: gossip, store: { ...quorumStore, transparent: false } };
  const sim = simulation(
    cluster({ duration: '5min', nodes: 4, replication: {} }, plugins),
  ).settle();
  const n1 = sim.node('n1');
  expect(sim.result(n1.create('k', 'v')).outcome).toBe('ok');
  sim.crash('n4');
  expect(sim.settle().node('n1').view()['n4']!.state).toBe('removed');
  expect(n1.replicasOf('k').sort()).toEqual(['n1', 'n2', 'n3']);
  expect(() => n1.stored('k')).toThrow('give the store `transparent: true`');
  expect(() => sim.inject({ plant: { nodes: 'n1', key: 'k', value: 'v' } })).toThrow(
    'plant: applies only to the built-in store; with a plug-in, give it `transparent: true`',
  );
});

test('a protocol that owns its nodes is waited for with a condition on a copy of its state', () => {
  const counter = membershipProtocol({
    name: 'counter',
    ownsNode: true,
    messages: {},
    create(host) {
      const state = { ticks: [] as number[] };
      const tick = () => {
        state.ticks.push(host.setTimer(100, tick));
      };
      host.setTimer(100, tick);
      return { onMessage: () => undefined, inspect: () => state };
    },
  });
  const sim = simulation(cluster({ duration: '5min', nodes: 1 }, { protocol: counter }));
  const ticks = () => (sim.node('n1').inspect() as { members: { ticks: number[] } }).members.ticks;
  expect(() => sim.settle()).toThrow('use runUntil with a condition');
  sim.runUntil(() => ticks().length === 3);
  ticks().length = 0;
  expect(ticks()).toHaveLength(3);
});
