import * as fc from 'fast-check';
import {
  cluster,
  type Field,
  fields,
  keyValueStore,
  membershipProtocol,
  runScenario,
  type StoreHost,
} from 'ringsim';
import { catalogOf } from '../../src/plugins/running/declarations';
import { clusterInTicks } from '../support/cluster-in-ticks';

/** Sends `x` twice in a message and, if asked, stores it. Returns the values that arrive. */
function send(type: Field<unknown>, x: unknown, { isStored = false } = {}): unknown[] {
  const received: unknown[] = [];
  const declared = { m: { fields: { x: type } } };
  const store = keyValueStore({
    name: 'test',
    messages: declared,
    records: declared,
    create: (host) => {
      if (isStored) host.disk.append({ kind: 'm', x });
      for (let i = 0; i < 2; i++) host.send(host.self, { kind: 'm', x });
      return { onOperation: jest.fn(), onMessage: (_, message) => received.push(message.x) };
    },
  });
  runScenario(clusterInTicks({ nodes: 1, store: true, durationTicks: 5 }, { store }));
  return received;
}

const { address, boolean, counter, listOf, oneOf, optional, struct, text, unsigned } = fields;
let warn: jest.SpyInstance;

beforeEach(() => {
  warn = jest.spyOn(console, 'warn').mockImplementation();
});
afterEach(() => {
  warn.mockRestore();
});

test.each<[Field<unknown>, unknown, string]>([
  [counter, -1.5, 'm.x is -1.5, but must be a non-negative integer'],
  [fields.integer, -1.5, 'm.x is -1.5, but must be an integer'],
  [fields.json(), { a: [1, new Map()] }, 'm.x.a[1] is an object, but must be a JSON value'],
  [fields.json(), [NaN], 'm.x[0] is NaN'],
  [counter, undefined, 'm.x is undefined'],
  [unsigned(9), NaN, 'm.x is NaN, but must be an integer from 0 to 9'],
  [address, 'n1', 'm.x is "n1", but must be a node address'],
  [boolean, 1, 'm.x is 1, but must be true or false'],
  [oneOf('a', 'b'), 'c', 'must be one of a, b'],
  [text(9), 5, 'm.x is 5, but must be a string'],
  [listOf(counter, 9), new Set(), 'm.x is an object, but must be a list'],
  [listOf(struct({ y: text(1) }), 9), [{ y: 'long' }, {}], 'm.x[1].y is undefined'],
  [struct({ y: counter }), null, 'm.x is null, but must be an object'],
  [optional(counter), null, 'm.x is null'],
  [fields.operation, { type: 'read' }, 'm.x.client is undefined'],
])('a value of the wrong type stops the run: %#', (type, value, problem) => {
  expect(() => send(type, value)).toThrow(problem);
});

test.each<[Field<unknown>, unknown, string]>([
  [text(2), 'éé', 'm.x has 4 bytes, but its maximum is 2'],
  [unsigned(1), 2, 'm.x is 2, but its maximum is 1'],
  [listOf(counter, 1), [1, 2], 'm.x has 2 items, but its maximum is 1'],
  [listOf(text(1), 2), ['a', 'bb'], 'm.x[1] has 2 bytes, but its maximum is 1'],
  [
    struct({ value: optional(counter) }),
    { valeu: 1 },
    'm.x.valeu is not a declared field, did you mean value?',
  ],
])(
  'a value that is too large or undeclared is sent with a warning, but not stored: %#',
  (type, x, problem) => {
    expect(send(type, x)).toEqual([x, x]);
    expect(warn.mock.calls).toEqual([[new RangeError(problem)]]);
    expect(() => send(type, x, { isStored: true })).toThrow(problem);
  },
);

test.each<[Field<unknown>, unknown]>([
  [boolean, false],
  [optional(counter), undefined],
  [struct({ y: optional(text(2)), z: unsigned(3) }), { z: 3 }],
  [listOf(counter, 2), Int32Array.of(1, 2)],
])('a valid value is sent and stored: %#', (type, x) => {
  expect(send(type, x, { isStored: true })).toEqual([x, x]);
  expect(warn).not.toHaveBeenCalled();
});

describe('mistakes in a plug-in', () => {
  const warnings = () => (warn.mock.calls as [Error][]).map(([{ message }]) => message);
  const messages = { m: { fields: {} } };

  class Idle {
    onOperation = jest.fn();
    onMessage = jest.fn();
  }

  function run(members: object, start?: (host: StoreHost) => unknown) {
    const create = (host: StoreHost) => {
      start?.(host);
      return new Idle();
    };
    const store = { name: 'test', messages, create, ...members };
    return runScenario(clusterInTicks({ nodes: 2, store: true, durationTicks: 5 }, { store }));
  }

  test.each([
    [{ invariant: {} }, 'store: invariant is an unknown key, did you mean invariants?'],
    [{ events: { e: { fields: {}, level: 1 } } }, 'events.e: level is an unknown key'],
    [{ sometimes: { reached: true } }, 'sometimes.reached: must be a function'],
    [
      { parameters: { waitTicks: { what: '', kind: 'time', min: 1, max: 2, default: '1s' } } },
      'parameters.waitTicks: max is an unknown key',
    ],
    [{ invariants: new Map([['holds', () => false]]) }, 'invariants: must be an object, not a Map'],
  ])('a store cannot have %j', (members, problem) => {
    expect(() => run(members)).toThrow(problem);
  });

  test.each([
    [{ mergeTick: 1 }, 'mergeTick is an unknown key, did you mean mergeTicks?'],
    [{ messages: { m: { fields: {}, size: 1 } } }, 'messages.m: size is an unknown'],
    [{ messages: { m: { number: 224, fields: {} } } }, 'm.number: ringsim numbers the messages'],
    [{ patienceTicks: () => 1 }, 'rename it to pauseToleranceTicks'],
    [{ lossStood: 0 }, 'rename it to lossTolerance'],
    [{ leastMessageBytes: 1 }, 'rename it to minMessageBytes'],
    [{ noticeTime: '1s' }, 'noticeTicks: means the same as noticeTime; remove one'],
  ])('a protocol cannot have %j', (members, problem) => {
    const messages = { m: { fields: {} } };
    const valid = {
      name: 'test',
      messages,
      parameters: {},
      noticeTicks: () => 1,
      create: jest.fn(),
    };
    expect(() => membershipProtocol({ ...valid, ...(members as object) })).toThrow(problem);
  });

  test.each(['onMembershipChanged', 'onMembersipChange', 'onleave'])('%s is an error', (name) => {
    const create = () => Object.assign(new Idle(), { [name]: jest.fn() });
    expect(() => run({ create })).toThrow(`${name} is never called, did you mean on`);
  });

  test('a method that may be a helper causes one warning', () => {
    class Leasing extends Idle {
      onLease(): never {
        throw new Error('never called');
      }
    }
    run({ create: () => new Leasing() });
    expect(warnings()).toEqual(['onLease is never called, did you mean onLeave?']);
  });

  test('a node name in place of an address is an error', () => {
    expect(() =>
      run({}, (host) => {
        host.send('n1' as never, { kind: 'm' });
      }),
    ).toThrow('m was sent to "n1", but addresses are integers');
  });

  test('a missing delay or field type is named', () => {
    expect(() => run({}, (host) => host.setTimer(undefined as never, jest.fn()))).toThrow(
      'setTimer needs a number of ticks, not undefined',
    );
    expect(() => optional(undefined as never)).toThrow('expected a field type');
    expect(() => struct({ y: text as never })).toThrow('not a function');
  });

  test('a filter with a misspelled event kind gets a suggestion', () => {
    expect(() => run({}).events.where({ kind: 'remove' as never })).toThrow(
      'did you mean removed?',
    );
    expect(() => run({}).events.where({ kind: 'vanished' as never })).toThrow('are not recorded');
  });
});

test('signed integers and JSON values survive encoding', async () => {
  const catalog = catalogOf({
    m: { number: 1, fields: { any: fields.json(), n: fields.integer } },
  });
  await fc.assert(
    fc.property(fc.maxSafeInteger(), fc.option(fc.json({ stringUnit: 'binary' })), (n, json) => {
      const record = {
        kind: 'm',
        n,
        any: json === null ? undefined : (JSON.parse(json) as unknown),
      };
      expect(catalog.decode(catalog.encode(record))).toEqual(record);
    }),
  );
});

test.each([
  ['refused', false, 'pass'],
  ['refused', true, 'fail'],
  ['unknown', true, 'pass'],
] as const)('a put is %s, and applied: %s', (result, isApplied, verdict) => {
  const store = keyValueStore({
    name: 'test',
    ownsNode: true,
    operations: ['read', 'put'],
    messages: {},
    create() {
      let stored: string | undefined;
      return {
        onMessage: jest.fn(),
        onOperation({ type, value }, respond) {
          if (type === 'put' && isApplied) stored ??= value;
          respond(type === 'put' ? result : stored ? 'ok' : 'notFound', stored);
        },
      };
    },
  });
  const workload = {
    clients: 1,
    keys: 1,
    from: '0s',
    to: '1s',
    ratePerClient: '20/s',
    mix: { read: '50%', put: '50%' },
  } as const;
  const run = runScenario(
    cluster({ nodes: 1, duration: '2s', workload, expect: ['linearizable'] }, { store }),
  );
  expect(run.expected.map((each) => each.result)).toEqual([verdict]);
});
