/** Most assertions here are about types, which `make lint` checks. */

import {
  cluster,
  fields,
  type PluginHost,
  keyValueStore,
  type AtomicResult,
  type StoreHost,
  type StoreOperation,
  loadScenario,
  membershipProtocol,
  protocol,
  runScenario,
} from 'ringsim';
import gossip from '../../examples/gossip-membership';
import { protocolOf } from '../../src/membership/protocols';

test('message types are inferred from their declarations', () => {
  const rounds: number[] = [];
  const protocol = membershipProtocol({
    name: 'typed',
    messages: {
      hello: { fields: { round: fields.counter } },
      bye: { fields: { why: fields.oneOf('done', 'bored') } },
    },
    parameters: {},
    noticeTicks: () => 1,
    create: (host) => ({
      timer: host.setTimer(1, () => {
        host.send(3 - host.self, { kind: 'hello', round: host.self });
      }),
      onLeave: () => {
        // @ts-expect-error `why` is one of the declared words
        host.send(1, { kind: 'bye', why: 'tired' });
        // @ts-expect-error the kind is not declared
        host.send(1, { kind: 'ping' });
      },
      onMessage: (_, message) => message.kind === 'hello' && rounds.push(message.round) > 0,
    }),
  });
  runScenario(cluster({ nodes: 2 }, { protocol }));
  expect(rounds.sort()).toEqual([1, 2]);
});

test('a declaration and a host without type arguments accept any fields', () => {
  const hello = { fields: { boot: fields.counter } };
  const host: Pick<PluginHost, 'send' | 'record'> = { send: jest.fn(), record: jest.fn() };
  host.send(1, { kind: 'hello', boot: 1 });
  host.record({ kind: 'suspected', member: 1 });
  const members = { name: 'hello', parameters: {}, noticeTicks: () => 1, create: jest.fn() };
  expect(() => membershipProtocol({ ...members, messages: { hello } })).not.toThrow();
});

test('a protocol receives only its own messages', () => {
  const run = runScenario(loadScenario('testcases/create.conf', { protocol: gossip }));
  expect(run.scenario.cluster.membership.protocol).toBe('gossip');
  expect(run.grade).toMatchObject({ points: 3, of: 3 });
});

test('`protocols` warns that a .conf file cannot select from it', () => {
  const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  loadScenario('testcases/create.conf', { protocols: [gossip] });
  expect(warn.mock.calls).toEqual([[expect.stringContaining('pass `protocol`'), 'RingsimWarning']]);
  warn.mockRestore();
});

describe('guarantees', () => {
  const CURRENT = { pauseToleranceTicks: () => 7, lossTolerance: 0.25, minMessageBytes: 100 };

  test('are read from the definition', () => {
    const protocol = { ...gossip, ...CURRENT };
    const { membership } = cluster({ nodes: 2 }, { protocol }).cluster;
    const adapted = protocolOf(membership);
    expect([adapted.pauseToleranceTicks?.(membership, 2), adapted.lossTolerance]).toEqual([
      7, 0.25,
    ]);
    expect(() => cluster({ nodes: 2, network: { maxMessageSize: '99B' } }, { protocol })).toThrow(
      '100',
    );
  });
});

test('requests, replies and state are typed in an async plug-in', () => {
  const { name } = membershipProtocol({
    name: 'typed',
    async: true,
    ownsNode: true,
    requests: { add: { fields: { n: fields.integer }, reply: fields.integer }, draft: {} },
    async create(host) {
      const sum: number = await host.call(1, { kind: 'add', n: -1 });
      await host.call(1, { kind: 'draft', anything: [] });
      await host.disk.sync();
      // @ts-expect-error `n` is a number
      await host.call(1, { kind: 'add', n: '1' });
      // @ts-expect-error the kind is not declared
      await host.call(1, { kind: 'other' });
      // @ts-expect-error the reply is a number
      const text: string = await host.call(1, { kind: 'add', n: 1 });
      return {
        onRequest: { add: (_, { n }) => n + 1, draft: () => text },
        inspect: () => ({ sum }),
      };
    },
    invariants: { positive: (nodes) => [...nodes.values()].every(({ sum }) => sum > 0) },
  });
  expect(name).toBe('typed');
});

test('an action has the type of what create returns', () => {
  const { actions } = protocol({
    name: 'typed',
    create: (host) => ({ list: [host.self], inspect: () => ({ size: 1 }) }),
    actions: {
      append: ({ list }, value) => list.push(value),
      // @ts-expect-error the list has numbers
      wrong: ({ list }) => list.push('1'),
    },
    invariants: { small: (nodes) => [...nodes.values()].every(({ size }) => size < 2) },
  });
  expect(Object.keys(actions!)).toEqual(['append', 'wrong']);
});

test('a mock of the host of release 0.6 drives a synchronous store', () => {
  const mock = jest.fn();
  const host: StoreHost = {
    self: 1,
    boot: 1,
    random: { below: mock },
    monotonicNow: mock,
    wallNow: mock,
    send: mock,
    setTimer: mock,
    cancel: mock,
    record: mock,
    measure: mock,
    members: mock,
    stateOf: mock,
    updateView: mock,
    replicasOf: mock,
    recordServed: mock,
    disk: {
      recovered: [],
      append: mock,
      sync: (done) => {
        done();
      },
    },
  };
  const store = keyValueStore({
    name: 'mocked',
    messages: {},
    create: () => ({
      onMessage: mock,
      onOperation(_, respond) {
        respond('ok');
      },
    }),
  });
  const results: AtomicResult[] = [];
  store
    .create(host, {} as never)
    .onOperation({} as StoreOperation, (result) => results.push(result));
  expect(results).toEqual(['ok']);
});
