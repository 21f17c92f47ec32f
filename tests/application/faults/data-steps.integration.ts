/** The steps `plant` and `repair`, and `link.operations`. */

import * as fc from 'fast-check';
import { cluster, runScenario, simulation } from '../../../src/index';
import '../../../src/jest/index';
import { scaledTrials, trialSeeds } from '../../support/trials';
import { problemsIn, unmetOf } from '../../support/yaml-files';
import { pinnedScenarioOf } from '../../support/pinned-settings';

const SAFE = 'clock: hybrid, readRepair: blocking, antiEntropy: { every: 1s }';
const STORES = {
  quorums: [
    `replication: { ${SAFE} }`,
    'readsWereWritten, acknowledgedWritesSurvive, deletesStayDeleted',
  ],
  siblings: [
    'replication: { clock: vector, antiEntropy: { every: 1s } }',
    'readsWereWritten, noLostUpdates',
  ],
  consensus: [
    'preset: production',
    'linearizable, lemmasHold, invariants, quorumsKeepAcknowledged',
  ],
} as const;

const plant = fc.record({
  at: fc.integer({ min: 2000, max: 4000 }),
  nodes: fc.shuffledSubarray(['n1', 'n2', 'n3'], { minLength: 1 }),
  isTombstone: fc.boolean(),
});

test.each(Object.entries(STORES))(
  'the checks of %s accept planted records',
  async (_, [settings, checks]) => {
    const property = fc.property(fc.array(plant, { minLength: 6 }), fc.nat(), (plants, seed) => {
      const faults = plants.map(({ at, nodes, isTombstone }, i) => {
        const content = isTombstone ? 'tombstone: true' : `value: planted${i}`;
        return `{ id: p${i}, at: ${at}ms, plant: { nodes: [${nodes.join()}], key: k1, ${content} } }`;
      });
      const scenario = pinnedScenarioOf(`duration: 15s
cluster: { nodes: 3, ${settings} }
network: { latency: { distribution: uniform, min: 1ms, max: 9ms } }
workload: { clients: 3, keys: 1, from: 2s, to: 4s, thinkTime: 30ms, mix: { read: 70%, put: 20%, delete: 10% } }
faults: [${faults.join()}]
expect: [replicasAgree, versionsNeverFall, ${checks}]`);
      const run = runScenario(scenario, { seed });
      expect(run.idleSteps).toEqual([]);
      expect(unmetOf(run).filter(({ verdict }) => verdict === 'fail')).toEqual([]);
    });
    await fc.assert(property, { numRuns: scaledTrials(60, 3), endOnFailure: true });
  },
);

test('a planted value can be read, and the checks notice what that does to later reads', () => {
  const sim = simulation(
    cluster({ duration: '20s', nodes: 3, replication: { r: 1, w: 3 } }),
  ).settle();
  const n1 = sim.node('n1');
  const n2 = sim.node('n2');
  sim.result(n1.put('k', 'old'));
  sim.inject({ plant: { nodes: 'n1', key: 'k', value: 'new' } });
  expect(() => n1.stored('k')).toThrow('has yet to store the planted record');
  sim.inject({ link: { to: 'n3', operations: ['read'], cut: true } });
  sim.partition([['n1'], ['n2']]);
  expect([sim.result(n1.read('k')).value, sim.result(n2.read('k')).value]).toEqual(['new', 'old']);
  expect(sim).readsWereWritten();
  expect(sim).not.toBeLinearizable();
  expect(sim.operations).toHaveLength(3);
});

test('a write in the same tick replaces a planted value', () => {
  const sim = simulation(cluster({ duration: '20s', nodes: 3, replication: {} })).settle();
  sim.inject({ plant: { nodes: 'n3', key: 'k', value: 'planted' } });
  sim.node('n1').put('k', 'written');
  expect(sim.settle().node('n3').stored('k')?.value).toBe('written');
});

test('with vector clocks, values that are planted on different nodes become siblings', () => {
  const replication = { clock: 'vector', antiEntropy: { every: '1h' } } as const;
  const sim = simulation(cluster({ duration: '20s', nodes: 3, replication })).settle();
  for (const nodes of ['n1', 'n2']) sim.inject({ plant: { nodes, key: 'k', value: nodes } });
  sim.inject({ repair: 'n1' });
  expect(sim.settle().node('n1').stored('k')?.siblings).toMatchObject([
    { value: 'n2' },
    { value: 'n1' },
  ]);
});

test.each(trialSeeds(40))(
  'a repair ends with the newest version everywhere, despite loss (seed %s)',
  (seed) => {
    const replication = { antiEntropy: { every: '1h' } } as const;
    const scenario = cluster({ duration: '5min', nodes: 3, replication, network: { loss: '20%' } });
    const sim = simulation(scenario, { seed }).settle();
    sim.inject({ plant: { nodes: 'n1', key: 'k', value: 'old' } });
    sim.inject({ plant: { nodes: 'n2', key: 'k', value: 'new' } });
    sim.inject({ repair: 'n3' });
    sim.settle();
    expect(['n1', 'n2', 'n3'].map((name) => sim.node(name).stored('k')?.value)).toEqual([
      'new',
      'new',
      'new',
    ]);
  },
);

describe.each([{ replication: {} }, { preset: 'production' }] as const)(
  'link.operations in %j',
  (options) => {
    const start = () => simulation(cluster({ duration: '60s', nodes: 3, ...options })).settle();

    test.each<{ from?: string; to?: string }>([{ from: 'n1' }, { to: 'n1' }])(
      'drops only what serves those operations, %j',
      (end) => {
        for (const [dropped, outcomes] of [
          ['read', [false, true]],
          ['update', [true, false]],
        ] as const) {
          const sim = start();
          const n1 = sim.node('n1');
          sim.result(n1.put('k', 'v'));
          sim.settle().inject({ link: { ...end, operations: [dropped], cut: true } });
          const results = [sim.result(n1.read('k')), sim.result(n1.update('k', 'w'))];
          expect(results.map(({ outcome }) => outcome === 'ok')).toEqual(outcomes);
          expect(sim.events.where({ kind: 'suspected' })).toEqual([]);
        }
      },
    );
  },
);

test.each([
  ['plant: { nodes: n1, value: v }', '`plant` needs a `key`'],
  ['plant: { nodes: n1, key: k }', 'either a `value` or `tombstone: true`'],
  ['plant: { nodes: n1, key: k, value: v, tombstone: true }', 'either a `value` or'],
  ['repair: n1', '`repair` needs `antiEntropy: {}`'],
  ['link: { cut: true, operations: [] }', 'at least one'],
])('`%s` is rejected', (step, problem) => {
  const file = `duration: 9s\ncluster: { nodes: 3, replication: {} }\nfaults: [{ at: 5s, ${step} }]`;
  expect(problemsIn(file)).toEqual([expect.stringContaining(problem)]);
});
