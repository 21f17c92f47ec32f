import { cluster, fields, keyValueStore, membershipProtocol, runScenario } from '../../src';
import type { PluginHost, PluginOptions, ProtocolDefinition, Run } from '../../src';
import { runToEnd } from '../../src/run/run-to-end';
import { replayScenario } from '../../src/history/replay-scenario';
import { pluginsOf } from '../../src/scenario/builder/plugins';
import { readYaml } from '../../src/scenario/formats/yaml/read';
import { toYaml } from '../../src/scenario/formats/yaml/write';
import { minimalYaml } from '../../src/search/shrink/default-settings';

const ignore = () => undefined;
const NODE = { onMessage: ignore, onOperation: ignore, inspect: ignore };
const BASE = {
  name: 'mine',
  ownsNode: true,
  messages: { ping: { fields: {} } },
  create: () => NODE,
};
const SIZE = { nodes: 3, duration: '2s' } as const;
const verdictsOf = ({ expected }: Run) =>
  expected.map(({ verdict }) => `${verdict.verdict}: ${verdict.reason}`);
const onBoot = (act: (host: PluginHost) => void) => (host: PluginHost) => {
  act(host);
  return NODE;
};
/** Records how many records each boot recovers. */
const DURABLE = {
  records: { booted: { fields: {} } },
  events: { synced: { fields: { found: fields.counter } } },
  create: onBoot((host) => {
    host.disk.append({ kind: 'booted' });
    host.disk.sync(() => {
      host.record({ kind: 'synced', found: host.disk.recovered.length });
    });
  }),
};
const foundOnN2 = ({ events }: Run) =>
  events.where({ kind: 'storeEvent', node: 'n2' }).map((event) => event.fields['found']);

describe.each(['protocol', 'store'])('a %s that owns the node', (kind) => {
  const scenarioWith = (more: Partial<ProtocolDefinition>) =>
    cluster(SIZE, { [kind]: { ...BASE, ...more } });

  test('gets no traffic, check or client, even with generated faults', () => {
    const { counts, verdicts, expected, operations } = runScenario(scenarioWith({}), {
      faults: true,
    });
    expect([counts.network.sent, verdicts, expected, operations]).toEqual([0, [], [], []]);
  });

  test('has a disk, and events that trigger faults', () => {
    const scenario = scenarioWith(DURABLE)
      .when('synced', { after: '1s' })
      .crash({ nodes: ['n2'], unsynced: 'lost', restartAfter: '1ms' });
    expect(foundOnN2(runScenario(scenario))).toEqual([0, 1]);
  });

  test('reports only real changes of its view', () => {
    const create = onBoot((host) => {
      for (const state of ['removed', 'alive', 'alive', 'suspected'] as const)
        host.updateView(2, state);
      host.updateView(2, 'alive', 7);
      for (const state of ['left', 'suspected', 'alive'] as const) host.updateView(2, state);
      host.measure('members', host.members().length);
    });
    const { events, measures } = runScenario(scenarioWith({ create }));
    expect(events.where({ node: 'n1', member: 'n2' })).toMatchObject([
      { kind: 'joined', incarnation: 0 },
      { kind: 'suspected' },
      { kind: 'aliveAgain' },
      { kind: 'returned', incarnation: 7 },
      { kind: 'left', incarnation: 7 },
      { kind: 'joined', incarnation: 8 },
    ]);
    expect(measures.custom).toEqual({
      members: { count: 3, mean: 5 / 3, min: 1, p50: 2, p95: 2, p99: 2, max: 2 },
    });
  });

  test('has invariants that see the time, and a memory for each run', () => {
    const scenario = scenarioWith({
      memory: () => [],
      invariants: () => ({
        threeBoots: (_, { now, memory }) => (memory as number[]).push(now) <= 3 || String(memory),
      }),
    })
      .at('1s')
      .crash({ nodes: ['n2'], restartAfter: '5ms' });
    for (const seed of ['1', '2'])
      expect(verdictsOf(runScenario(scenario, { seed }))).toEqual([
        'fail: n2 violated threeBoots at 1.005 s: "0,0,0,1005"',
      ]);
  });

  const settling = (holds: (now: number) => boolean) =>
    scenarioWith({ settleTicks: () => 400, eventually: { calm: (_, { now }) => holds(now) } });

  test.each([
    [/^pass/, (now: number) => now >= 1400],
    [/^fail: calm did not hold at 1.4 s/, (now: number) => now > 1400],
    [/^fail: calm did not hold at 1.8 s/, (now: number) => now !== 1800],
    [/^fail: calm did not hold at the end/, () => false],
  ])('must keep an eventual property from its deadline on: %s', (verdict, holds) => {
    expect(verdictsOf(runScenario(settling(holds).at('1s').crash('n2')))[0]).toMatch(verdict);
  });

  test('leaves an eventual property undecided until faults have stopped for long enough', () => {
    const late = settling(() => true)
      .at('1700ms')
      .crash('n2');
    const at = settling(() => false).at('1ms');
    for (const scenario of [late, at.pause('n2'), at.partition(['n1', 'n2'])])
      expect(verdictsOf(runScenario(scenario))[0]).toMatch(/^unknown/);
  });

  test('adds no eventual check to a scenario that reproduces another failure', () => {
    const plugin = { ...BASE, settleTicks: () => 1, eventually: { calm: () => true } };
    expect(cluster({ ...SIZE, expectFailure: ['invariants'] }, { [kind]: plugin }).expect).toEqual(
      [],
    );
  });

  test('adds none when that scenario becomes a regression test', () => {
    const properties = { eventually: { a: () => true }, invariants: { b: () => true } };
    const plugin = { ...BASE, settleTicks: () => 5000, ...properties };
    const reproducer = cluster({ ...SIZE, expectFailure: ['invariants'] }, { [kind]: plugin });
    const edited = minimalYaml(reproducer).replace('expectFailure', 'expect');
    const scenario = readYaml('x.yaml', Buffer.from(edited), [], pluginsOf(reproducer)).scenarioFor(
      '1',
    );
    expect(verdictsOf(runScenario(scenario))).toEqual(['pass: b always held']);
  });

  test('skips the faults that break an assumption, node by node, and replays without them', () => {
    const scenario = scenarioWith({
      assumptions: {
        twoRemain: (fault, nodes) => fault.kind !== 'crash' || nodes.size > 2,
        spaced: (fault, _, { faults, now }) =>
          fault.kind === 'crash' || faults.every(({ at }) => now - at > 500),
      },
    })
      .at('1s')
      .crash(['n1', 'n2', 'n3'])
      .at('1100ms')
      .partition(['n2', 'n3'])
      .at('1200ms')
      .pause('n2');
    const run = runScenario(scenario);
    expect(run.events.where({ kind: ['crashed', 'changed', 'paused'] })).toMatchObject([
      { node: 'n1' },
    ]);
    expect(run.counts.faultsSkipped).toEqual({ twoRemain: 2, spaced: 2 });
    expect(run.idleSteps.map(({ why }) => why)).toEqual(
      Array(2).fill('it would break an assumption'),
    );
    expect(runToEnd(replayScenario(run.record()), run.seed).fingerprint).toBe(run.fingerprint);
  });

  test.each<[string, Partial<ProtocolDefinition>]>([
    ['settleTime: is required', { eventually: { calm: () => true } }],
    ['did you mean eventually?', { eventualy: {} } as object],
    [
      'an assumption, tick 1000: TypeError: the assumption vague must return true or false',
      { assumptions: { vague: ignore as never } },
    ],
    [
      'finite number for hops',
      {
        create: onBoot((host) => {
          host.measure('hops', NaN);
        }),
      },
    ],
    [
      'updateView needs one of',
      {
        create: onBoot((host) => {
          host.updateView(2, 'joined' as never);
        }),
      },
    ],
  ])('is rejected with "%s"', (message, more) => {
    expect(() => runScenario(scenarioWith(more).at('1s').crash('n1'))).toThrow(message);
  });
});

test('a protocol keeps its records apart from those of either kind of store', () => {
  const store = { ...BASE, ...DURABLE, ownsNode: false };
  const protocol = membershipProtocol({ ...store, noticeTicks: () => 10 });
  const found = (kind: 'log' | 'memory', plugins: PluginOptions) =>
    foundOnN2(
      runScenario(
        cluster({ ...SIZE, replication: {}, storage: { kind } }, plugins)
          .at('1s')
          .crash({ nodes: ['n2'], restartAfter: '1ms' }),
      ),
    );
  expect(found('log', { protocol })).toEqual([0, 1]);
  expect(found('memory', { protocol, store })).toEqual([0, 0, 1, 1]);
});

const store = keyValueStore({
  ...BASE,
  operations: ['read'],
  parameters: { waitTicks: { what: 'Delay.', kind: 'time', min: 1, default: '5ms' } },
  problem: ({ waitTicks }) =>
    waitTicks > 99 ? { parameter: 'waitTicks', text: 'is too long' } : undefined,
  create: (host, { waitTicks }) => ({
    ...NODE,
    onOperation(_, respond) {
      host.measure('wait', waitTicks);
      respond('notFound');
    },
  }),
});

test('a store gets its parameters, and only the operations that it serves', () => {
  const workload = {
    clients: 2,
    ratePerClient: '5/s',
    from: '1ms',
    mix: { read: '100%' },
  } as const;
  const scenario = cluster({ ...SIZE, parameters: { wait: '7ms' }, workload }, { store });
  const copy = readYaml('x.yaml', Buffer.from(toYaml(scenario)), [], pluginsOf(scenario));
  const run = runScenario(copy.scenarioFor('1'), { faults: true });
  expect(run.measures.custom!['wait']!.mean).toBe(7);
  expect(new Set(run.operations.map(({ operation }) => operation))).toEqual(new Set(['read']));
});

test.each<[string, object, PluginOptions]>([
  ['did you mean wait?', { parameters: { wiat: '1s' } }, { store }],
  ['parameters.wait: is too long', { parameters: { wait: '1s' } }, { store }],
  ['needs a custom store', { parameters: { wait: '1s' } }, {}],
  ['serves only read', { workload: { clients: 1, ratePerClient: '5/s' } }, { store }],
  ['membership: would not run', { membership: 'swim' }, { store }],
  ['replication: would not run', { replication: {} }, { protocol: BASE }],
])('a scenario is rejected with "%s"', (message, options, plugins) => {
  expect(() => cluster({ ...SIZE, ...options }, plugins)).toThrow(message);
});
