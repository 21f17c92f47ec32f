import '../../src/jest';
import {
  cluster,
  type CustomStore,
  type Expectation,
  fields,
  keyValueStore,
  loadScenario,
  runScenario,
  simulation,
  type StoreNode,
} from 'ringsim';
import protocol from '../../examples/gossip-membership';
import store from '../../examples/quorum-store';
import { clusterNodeMessages } from '../../src/node/cluster/catalogs';
import { CHECK_TRAITS, needsStore } from '../../src/scenario/model/check-traits';
import { scaledTrials } from '../support/trials';
import { Catalog } from '../../src/host/base/message';
import { clusterInTicks } from '../support/cluster-in-ticks';

const PARTS = {
  membership: ['singlefailure', 'multifailure', 'msgdropsinglefailure'],
  store: ['create', 'delete', 'read', 'update'],
};

test.each([
  ['the example protocol', PARTS.membership, { protocol }],
  ['the example store', PARTS.store, { store }],
  ['the example store on the example protocol', PARTS.store, { protocol, store }],
])('%s earns 90 of 90 points', (_, names, plugins) => {
  const scenarios = names.map((name) => loadScenario(`testcases/${name}.conf`, plugins));
  for (let seed = 1; seed <= scaledTrials(10); seed++) {
    const points = scenarios.map((each) => runScenario(each, { seed: `${seed}` }).grade!.points);
    expect({ seed, points: points.reduce((a, b) => a + b) }).toEqual({ seed, points: 90 });
  }
});

const WORKLOAD = {
  nodes: 4,
  duration: '12s',
  replication: { n: 3 },
  workload: {
    clients: 1,
    ratePerClient: '10/s',
    keys: 2,
    from: '4s',
    mix: { read: '50%', put: '25%', delete: '25%' },
  },
} as const;

/** A store on which every node handles operations with `onOperation`. */
function storeWith(onOperation: StoreNode['onOperation']): CustomStore {
  return { name: 'test', messages: {}, create: () => ({ onOperation, onMessage: jest.fn() }) };
}

describe('checks', () => {
  const good = runScenario(cluster(WORKLOAD, { store }));

  test('pass for a correct store if they read only what clients observe', () => {
    expect(good).acknowledgedWritesSurvive();
    expect(good).deletesStayDeleted();
    expect(good).readsWereWritten();
    expect(good).availability({ atLeast: 1 });
  });

  test('fail for an incorrect store', () => {
    const inventing = storeWith((_, respond) => {
      respond('ok', 'invented');
    });
    const run = runScenario(cluster(WORKLOAD, { store: inventing }));
    expect(run).not.acknowledgedWritesSurvive();
    expect(run).not.readsWereWritten();
    const silent = runScenario(cluster(WORKLOAD, { store: storeWith(jest.fn()) }));
    expect(silent).not.availability({ atLeast: 0.1 });
  });

  const CLIENT_VISIBLE =
    /^(acknowledgedWritesSurvive|availability|coordinatorsAnswer|deletesStayDeleted|linearizable|outcome|readsWereWritten|recovers)$/;
  const INTERNAL = (Object.keys(CHECK_TRAITS) as Expectation['check'][]).flatMap((check) =>
    needsStore(check) && !CLIENT_VISIBLE.test(check) ? [{ check } as Expectation] : [],
  );

  test('neither pass nor fail if they need internals that the store does not show', () => {
    const opaque = runScenario(cluster(WORKLOAD, { store: { ...store, transparent: false } }));
    const { expected } = runScenario({
      ...opaque.scenario,
      expect: INTERNAL,
      expectFailure: INTERNAL,
    });
    expect(expected.length).toBeGreaterThan(10);
    for (const { result, verdict } of expected)
      expect([result, verdict.reason]).toEqual([
        'unknown',
        expect.stringMatching(/^(does not apply|cannot see the records)/),
      ]);
    expect(() => {
      expect(opaque).not.toReplicate('k1');
    }).toThrow('cannot see the records');
  });
});

test('a store sees membership changes and can cancel its timers', () => {
  const seen: unknown[] = [];
  const watching = keyValueStore({
    name: 'watching',
    messages: {},
    create: (host) => {
      host.cancel(host.setTimer(1, () => seen.push('canceled')));
      return {
        onOperation: jest.fn(),
        onMessage: jest.fn(),
        onMembershipChange: (change) => {
          if (host.self === 1 && host.monotonicNow() > 50)
            seen.push({ ...change, members: host.members().length });
        },
      };
    },
  });
  const faults = [{ id: 'crash', at: 100, crash: { nodes: [2] }, restartAfter: 100 }];
  runScenario(clusterInTicks({ nodes: 3, store: true, faults }, { store: watching }));
  expect(seen).toEqual([
    { joined: [], removed: [2], members: 2 },
    { joined: [2], removed: [], members: 3 },
  ]);
});

test('a store is created before a custom protocol adds its own node to the view', () => {
  const seen: unknown[] = [];
  const watching = keyValueStore({
    name: 'watching',
    messages: {},
    create: (host) => {
      const look = () => seen.push([host.stateOf(host.self), host.members()]);
      look();
      host.setTimer(1, look);
      return { onOperation: jest.fn(), onMessage: jest.fn() };
    },
  });
  runScenario(clusterInTicks({ nodes: 1, store: true }, { store: watching, protocol }));
  expect(seen).toEqual([
    [undefined, []],
    ['alive', [1]],
  ]);
});

test("a store cannot see the value that the course's reads expect", () => {
  const echo = storeWith(({ value }, respond) => {
    respond('ok', value);
  });
  const { operations } = runScenario(loadScenario('testcases/read.conf', { store: echo }));
  expect(operations.find(({ id }) => id === 'T1')).toMatchObject({ outcome: 'ok', value: '' });
});

test.each<[StoreNode['onOperation'], string]>([
  [
    (_, respond) => {
      respond('ok');
    },
    'a successful read must return a string',
  ],
  [
    (_, respond) => {
      respond('exists');
    },
    'read cannot have the result exists',
  ],
  [jest.fn().mockReturnValue(Promise.resolve()), 'onOperation returned a promise'],
])('a violation of the interface stops the run: %#', (onOperation, problem) => {
  const sim = simulation(
    clusterInTicks({ nodes: 1, store: true }, { store: storeWith(onOperation) }),
  );
  sim.runUntil(10).node('n1').read('k');
  expect(() => sim.finish()).toThrow(problem);
});

test.each([
  [{ replication: { readRepair: 'async' } }, 'replication.readRepair'],
  [{ ring: 'operator' }, 'ring.policy'],
  [{ storage: { kind: 'log' } }, 'storage'],
  [{ workload: { ...WORKLOAD.workload, stamp: 'client' } }, 'workload.stamp'],
] as const)('a setting of the built-in store is rejected: %j', (setting, key) => {
  expect(() => cluster({ ...WORKLOAD, ...setting }, { store })).toThrow(
    `${key}: applies only to the built-in store`,
  );
});

describe('messages', () => {
  test('can be named in faults', () => {
    const lossy = cluster(WORKLOAD, { store })
      .at('1s')
      .link({ messages: ['executed'], loss: '100%' });
    expect(runScenario(lossy)).not.availability({ atLeast: 0.1 });
  });

  /** Sends `kind` to n2 for each operation, and counts the deliveries. */
  function sending(kind: string) {
    const received: unknown[] = [];
    const sender: CustomStore = {
      name: 'sender',
      messages: { [kind]: { fields: { x: fields.counter } } },
      create: (host) => ({
        onOperation: () => {
          // No fault affects a node's messages to itself.
          if (host.self !== 2) host.send(2, { kind, x: 7 });
        },
        onMessage: (_, message) => received.push(message),
      }),
    };
    return { sender, received };
  }

  test("may have the name of any built-in message, or of the protocol's", () => {
    const names = [...clusterNodeMessages.kinds().map(({ name }) => name), 'table'];
    for (const kind of names) {
      const { sender, received } = sending(kind);
      const scenario = clusterInTicks(
        { nodes: 2, store: true, durationTicks: 9 },
        { protocol, store: sender },
      );
      const sim = simulation(scenario).runUntil(5);
      sim.node('n1').read('k');
      sim.finish();
      expect(received).toEqual([{ kind, x: 7 }]);
    }
  });

  test.each(['copy', 'store.copy'])('with a qualified name match a fault for %s', (name) => {
    const { sender, received } = sending('copy');
    const scenario = cluster(WORKLOAD, { store: sender }).at('1s');
    const run = runScenario(scenario.link({ messages: [name], cut: true }), { events: 'messages' });
    expect(received).toEqual([]);
    expect(run.events.where({ kind: 'dropped' })[0]).toMatchObject({ type: 'store.copy' });
  });

  test('get a free wire number if a built-in message has theirs', () => {
    const own = Catalog.of({ mine: { number: 1, fields: {} }, last: { number: 255, fields: {} } });
    const all = clusterNodeMessages.withPlugin(own);
    expect([all.numberOf('mine'), all.numberOf('last')]).toEqual([254, 255]);
    expect(all.nameOf(1)).toBe(clusterNodeMessages.nameOf(1));
  });
});
