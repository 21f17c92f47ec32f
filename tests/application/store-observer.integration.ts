/** What the simulator sees of a transparent store: every change in a small one, and samples of a large one. */

import 'ringsim/jest';
import { createApplication } from '../../src/application/create-application';
import type { EventView } from '../../src/host/base/events';
import {
  cluster,
  keyValueStore,
  loadScenario,
  type PluginOptions,
  simulation,
  type StoreOperation,
} from 'ringsim';
import asyncStore from '../support/async-ring-store';
import { tempDirectoryPerTest } from '../support/cli-program';
import { type Bug, ringStore } from '../support/ring-store';

interface Write {
  readonly operation: StoreOperation;
  readonly time: number;
}
type Store = NonNullable<PluginOptions['store']>;

const a = tempDirectoryPerTest();
const OPTIONS = {
  nodes: 4,
  duration: '40s',
  tick: '10ms',
  membership: 'swim',
  network: { latency: '10ms' },
  replication: { offerRetry: '500ms' },
} as const;

test.each<[string, Store]>([
  ['a synchronous', ringStore()],
  ['an async', asyncStore],
])('a look follows each handler that changes %s store', (_, store) => {
  const workload = {
    clients: 3,
    ratePerClient: '5/s',
    keys: 4,
    mix: { put: '80%', delete: '20%' },
    to: '10s',
  } as const;
  const scenario = cluster({ ...OPTIONS, duration: '20s', workload }, { store })
    .at('2s')
    .crash({ nodes: 'n3', restartAfter: '12s' });
  const recorded = new Set<string>();
  const seen = new Set<string>();
  const on = (event: EventView) => {
    const { kind, node, cause, data } = event;
    if (kind === 'looked')
      for (const each of data.changes) seen.add(`${cause} ${each.node} ${each.key}`);
    if (kind !== 'storeEvent') return;
    const { key, value } = data.fields as Record<'key' | 'value', string>;
    // One tombstone looks like another.
    const isNew = data.name === 'dropped' || value !== '';
    if (isNew) recorded.add(`${cause} ${node} ${key}`);
  };
  createApplication(scenario, '1', [{ kinds: ['looked', 'storeEvent'], on }]).advance();
  expect(recorded.size).toBeGreaterThan(50);
  expect([...recorded.difference(seen)]).toEqual([]);
});

test('a crash within a handler shows what that has stored, but not what it has dropped', () => {
  const { here } = a;
  here.write(
    'store.js',
    `const { writeFileSync } = require('node:fs');
    module.exports = require('ringsim').keyValueStore({
      name: 'interrupted', async: true, transparent: true, messages: {},
      create() {
        let records = new Map([['old', undefined]]);
        return {
          stored: () => records,
          onOperation({ key, value }) {
            records = new Map([[key, value]]);
            writeFileSync('data', value);
          },
        };
      },
    });`,
  );
  here.write(
    's.yaml',
    `store: ./store.js
duration: 3s
cluster: { nodes: 1, replication: { n: 1, r: 1, w: 1 } }
workload: { operations: [{ at: 2s, operation: put, key: new, value: v }] }
faults: [{ at: 1s, interrupt: { with: crash, call: write, nodes: [n1] } }]`,
  );
  const seen: string[] = [];
  const on = (event: EventView) => {
    if (event.kind !== 'looked') seen.push(event.kind);
    else for (const { key, isStored } of event.data.changes) seen.push(`${key} ${isStored}`);
  };
  const sink = { kinds: ['looked', 'crashed'] as const, on };
  createApplication(loadScenario(here.at('s.yaml')), '1', [sink]).advance();
  expect(seen).toEqual(['old true', 'new true', 'crashed']);
});

test('a look notices a pair that `stored` has changed in place', () => {
  const store = keyValueStore({
    name: 'in-place',
    transparent: true,
    messages: {},
    create() {
      const pairs: [string, string | undefined][] = [['k', undefined]];
      return {
        stored: () => pairs,
        onMessage: jest.fn(),
        onOperation({ value }, respond) {
          pairs[0]![1] = value;
          respond('ok');
        },
      };
    },
  });
  const replication = { n: 1, r: 1, w: 1 };
  const sim = simulation(cluster({ nodes: 1, duration: '9s', replication }, { store }));
  sim.result(sim.settle().node('n1').put('k', 'v'));
  expect(sim).toReplicate('k');
});

describe('a store with too many keys for exact looks', () => {
  function loaded(keys: number, bug?: Bug) {
    const store = ringStore({ bug });
    const sim = simulation(cluster(OPTIONS, { store }), { seed: 1 }).settle();
    for (let i = 0; i < keys; i++) sim.node('n1').put(`k${i}`, 'v');
    return sim.settle().runFor('5s');
  }

  test('is not blamed for the copies that it makes between samples', () => {
    const sim = loaded(400);
    for (let i = 0; i < 50; i++) sim.runFor(7).node('n2').put('hot', `v${i}`);
    sim.runFor('5s');
    expect(sim).replicated({ within: 3 });
    expect(sim).replicasAgree({ within: 3 });
    expect(sim).toReplicate('hot', { within: 3 });
  });

  test('shows a matcher its current records', () => {
    const sim = loaded(400);
    sim.result(sim.node('n1').put('new', 'v', { quorum: 3 }));
    expect(sim).toReplicate('new');
    sim.inject({
      link: { to: sim.replicasOf('k1').findLast((node) => node !== 'n1')!, cut: true },
    });
    sim.result(sim.node('n1').put('k1', 'missed'));
    expect(sim).not.toReplicate('k1');
    expect(sim).toReplicate('k1', { copies: 2 });
  });

  test('is blamed for a copy that the samples keep missing', () => {
    const sim = loaded(400, 'ignores removals');
    sim.crash(sim.replicasOf('k1')[0]!);
    sim.runFor('20s');
    expect(sim).not.replicated({ within: '10s' });
    expect(sim).not.toReplicate('k1');
  });

  test('has no measure of under-replication', () => {
    const [small, large] = [100, 400].map((keys) => loaded(keys).finish().measures.keyValue!);
    expect(small!.replication).toMatchObject({ peakKeys: 0 });
    expect(large!.replication).toBeUndefined();
    expect(large!.balance!.keys).toBe(400);
  });
});

test.each([
  ['drops', 'fail'],
  ['keeps', 'pass'],
])('if a delete between two puts %s its tombstone, `stabilizes` is a %s', (what, verdict) => {
  const store = keyValueStore({
    name: 'late',
    transparent: true,
    messages: { write: {} },
    create(host) {
      const records = new Map<string, { value: string | undefined; time: number }>();
      return {
        stored: () => Array.from(records, ([key, { value }]) => [key, value] as const),
        onOperation(operation, respond) {
          const message = { kind: 'write', operation, time: host.wallNow() } as const;
          for (const node of host.replicasOf(operation.key)) host.send(node, message);
          respond('unknown');
        },
        onMessage(_, message) {
          const { operation, time } = message as never as Write;
          const value = operation.type === 'delete' ? undefined : operation.value;
          if (value === undefined && what === 'drops') records.delete('k');
          else if (time > (records.get('k')?.time ?? 0)) records.set('k', { value, time });
          host.recordServed(operation, 'ok', undefined);
        },
      };
    },
  });
  const operations = [
    { at: '5s', operation: 'delete', key: 'k', coordinator: 'n1' },
    { at: '5.1s', operation: 'put', key: 'k', value: 'old', coordinator: 'n2' },
    { at: '5.2s', operation: 'put', key: 'k', value: 'new', coordinator: 'n3' },
  ] as const;
  // n3 executes the newest write first, and the delete before the older put.
  const faults = ['n1', 'n2'].map((from) => ({
    at: '4s',
    link: { from, to: 'n3', messages: ['write'], latency: '400ms', for: '2s' },
  }));
  const options = {
    ...OPTIONS,
    nodes: 3,
    workload: { operations },
    faults,
    expect: ['stabilizes'],
  };
  const sim = simulation(cluster(options as never, { store }), { strict: false });
  expect(sim.finish().expected[0]!.verdict.verdict).toBe(verdict);
});
