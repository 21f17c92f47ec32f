/** The parts of the store interface that Raft needs, tested with the example. */

import '../../src/jest';
import { cluster, type CustomStore, runScenario, simulation } from 'ringsim';
import quorumStore from '../../examples/quorum-store';
import store from '../../examples/raft-store';

const IDLE = { nodes: 3, duration: '3s', replication: {} } as const;
const BUSY = {
  ...IDLE,
  duration: '10s',
  network: { latency: '5ms' },
  disk: { fsync: '5ms' },
  workload: {
    clients: 3,
    ratePerClient: '5/s',
    keys: 2,
    mix: { read: '50%', put: '20%', compareAndSet: '20%', increment: '10%' },
  },
  expect: ['linearizable'],
} as const;

function elections(run: ReturnType<typeof runScenario>) {
  return run.events.where({ kind: 'storeEvent' }).filter(({ name }) => name === 'elected');
}

test('Raft stays linearizable while its leaders lose power and are cut off', () => {
  const scenario = cluster(BUSY, { store })
    .when('elected', { after: '300ms', times: 4 })
    .crash({ nodeOf: 'elected', restartAfter: '200ms', unsynced: 'torn' })
    .at('6s')
    .partition({ groups: [{ nodeOf: 'elected' }, ['n1', 'n2', 'n3']], for: '1s' });
  const run = runScenario(scenario);
  expect(run.expected.map(({ verdict, result }) => [verdict.check, result])).toEqual([
    ['linearizable', 'pass'],
    ['invariants', 'pass'],
  ]);
  expect(run).availability({ atLeast: 0.7 });
  const leaders = elections(run).map(({ node }) => node);
  expect(leaders.length).toBeGreaterThanOrEqual(6);
  expect(run.events.where({ kind: 'crashed' }).map(({ node }) => node)).toEqual(
    leaders.slice(0, 4),
  );
});

test('copies of old votes do not elect a leader that has lost its log', () => {
  const vote = (from: string) => ({ deliver: 'vote', from, to: 'n1' });
  const steps = [
    { wake: 'n1' },
    ...['n2', 'n3'].map((to) => ({ deliver: 'requestVote', from: 'n1', to })),
    vote('n1'),
    { ...vote('n3'), duplicate: true },
    { stall: 'n1' },
    { operation: 'read', key: 'k1', to: 'n1' },
    ...['n2', 'n3'].map((to) => ({ deliver: 'append', from: 'n1', to })),
    ...['n2', 'n3'].map((from) => ({ deliver: 'appended', from, to: 'n1' })),
    { restart: 'n1', unsynced: 'lost' },
    { deliver: 'append', from: 'n1', to: 'n2' },
    vote('n2'),
    vote('n3'),
  ];
  const schedule = { pause: true, wakeOnly: true, seed: 43273, clientsFrom: '500ms', steps };
  const settings = { ...IDLE, duration: '509ms', membership: 'swim', schedule };
  const run = runScenario(cluster(settings as never, { store }), { events: 'messages' });
  const [restart] = run.events.where({ kind: 'started', boot: 2 });
  const votes = run.events.where({ kind: 'delivered', type: 'vote' });
  expect(votes.filter(({ id }) => id > restart!.id)).toHaveLength(2);
  expect(elections(run)).toHaveLength(1);
  expect(run).invariants();
});

describe('events', () => {
  test('have plain fields, in which nodes have names', () => {
    const run = runScenario(cluster(IDLE, { store }));
    const [{ node, fields } = { node: '', fields: {} }] = elections(run);
    expect(run.events.where({ kind: 'storeEvent' })).toContainEqual(
      expect.objectContaining({ name: 'voted', fields: { ...fields, candidate: node } }),
    );
  });

  test('can be filtered only by declared names and fields', () => {
    const run = runScenario(cluster(IDLE, { store }));
    const where = (name: string, fields: object) =>
      run.events.where({ kind: 'storeEvent', name, fields });
    const [first] = elections(run);
    expect(where('elected', first!.fields)).toEqual([first]);
    expect(() => where('electd', {})).toThrow('did you mean elected?');
    expect(() => where('elected', { trm: 1 })).toThrow('did you mean term?');
    expect(run).sometimes({ kind: 'elected' });
    expect(() => run.events.where({ kind: 'invariantViolated', name: 'x' })).toThrow('unknown');
    expect(run).toHaveEventsInOrder([{ kind: 'storeEvent', name: 'elected', fields: { term: 1 } }]);
    expect(() => {
      expect(run).not.toHaveEventsInOrder([{ kind: 'elected' }]);
    }).toThrow("select it with { kind: 'storeEvent', name: 'elected' }");
  });

  test('are counted by `sometimes`', () => {
    const goals = [{ sometimes: { event: 'elected' } }, { sometimes: { event: 'committed' } }];
    const { expected } = runScenario(cluster({ ...IDLE, expect: goals }, { store }));
    expect(expected.slice(0, 2).map(({ verdict }) => verdict.reason)).toEqual([
      'elected happened',
      'committed never happened',
    ]);
  });

  test('must be declared', () => {
    const scenario = cluster(IDLE, { store });
    expect(() => scenario.when('electd').crash('n1')).toThrow('did you mean elected?');
    expect(() => scenario.at('1s').crash({ nodeOf: 'electd' })).toThrow('unknown event "electd"');
    expect(() => runScenario(cluster(IDLE, { store: { ...store, events: {} } }))).toThrow(
      'the event kind voted is not declared',
    );
  });
});

describe('invariants', () => {
  const withInvariants = (invariants: NonNullable<typeof store.invariants>) => ({
    store: { ...store, invariants },
  });

  test('fail at the handler that violates them, once', () => {
    const noLeader = withInvariants({
      noLeader: (nodes) => ![...nodes.values()].some(({ isLeader }) => isLeader) || 'a leader',
    });
    const run = runScenario(cluster(IDLE, noLeader));
    const { node, time, cause } = elections(run)[0]!;
    const violations = run.events.where({ kind: 'invariantViolated' });
    expect(violations).toMatchObject([{ node, time, cause, name: 'noLeader' }]);
    expect(run.expected).toMatchObject([
      { result: 'fail', verdict: { check: 'invariants', evidence: [violations[0]!.id] } },
    ]);
    expect(run.expected[0]!.verdict.reason).toMatch(/^n\d violated noLeader at .*: "a leader"$/);
  });

  test('see only running nodes', () => {
    let names: string[] = [];
    const watching = withInvariants({
      watch: (nodes) => (names = [...nodes.keys()].sort()).length > 0,
    });
    runScenario(cluster(IDLE, watching).at('1s').crash('n2'));
    expect(names).toEqual(['n1', 'n3']);
  });

  test('must return a result', () => {
    expect(() => runScenario(cluster(IDLE, withInvariants({ silent: jest.fn() })))).toThrow(
      'the invariant silent must return true, false or a description',
    );
  });

  test('are undecided if the store has none', () => {
    const run = runScenario(
      cluster({ ...IDLE, expect: ['invariants'] } as const, { store: quorumStore }),
    );
    expect(run.expected).toMatchObject([{ result: 'unknown' }]);
  });
});

describe('atomic operations', () => {
  test('return their results, also after the whole cluster has lost power', () => {
    const scenario = cluster(IDLE, { store })
      .at('1500ms')
      .crash({ nodes: ['n1', 'n2', 'n3'], unsynced: 'lost', restartAfter: '10ms' });
    const sim = simulation(scenario).runUntil(1000);
    const node = sim.node('n1');
    node.setIfAbsent('k', 'a');
    node.setIfAbsent('k', 'b');
    node.increment('k');
    node.compareAndSet('k', 'b', '1');
    node.compareAndSet('k', 'a', '5');
    sim.runUntil(2500);
    node.increment('k', 2);
    const completed = sim.finish().events.where({ kind: 'completed' });
    expect(completed.map(({ reason, value }) => reason || value)).toEqual([
      ...['a', 'exists', 'not an integer', 'mismatch', '5', '7'],
    ]);
  });

  const workload = { clients: 2, ratePerClient: '9/s', keys: 1, mix: { setIfAbsent: '100%' } };
  const locking = { ...IDLE, workload, expect: ['linearizable', 'readsWereWritten'] } as never;

  test('have their conditions checked', () => {
    const granting: CustomStore = {
      name: 'granting',
      messages: {},
      atomic: true,
      create: () => ({
        onOperation: (_, respond) => {
          respond('ok');
        },
        onMessage: jest.fn(),
      }),
    };
    const { expected } = runScenario(cluster(locking, { store: granting }));
    expect(expected.map(({ result }) => result)).toEqual(['fail', 'unknown']);
    expect(expected[1]!.verdict.reason).toMatch('does not apply to atomic operations');
  });

  test('need a store that opts in', () => {
    expect(() => cluster(locking, { store: quorumStore })).toThrow(
      'needs `atomic: true` in the definition of the custom store quorum',
    );
  });
});
