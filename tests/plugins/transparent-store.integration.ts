import 'ringsim/jest';
import { cluster, keyValueStore, loadScenario, runScenario, simulation } from 'ringsim';
import type { PluginOptions, Simulation, StoreNode, TransparentNode } from 'ringsim';
import quorumStore from '../../examples/quorum-store';
import { OwedCopies } from '../../src/analysis/state/owed-copies';
import { History } from '../../src/history/history';
import asyncStore from '../support/async-ring-store';
import { DECLARATIONS, ownPlacement, RingNode, ringStore } from '../support/ring-store';
import { sweep } from '../support/trials';

type Store = NonNullable<PluginOptions['store']>;

const OPTIONS = {
  nodes: 6,
  duration: '2min',
  tick: '10ms',
  membership: 'swim',
  network: { latency: '10ms' },
  replication: { offerRetry: '500ms' },
} as const;
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];
const KEYS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

function start(store: Store, options: object = {}): Simulation {
  return simulation(cluster({ ...OPTIONS, ...options }, { store }), { seed: 1 }).settle();
}

function withKeys(sim: Simulation): Simulation {
  for (const key of KEYS) sim.node('n1').put(key, `${key}1`);
  return sim.settle();
}

function holdersOf(sim: Simulation, key: string): string[] {
  return NODES.filter((name) => sim.node(name).isUp && sim.node(name).stored(key));
}

/** Returns the correct store, with some members of its nodes replaced. */
function changed(members: (host: { send: (...args: never[]) => void }) => object, flags = {}) {
  return keyValueStore({
    ...DECLARATIONS,
    transparent: true,
    ...flags,
    create: (host, options) => Object.assign(new RingNode(host, options, {}), members(host)),
  });
}

describe.each(
  sweep<[string, Store]>(
    [
      ['on the ring', ringStore()],
      ['that is async', asyncStore],
    ],
    [['with its own placement', ringStore({ placesKeys: true })]],
  ),
)('a transparent store %s', (_, store) => {
  test('shows its values and tombstones', () => {
    const sim = withKeys(start(store));
    sim.node('n2').delete('b');
    sim.settle();
    const [a, b] = ['a', 'b'].map((key) => sim.node(sim.replicasOf(key)[0]!));
    expect(a!.stored('a')).toMatchObject({ value: 'a1', deleted: false });
    expect(b!.stored('b')).toMatchObject({ deleted: true });
    expect(a!.stored('constructor')).toBeUndefined();
    const own = KEYS.filter((key) => sim.replicasOf(key).includes(b!.name));
    expect(Object.keys(b!.stored()).sort()).toEqual(own);
    expect(b!.status()!.store).toMatchObject({ keys: own.length - 1, tombstones: 1 });
  });

  test('counts the operations that a node coordinates', () => {
    const sim = start(store);
    sim.node('n1').put('a', 'a1');
    expect(sim.runFor(1).node('n1').status()!.store!.operations).toBe(1);
    expect(sim.settle().node('n1').status()!.store!.operations).toBe(0);
  });

  test('plants a value or a tombstone on one node', () => {
    const sim = withKeys(start(store));
    const [first, second, third] = sim.replicasOf('a').map((name) => sim.node(name));
    sim.inject({ plant: { nodes: first!.name, key: 'a', value: 'planted' } });
    sim.inject({ plant: { nodes: second!.name, key: 'a', tombstone: true } });
    sim.settle();
    expect([first, second, third].map((node) => node!.stored('a'))).toMatchObject([
      { value: 'planted' },
      { deleted: true },
      { value: 'a1' },
    ]);
    expect(sim.runFor('40s')).stabilizes();
    expect(sim).not.replicasAgree();
  });

  test('has settled only when the new replicas have their keys', () => {
    const sim = withKeys(start(store));
    for (const node of ['n6', 'n5', 'n4']) {
      sim.crash(node);
      sim.settle();
      for (const key of KEYS) {
        expect(holdersOf(sim, key)).toEqual(sim.replicasOf(key).toSorted());
        expect(sim).toReplicate(key);
      }
    }
    sim.restart('n5', { wipe: true });
    expect(sim.settle()).replicated();
    expect(sim).stabilizes();
    expect(sim.runFor('5s')).replicasAgree();
  });

  test('times a missing copy as `toReplicate`, `replicated` and the measures', () => {
    const sim = withKeys(start(store));
    const lost = sim.replicasOf('a').find((node) => node !== 'n1')!;
    const crashedAt = sim.now;
    sim.crash(lost);
    sim.runFor(1).runUntil(() => holdersOf(sim, 'a').length === 3);
    const ticks = sim.now - 1 - crashedAt;
    const run = sim.settle().runFor('30s');
    expect(run).toReplicate('a', { within: ticks });
    expect(run).not.toReplicate('a', { within: Math.floor(ticks / 4) });
    expect(run).replicated({ within: '20s' });
    expect(run).not.replicated({ within: '100ms' });
    const { replication, balance } = sim.finish().measures.keyValue!;
    expect(replication!.underReplicatedTicks).toBeGreaterThanOrEqual(ticks);
    expect(replication!.underReplicatedTicks).toBeLessThan(ticks + 100);
    const moved = sim.events.where({ kind: 'storeEvent', name: 'kept' }).length - 3 * KEYS.length;
    expect(replication!.keysStreamed).toBe(moved);
    expect(balance!.keys).toBe(KEYS.length);
  });
});

describe.each(
  sweep<[string, Store]>(
    [['a synchronous', ringStore({ placesKeys: true })]],
    [['an async', asyncStore]],
  ),
)('the placement of %s store', (_, store) => {
  const placed = (key: string, members = [1, 2, 3, 4, 5, 6]) =>
    ownPlacement(key, members, 3).map((node) => `n${node}`);

  test('is that of the simulation, its nodes and its run', () => {
    const sim = withKeys(start(store));
    expect(sim.replicasOf('unwritten')).toEqual(placed('unwritten'));
    sim.crash('n3');
    sim.settle();
    const expected = KEYS.map((key) => placed(key, [1, 2, 4, 5, 6]));
    expect(KEYS.map((key) => sim.replicasOf(key))).toEqual(expected);
    expect(KEYS.map((key) => sim.node('n2').replicasOf(key))).toEqual(expected);
    const run = sim.finish();
    expect(KEYS.map((key) => run.replicasOf(key))).toEqual(expected);
    expect(() => run.replicasOf('unwritten')).toThrow('no node has stored this one');
  });

  test.each([
    [{ replica: 'secondary', of: 'b' }, [placed('b')[1]]],
    [{ replicas: 3, of: 'b' }, placed('b').sort()],
    [{ noReplicaOf: 'f' }, ['n4']],
  ] as const)('decides the fault target %j', (target, expected) => {
    const sim = withKeys(start(store));
    sim.inject({ crash: target });
    sim.runFor(1);
    expect(NODES.filter((name) => !sim.node(name).isUp)).toEqual(expected);
  });
});

test("the course's tests fail the replicas that the store names", () => {
  const [named, unnamed] = [true, false].map((isNamed) => {
    const store = keyValueStore({
      ...quorumStore,
      operations: ['create', 'read'],
      transparent: true,
      create(host, options) {
        const replicasOf = (key: string) => ownPlacement(key, host.members(), options.replicas);
        const node = quorumStore.create({ ...host, replicasOf }, options) as StoreNode &
          TransparentNode;
        return Object.assign(node, isNamed && { replicasOf });
      },
    });
    return runScenario(loadScenario('testcases/read.conf', { store }), { seed: 1 }).grade!;
  });
  expect(named!.points).toBe(named!.of);
  expect(unnamed!.points).toBeLessThan(named!.of);
});

describe('looking', () => {
  const busy = (store: Store) =>
    cluster(
      {
        ...OPTIONS,
        duration: '20s',
        network: { latency: { distribution: 'uniform', min: '10ms', max: '50ms' }, loss: '2%' },
        workload: {
          clients: 2,
          keys: 12,
          ratePerClient: '5/s',
          mix: { put: '80%', delete: '20%' },
        },
      },
      { store },
    )
      .at('4s')
      .crash({ nodes: 'n3', restartAfter: '12s' });

  test.each<[string, Store]>([
    ['a synchronous', ringStore({ placesKeys: true })],
    ['an async', asyncStore],
  ])('into %s store at any time changes no run', (_, store) => {
    const sim = simulation(busy(store), { seed: 3 });
    for (let tick = 7; tick < 2000; tick += 97) {
      const node = sim.runUntil(tick).node('n1');
      expect([node.stored(), node.status(), node.replicasOf('k1')]).not.toContain(undefined);
      sim.replicasOf('k2');
    }
    expect(sim.finish().fingerprint).toBe(runScenario(busy(store), { seed: 3 }).fingerprint);
  });

  test('leaves the run as it is without `transparent`', () => {
    const [open, opaque] = [true, false].map((transparent) => {
      const store = changed(() => ({}), { transparent });
      return runScenario(busy(store), { seed: 3 }).fingerprint;
    });
    expect(open).toBe(opaque);
  });
});

describe('the work of a step', () => {
  afterEach(() => jest.restoreAllMocks());

  test('`settle` examines only the keys that have changed', () => {
    const sim = withKeys(start(ringStore()));
    const lacking = jest.spyOn(OwedCopies.prototype, 'lacking');
    sim.node('n1').put('a', 'a2');
    sim.settle();
    expect(new Set(lacking.mock.calls.map(([key]) => key))).toEqual(new Set(['a']));
  });

  test('`replicasOf` reads the history only once, when the run has finished', () => {
    const sim = withKeys(start(ringStore(), { duration: '5s' }));
    const replays = jest.spyOn(History.prototype, 'replayInto');
    const replicas = KEYS.map((key) => sim.replicasOf(key));
    expect(replays).not.toHaveBeenCalled();
    const run = sim.finish();
    replays.mockClear();
    expect(KEYS.map((key) => run.replicasOf(key))).toEqual(replicas);
    expect(replays).toHaveBeenCalledTimes(1);
  });
});

describe('a store that loses a copy', () => {
  test('does not settle, and fails the checks of its replicas', () => {
    const sim = withKeys(start(ringStore({ bug: 'ignores removals' })));
    sim.crash(sim.replicasOf('a')[0]!);
    expect(() => sim.settle()).toThrow(/n\d is a replica of "\w", but has not received it/);
    expect(sim).not.toReplicate('a');
    expect(sim).not.replicated();
    expect(sim).not.replicasAgree();
    expect(sim).not.stabilizes();
  });
});

describe('errors', () => {
  test.each<[string, Parameters<typeof changed>[0], string]>([
    ['is missing', () => ({ stored: undefined }), 'must return an object with stored'],
    ['returns an object', () => ({ stored: () => ({ a: 'b' }) }), '[key, value] pairs'],
    ['returns keys', () => ({ stored: () => ['ab'] }), 'but one is'],
    ['returns records', () => ({ stored: () => [['a', { value: 'b' }]] }), 'return the string'],
    [
      'sends a message',
      (host) => ({
        stored() {
          const entry = { key: '', value: '', state: 'value', time: 0, writer: 1 };
          host.send(1 as never, { kind: 'confirm', entry } as never);
          return [];
        },
      }),
      '`stored` must only read',
    ],
  ])('name a `stored` that %s', (_, members, message) => {
    expect(() => start(changed(members))).toThrow(message);
  });

  test.each([[['n1']], [[7]], [undefined]])('name a `replicasOf` that returns %j', (replicas) => {
    const store = changed(() => ({ replicasOf: () => replicas }));
    expect(() => start(store).replicasOf('a')).toThrow('a list of addresses from 1 to 6');
  });

  test('name a missing `plant`', () => {
    const sim = start(changed(() => ({ plant: undefined })));
    sim.inject({ plant: { nodes: 'n1', key: 'a', value: 'b' } });
    expect(() => sim.runFor(1)).toThrow('needs a store whose nodes have `plant(key, value)`');
  });

  test('name a value that no client wrote', () => {
    const sim = withKeys(start(changed(() => ({ stored: () => [['a', '{"value":"a1"}']] }))));
    expect(() => {
      expect(sim).stabilizes();
    }).toThrow('which no client wrote');
  });

  test('name a `transparent` that is no boolean', () => {
    expect(() => changed(() => ({}), { transparent: 'yes' })).toThrow('must be true or false');
  });
});

test.each([
  ['synchronous', changed(() => ({}))],
  ['async', asyncStore],
])('a %s store with `stored` must set `transparent`', (_, store) => {
  const { transparent: _set, ...undeclared } = store as Store & { transparent?: boolean };
  expect(() => start(undeclared)).toThrow(/have stored\(\).*add `transparent: true`/);
});

describe('with `transparent: false`', () => {
  const own = jest.fn();
  const store = changed(() => ({ stored: own, plant: own }), { transparent: false });

  test('ringsim calls no member that has one of the names', () => {
    const sim = withKeys(start(store));
    sim.inject({ crash: { replica: 'primary', of: 'a' } });
    expect(sim.settle().node('n1').status()?.store).toBeUndefined();
    expect(sim.finish().measures.keyValue!.replication).toBeUndefined();
    expect(own).not.toHaveBeenCalled();
  });

  test("a node's own `replicasOf` does not replace the ring", () => {
    const placing = changed(() => ({ replicasOf: () => [6] }), { transparent: false });
    const [sim, ring] = [placing, store].map((each) => start(each));
    expect(sim!.replicasOf('a')).toEqual(ring!.replicasOf('a'));
    expect(sim!.node('n1').replicasOf('a')).toEqual(ring!.replicasOf('a'));
  });

  test('whatever needs the records says what to add', () => {
    const sim = withKeys(start(store));
    for (const use of [
      () => sim.node('n1').stored('a'),
      () => sim.inject({ plant: { nodes: 'n1', key: 'a', value: 'b' } }),
      () => {
        expect(sim).toReplicate('a');
      },
      () => {
        expect(sim).stabilizes();
      },
    ])
      expect(use).toThrow('`transparent: true`');
  });
});

test('the type of a transparent store requires `stored`', () => {
  const node = { onOperation: jest.fn(), onMessage: jest.fn() };
  const base = { name: 'typed', messages: {} };
  const stores = [
    keyValueStore({ ...base, create: () => ({ ...node, stored: 0 }) }),
    keyValueStore({
      ...base,
      transparent: true,
      create: () => ({ ...node, stored: () => new Map<string, string>() }),
    }),
    // @ts-expect-error the node lacks `stored`
    keyValueStore({ ...base, transparent: true, create: () => node }),
    keyValueStore({
      ...base,
      transparent: true,
      // @ts-expect-error a value is a string
      create: () => ({ ...node, stored: () => new Map<string, number>() }),
    }),
  ];
  expect(stores.map(({ transparent }) => transparent)).toEqual([undefined, true, true, true]);
});
