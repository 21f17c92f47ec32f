/** Compares `settle` and the nodes' own answers with the event log and with what happens next. */

import quorumStore from '../../../examples/quorum-store';
import gossip from '../../../examples/gossip-membership';
import { cluster, membershipProtocol, simulation, type Simulation } from '../../../src/index';
import { sweep } from '../../support/trials';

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

test('with plug-ins, a test sees views and rings, and is told how to see records', () => {
  const plugins = { protocol: gossip, store: quorumStore };
  const sim = simulation(
    cluster({ duration: '5min', nodes: 4, replication: {} }, plugins),
  ).settle();
  const n1 = sim.node('n1');
  expect(sim.result(n1.create('k', 'v')).outcome).toBe('ok');
  sim.crash('n4');
  expect(sim.settle().node('n1').view()['n4']!.state).toBe('removed');
  expect(n1.replicasOf('k').sort()).toEqual(['n1', 'n2', 'n3']);
  expect(() => n1.stored('k')).toThrow("return the records from the store's inspect()");
  expect(() => sim.inject({ plant: { nodes: 'n1', key: 'k', value: 'v' } })).toThrow(
    'applies only to the built-in store; with a plug-in, cut the links',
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
