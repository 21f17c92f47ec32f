import * as fc from 'fast-check';
import type { FaultStep } from '../../../../src/scenario/model/fault-plan';
import { cluster } from '../../../../src/scenario/builder/cluster';
import type { Scenario } from '../../../../src/scenario/model/scenario';
import { readYaml } from '../../../../src/scenario/formats/yaml/read';
import type { Script } from '../../../../src/scenario/sections/workload';
import { scaledTrials } from '../../../support/trials';
import {
  MINIMAL_SCENARIO,
  problemsIn,
  scenarioOf,
  SHIPPED_YAML,
} from '../../../support/yaml-files';

const MINORITY = SHIPPED_YAML.find(([name]) => name === 'minority.yaml')![1];

test('reads a complete scenario file', () => {
  const { realistic, ...scenario } = scenarioOf(MINORITY);
  expect(realistic).toBe(true);
  expect(scenario).toEqual(
    cluster({
      name: 'a minority is cut off and heals',
      nodes: 5,
      durationTicks: 60_000,
      tickMicros: 1000,
      ring: { policy: 'operator', pending: 'slot', streamFrom: 'replaced', epochCheck: 'on' },
      membership: { periodTicks: 1000, failTicks: 5000, removeTicks: 20_000, joinRetryTicks: 5000 },
      store: {
        replicas: 3,
        readQuorum: 2,
        writeQuorum: 2,
        operationTimeoutTicks: 500,
        offerRetryTicks: 200,
        clock: 'hybrid',
      },
      network: {
        delay: { distribution: 'exponential', floorTicks: 1, meanTicks: 5 },
        loss: { probability: 0.01, firstTick: 0, lastTick: 59_999 },
      },
      workload: {
        announcements: [],
        operations: [],
        clients: {
          count: 3,
          loop: 'open',
          intervalTicks: 20,
          keys: { count: 20, distribution: 'uniform' },
          mix: { read: 0.5, update: 0.4, delete: 0.1 },
          timeoutTicks: 1000,
          retries: 3,
          stamp: 'client',
          backoffTicks: 100,
          firstTick: 5000,
          lastTick: 59_999,
        },
      },
      faults: [
        {
          id: 'partition at 10s',
          at: 10_000,
          partition: [{ nodes: [1, 2] }, { nodes: [3, 4, 5] }],
          for: 15_000,
        },
        {
          id: 'crash at 12s',
          at: 12_000,
          crash: { replica: 'primary', of: 'user:7' },
          restartAfter: 20_000,
        },
        {
          id: 'link at 5s',
          at: 5000,
          link: { loss: 0.3 },
          from: { nodes: [1] },
          to: { nodes: [3] },
          for: 25_000,
        },
      ],
      expect: [
        { check: 'viewsAgree', withinTicks: 10_000 },
        { check: 'acknowledgedWritesSurvive' },
      ],
    }),
  );
});

test('the name defaults to the file name', () => {
  expect(scenarioOf(MINIMAL_SCENARIO).name).toBe('x');
});

test('default durations are rounded up to whole ticks', () => {
  const of = (tick: string) =>
    scenarioOf(
      `tick: ${tick}\nduration: 700s\ncluster: { nodes: 3, replication: {} }\nworkload: { clients: 1, thinkTime: 7s }`,
    );
  const clientsOf = ({ workload }: Scenario) => (workload as Script).clients;
  const odd = of('7ms');
  expect(odd.cluster).toMatchObject({
    membership: { periodTicks: 143, failTicks: 715, removeTicks: 2858, joinRetryTicks: 715 },
    store: { operationTimeoutTicks: 72, offerRetryTicks: 29 },
  });
  expect(odd.network.delay).toEqual({ distribution: 'constant', ticks: 1 });
  expect(clientsOf(odd)).toMatchObject({ timeoutTicks: 143, backoffTicks: 15, firstTick: 715 });
  const long = of('1s');
  expect(long.cluster).toMatchObject({
    membership: { periodTicks: 1, failTicks: 5, removeTicks: 20, joinRetryTicks: 5 },
    store: { operationTimeoutTicks: 1, offerRetryTicks: 1 },
  });
  expect(clientsOf(long)).toMatchObject({ timeoutTicks: 1, backoffTicks: 1, firstTick: 5 });
});

test('`tick` accepts a shorter duration or `course`', () => {
  const fine = scenarioOf('tick: 100us\nduration: 1s\ncluster: { nodes: 3 }');
  expect(fine).toMatchObject({ tickMicros: 100, durationTicks: 10_000 });
  expect(fine.cluster.membership).toMatchObject({ periodTicks: 10_000 });
  const course = scenarioOf('tick: course\nduration: 700 ticks\ncluster: { nodes: 10 }');
  const { network, ...built } = cluster({ name: 'x', nodes: 10 });
  expect(course).toEqual({ ...built, network });
});

const STEPS: readonly (readonly [string, object])[] = [
  ['at: 5s, crash: n3', { id: 'crash at 5s', at: 5000, crash: { nodes: [3] } }],
  ['at: 5s, crash: "3:0"', { crash: { nodes: [3] } }],
  ['at: 5s, crash: 3.0.0.0:0', { crash: { nodes: [3] } }],
  ['at: 5s, crash: [n1, n2]', { crash: { nodes: [1, 2] } }],
  ['at: 5s, crash: random', { crash: { random: 1 } }],
  ['at: 5s, crash: introducers', { crash: { introducers: true } }],
  ['at: 5s, crash: { draw: half }', { crash: { draw: 'half' } }],
  ['at: 5s, crash: { random: 2, wipe: true }', { crash: { random: 2 }, wipe: true }],
  ['at: 5s, start: { nodes: n3, wipe: false }', { start: { nodes: [3] }, wipe: false }],
  ['at: 5s, leave: { noReplicaOf: 007 }', { leave: { noReplicaOf: '007' } }],
  [
    'at: 5s, pause: { coordinatorOf: yes, for: 2s }',
    { pause: { coordinatorOf: 'yes' }, for: 2000 },
  ],
  ['at: 5s, resume: { replicas: 2, of: 1e3 }', { resume: { replicas: 2, of: '1e3' } }],
  ['at: 5s, crash: { slots: [10, 20] }', { crash: { slots: [10, 20] } }],
  [
    'at: 5s, partition: { groups: [n1, { random: 2 }], oneWay: true }',
    { partition: [{ nodes: [1] }, { random: 2 }], oneWay: true },
  ],
  [
    'at: 5s, link: { to: n2, latency: 5ms, duplicate: 1%, reorder: 2%, capacity: 3, hold: true }',
    {
      link: {
        delay: { distribution: 'constant', ticks: 5 },
        duplicate: 0.01,
        reorder: 0.02,
        capacity: 3,
        hold: true,
      },
      to: { nodes: [2] },
    },
  ],
  ['at: 5s, link: { loss: 0%, cut: false }', { link: { loss: 0, cut: false } }],
  ['at: 5s, lose: { from: n1, to: n2 }', { lose: { from: 1, to: 2, order: 0 } }],
  [
    'at: 5s, clock: { nodes: n2, step: -3s, drift: -200ppm }',
    { clock: { nodes: [2] }, stepTicks: -3000, driftPpm: -200 },
  ],
  ['at: 5s, removeOwner: { node: n4, by: n2 }', { removeOwner: 4, by: 2 }],
  ['at: 5s, disk: { nodes: n2, slow: 0s, full: true }', { slowTicks: 0, full: true }],
  [
    'every: 10s, crash: random',
    { id: 'crash every 10s', every: 10_000, first: 10_000, last: 59_999 },
  ],
  ['every: 10s, from: 0s, to: 30s, crash: random', { first: 0, last: 30_000 }],
  [
    'when: removed, crash: random',
    { id: 'crash when removed', when: { kind: 'removed' }, after: 1, times: 1 },
  ],
  [
    'when: { event: removed, node: n1, member: n2, key: 1 }, after: 2s, times: 3, crash: n4',
    { when: { kind: 'removed', node: 1, member: 2, key: '1' }, after: 2000, times: 3 },
  ],
];

test.each(STEPS)('reads the step { %s }', (text, step) => {
  expect(scenarioOf(`${MINIMAL_SCENARIO}faults:\n  - { ${text} }\n`).faults).toEqual([
    expect.objectContaining(step),
  ]);
});

test('generated step ids do not depend on position, and duplicates get a suffix', () => {
  const ids = (...steps: string[]) =>
    scenarioOf(`${MINIMAL_SCENARIO}faults: [${steps.join(', ')}]`).faults.map(({ id }) => id);
  expect(ids('{ at: 9s, leave: n2 }', '{ at: 5s, crash: random }')).toEqual([
    'leave at 9s',
    'crash at 5s',
  ]);
  expect(
    ids('{ at: 5s, crash: n1 }', '{ at: 5s, crash: n2 }', '{ id: x, at: 5s, crash: n3 }'),
  ).toEqual(['crash at 5s', 'crash at 5s (2)', 'x']);
});

test('`heal` refers to a step by id', () => {
  const faults: readonly FaultStep[] = scenarioOf(
    `${MINIMAL_SCENARIO}faults: [{ id: a, at: 5s, link: { hold: true } }, { at: 6s, heal: a }]`,
  ).faults;
  expect(faults[1]).toEqual({ id: 'heal at 6s', at: 6000, heal: 'a' });
});

test('reads expectations with and without parameters', () => {
  const { expect: expected, expectFailure } = scenarioOf(`${MINIMAL_SCENARIO}
workload: { operations: [{ id: o, at: 1s, operation: read, key: k }] }
expect:
  - viewsAgree
  - failedRemoved: { within: 30s, after: lastFault }
  - noFalseRemovals
  - replicated: { copies: 2 }
  - deletesStayDeleted: {}
  - readsWereWritten
  - writesReachQuorum: {}
  - replicasAgree: { within: 10s }
  - readsAreMonotone
  - versionsNeverFall
  - quorumsMeet
  - oneVersionPerRequest
  - storageKeepsAcknowledged
  - availability: { atLeast: 99.5% }
  - availability: { atLeast: 50%, from: 10s, to: 20s }
  - messageLoad: { atMost: 20/s }
expectFailure:
  - outcome: { operation: o, is: ok, value: 007 }
`);
  expect(expected).toEqual([
    { check: 'viewsAgree' },
    { check: 'failedRemoved', withinTicks: 30_000 },
    { check: 'noFalseRemovals' },
    { check: 'replicated', copies: 2 },
    { check: 'deletesStayDeleted' },
    { check: 'readsWereWritten' },
    { check: 'writesReachQuorum' },
    { check: 'replicasAgree', withinTicks: 10_000 },
    { check: 'readsAreMonotone' },
    { check: 'versionsNeverFall' },
    { check: 'quorumsMeet' },
    { check: 'oneVersionPerRequest' },
    { check: 'storageKeepsAcknowledged' },
    { check: 'availability', atLeast: 0.995 },
    { check: 'availability', atLeast: 0.5, firstTick: 10_000, lastTick: 20_000 },
    { check: 'messageLoad', atMost: 20 },
  ]);
  expect(expectFailure).toEqual([{ check: 'outcome', operation: 'o', is: 'ok', value: '007' }]);
});

describe('ranges', () => {
  const RANGES = `duration: 60s
cluster: { nodes: 3..9 }
network: { latency: 1ms..20ms, loss: 1%..5% }
faults: [{ at: 10s..20s, crash: random }]
`;
  const drawn = (seed: string, text = RANGES) => {
    const { cluster: nodes, network, faults } = scenarioOf(text, seed);
    return [nodes.nodes, network.delay, network.loss, faults[0]] as const;
  };

  test('are sampled deterministically from the seed', () => {
    expect(drawn('7')).toEqual(drawn('7'));
    const all = Array.from({ length: 200 }, (_, i) => drawn(String(i)));
    expect(new Set(all.map(([nodes]) => nodes))).toEqual(new Set([3, 4, 5, 6, 7, 8, 9]));
    const ticks = all.map(([, delay]) => (delay as { ticks: number }).ticks);
    expect([Math.min(...ticks), Math.max(...ticks)]).toEqual([1, 20]);
    for (const [, , loss] of all) {
      expect(loss!.probability).toBeGreaterThanOrEqual(0.01);
      expect(loss!.probability).toBeLessThan(0.05);
    }
  });

  test('sampled values are reported in scenario-file syntax', () => {
    const text = `duration: 60s
cluster: { nodes: 3..9, replication: { n: 1..3 } }
network: { latency: { distribution: exponential, floor: 1ms, mean: 2ms..20ms }, maxMessageSize: 1KiB..4KiB }
workload: { clients: 1, ratePerClient: 10/s..50/s, mix: { read: 100%, put: 0%..0% } }
faults:
  - { at: 1s..50s, clock: { nodes: n1, drift: -9ppm..9ppm, step: -9s..-1s } }
`;
    const drawn = readYaml('x.yaml', new TextEncoder().encode(text)).drawnFor('1');
    const told = {
      'cluster.nodes': /^[3-9]$/,
      'cluster.replication.n': /^[1-3]$/,
      'network.latency.mean': /^\d{1,2}\.\d{1,5} ms$/,
      'network.maxMessageSize': /^\d{4}B$/,
      'workload.ratePerClient': /^\d\d\.\d{1,4}\/s$/,
      'faults[0].at': /^\d{1,2}(\.\d{1,3})? s$/,
      'faults[0].clock.drift': /^-?\dppm$/,
      'faults[0].clock.step': /^-\d(\.\d{1,3})? s$/,
    };
    expect(Object.keys(drawn).sort()).toEqual(Object.keys(told).sort());
    for (const [path, words] of Object.entries(told)) expect(drawn[path]).toMatch(words);
  });

  test('a recurring step keeps its ranges to sample them for each occurrence', () => {
    const steps = (text: string) =>
      scenarioOf(`${MINIMAL_SCENARIO}faults: [{ id: f, ${text} }]`).faults[0];
    const often = 'every: 2s..20s, from: 1s, crash: { random: 1..2, restartAfter: 1s..90s }';
    expect(steps(often)).toEqual({
      id: 'f',
      every: 2000,
      first: 1000,
      last: 59_999,
      crash: { random: 1 },
      restartAfter: 1000,
      ranges: [
        { field: ['every'], low: 2000, high: 20_000 },
        { field: ['crash', 'random'], low: 1, high: 2 },
        { field: ['restartAfter'], low: 1000, high: 90_000 },
      ],
    });
    const when = 'when: removed, after: 1s..9s, times';
    expect(steps(`${when}: 2, leave: n1`)).toHaveProperty('ranges');
    // A step that runs once is sampled when the file is read.
    expect(steps(`${when}: 1, leave: n1`)).not.toHaveProperty('ranges');
  });

  test('are rejected if any combination of their values is invalid', () => {
    const latency = '{ distribution: uniform, min: 1ms..9ms, max: 8ms..20ms }';
    const [problem] = problemsIn(
      `${MINIMAL_SCENARIO}faults: [{ every: 5s, link: { latency: ${latency} } }]`,
    );
    expect(problem).toMatch(/^x.yaml:3:10: faults\[0\]: link.delay.maxTicks: cannot be 8/);
  });

  test('adding a range does not change the other samples', () => {
    const [nodes, delay, loss, fault] = drawn('7');
    const more = RANGES.replace('loss:', 'duplicate: 1%..2%, loss:');
    expect(drawn('7', more)).toEqual([nodes, delay, loss, fault]);
  });

  /** Steps, operations and checks that contain ranges, each with its list and a unique name. */
  const ITEMS: readonly (readonly [list: string, item: string, name: string])[] = [
    ...['crash', 'leave', 'pause'].flatMap((action) =>
      ['at: 1s..50s', 'every: 9s..30s', 'when: removed, after: 1s..20s'].map(
        (when) =>
          ['faults', `{ ${when}, ${action}: { random: 1..3 } }`, `${action} ${when}`] as const,
      ),
    ),
    ['faults', '{ id: x, at: 1s..50s, crash: n1 }', 'x'],
    ['faults', '{ id: "0", at: 1s..50s, crash: { nodes: n1, restartAfter: 1s..9s } }', '0'],
    ['operations', '{ at: 1s..50s, operation: read, key: a }', 'a'],
    ['operations', '{ at: 1s..50s, operation: read, key: b }', 'b'],
    ['operations', '{ id: x, at: 1s..50s, operation: read, key: b }', 'x'],
    ['announcements', '{ at: 1s..50s, lines: [a] }', 'a'],
    ['announcements', '{ at: 1s..50s, lines: [b] }', 'b'],
    ['expect', 'viewsAgree: { within: 1s..50s }', 'viewsAgree'],
    ['expect', 'failedRemoved: { within: 1s..50s }', 'failedRemoved'],
    ['expect', 'availability: { atLeast: 1%..50% }', 'availability'],
    ['expectFailure', 'messageLoad: { atMost: 1/s..50/s }', 'messageLoad'],
  ];

  /** Builds a file with these items in this order. */
  const fileOf = (items: typeof ITEMS) => {
    const listOf = (name: string) =>
      `[${items
        .filter(([list]) => list === name)
        .map(([, item]) => item)
        .join(', ')}]`;
    return `${MINIMAL_SCENARIO}
workload: { operations: ${listOf('operations')}, announcements: ${listOf('announcements')} }
faults: ${listOf('faults')}
expect: ${listOf('expect')}
expectFailure: ${listOf('expectFailure')}
`;
  };

  /** Returns each item as sampled for a seed, keyed by list and name. */
  const itemsOf = (items: typeof ITEMS, seed: string) => {
    const { faults, expect: expected, expectFailure, workload } = scenarioOf(fileOf(items), seed);
    const { operations, announcements } = workload as Script;
    const lists = { faults, expect: expected, expectFailure, operations, announcements };
    return Object.fromEntries(
      Object.entries(lists).flatMap(([list, built]) =>
        items
          .filter(([each]) => each === list)
          .map(([, , name], i) => [`${list} ${name}`, (built as readonly unknown[])[i]]),
      ),
    );
  };

  test("an item's samples do not depend on its position or on other items", async () => {
    await fc.assert(
      fc.property(fc.shuffledSubarray([...ITEMS]), fc.string(), (items, seed) => {
        const alone = items.map((item) => itemsOf([item], seed));
        expect(itemsOf(items, seed)).toEqual(Object.assign({}, ...alone));
      }),
      { numRuns: scaledTrials(200) },
    );
  });

  test('items with the same name are sampled independently', () => {
    const twins = `${MINIMAL_SCENARIO}expect: [{ viewsAgree: { within: 1s..50s } }, { viewsAgree: { within: 2s..50s } }]`;
    const [first, second] = scenarioOf(twins).expect;
    expect(first).not.toEqual(second);
    const steps = `${MINIMAL_SCENARIO}faults: [{ at: 1s..50s, crash: n1 }, { at: 1s..50s, crash: n2 }]`;
    const [one, other] = scenarioOf(steps).faults as readonly { readonly at: number }[];
    expect(one!.at).not.toBe(other!.at);
  });

  test('rates and think times need not be a whole number of ticks', async () => {
    const clients = (pace: string, seed: string) =>
      (scenarioOf(`${MINIMAL_SCENARIO}workload: { clients: 2, ${pace} }`, seed).workload as Script)
        .clients!;
    expect(clients('ratePerClient: 30/s', '1').intervalTicks).toBe(1000 / 30);
    expect(clients('thinkTime: 2.5ms', '1').intervalTicks).toBe(2.5);
    await fc.assert(
      fc.property(fc.string(), (seed) => {
        const { intervalTicks } = clients('ratePerClient: 7/s..90/s', seed);
        expect(intervalTicks).toBeGreaterThan(1000 / 90 - 1e-9);
        expect(intervalTicks).toBeLessThan(1000 / 7);
      }),
    );
  });

  test('a range with equal ends is that value', () => {
    expect(drawn('7', RANGES.replace('3..9', '5..5'))[0]).toBe(5);
  });

  test('both ends are validated', () => {
    const text =
      'duration: 9s\ncluster: { nodes: 3..6, later: [n5] }\nfaults: [{ at: 8s..9s, crash: n4 }]';
    expect(problemsIn(text)).toEqual([
      'x.yaml:2:33: cluster.later[0]: there is no n5: nodes are n1 to n3',
      'x.yaml:3:16: faults[0].at: cannot be "8s..9s": must be at most 8999ms',
      'x.yaml:3:31: faults[0].crash: there is no n4: nodes are n1 to n3',
    ]);
  });
});

/** Invalid lines and their errors. `^` marks the reported column. */
const WRONG: readonly (readonly [string, string])[] = [
  ['^color: red', 'color: unknown key "color", expected one of duration, cluster, name'],
  ['^netwrk: {}', 'netwrk: unknown key "netwrk", did you mean network?'],
  [
    'tick: ^1us',
    'tick: cannot be "1us": expected a duration from 10us to 1s, or course (ticks without a length)',
  ],
  ['network: ^x', 'network: expected a map with the keys latency, loss'],
  ['network: { latency: ^5 }', 'network.latency: cannot be "5": add a unit, such as 5s'],
  ['network: { latency: ^[5ms] }', 'network.latency: expected a duration such as'],
  ['network: { latency: ^0s }', 'network.latency: cannot be "0s": must be at least 1ms'],
  [
    'network: { latency: ^2.5ms }',
    'network.latency: cannot be "2.5ms": must be a multiple of the tick length, 1ms',
  ],
  [
    'network: { latency: ^5ms..1ms }',
    'network.latency: cannot be "5ms..1ms": the lower end of a range must come first',
  ],
  [
    'network: { latency: ^1000h }',
    'network.latency: cannot be "1000h": must be at most 2147483647ms',
  ],
  ['network: { latency: { distribution: ^unform } }', 'cannot be "unform": did you mean uniform?'],
  ['network: { latency: ^{ distribution: uniform, min: 1ms } }', 'uniform needs max'],
  [
    'network: { latency: { distribution: uniform, min: 1ms, max: 2ms, mean: ^2ms } }',
    'network.latency.mean: does not apply to uniform, whose keys are min, max',
  ],
  [
    'network: { latency: { distribution: uniform, min: 3ms, max: ^2ms } }',
    'network.latency.max: out of order: delays must satisfy min <= max <= slow',
  ],
  [
    'network: { latency: { distribution: exponential, floor: 3ms, mean: ^2ms } }',
    'network.latency.mean: must be at least `floor`',
  ],
  [
    'network: { loss: ^101% }',
    'network.loss: cannot be "101%": expected a percentage from 0% to 100%, or a range such as 1%..5%',
  ],
  [
    'network: { loss: ^0.1 }',
    'network.loss: cannot be "0.1": expected a percentage from 0% to 100%, or a range such as 1%..5%',
  ],
  [
    'network: { linkCapacity: ^0 }',
    'network.linkCapacity: cannot be "0": expected an integer from 1 to 10000000, or a range such as 1..10000000',
  ],
  [
    'network: { linkCapacity: ^1.5 }',
    'network.linkCapacity: cannot be "1.5": expected an integer from 1 to 10000000, or a range such as 1..10000000',
  ],
  [
    'network: { maxMessageSize: ^3000 }',
    'network.maxMessageSize: cannot be "3000": expected a size such as 1400B or 4KiB, from 1B to 1000000B, or a range such as 1kB..4kB',
  ],
  ['workload: ^{ clients: 3 }', 'workload: needs `ratePerClient` or `thinkTime`'],
  ['workload: ^{ thinkTime: 1s }', 'workload: needs `clients`, the number of clients'],
  [
    'workload: ^{ clients: 1, thinkTime: 1s, ratePerClient: 1/s }',
    'has ratePerClient and thinkTime',
  ],
  [
    'workload: { clients: 1, ratePerClient: ^2000/s }',
    'workload.ratePerClient: cannot be "2000/s": must be at most one per tick (1ms)',
  ],
  [
    'workload: { clients: 1, thinkTime: 1s, mix: ^{ read: 50% } }',
    'workload.mix: must add up to 100%, but adds up to 50%',
  ],
  ['workload: { clients: 1, thinkTime: 1s, from: 9s, to: ^8s }', '`from` is after `to`'],
  [
    'workload: { course: ^READ, clients: 1, thinkTime: 1s }',
    'workload.course: cannot be combined with other workload keys',
  ],
  ['workload: { operations: [{ at: 1s, operation: ^raed, key: k }] }', 'did you mean read?'],
  [
    'workload: { operations: [^{ at: 1s, operation: read }] }',
    'workload.operations[0].key: is missing: expected a string',
  ],
  [
    'workload: { operations: [{ at: ^60s, operation: read, key: k }] }',
    'workload.operations[0].at: cannot be "60s": must be at most 59999ms',
  ],
  [
    'workload: { operations: [{ at: 1s, operation: read, key: k, coordinator: ^n6 }] }',
    'there is no n6: nodes are n1 to n5',
  ],
  ['faults: ^{}', 'faults: expected a list'],
  [
    'faults: [{ at: 5s, disk: { nodes: n1, fails: ^sync } }]',
    'faults[0].disk.fails: expected a list, such as [sync]',
  ],
  ['faults: [^crash]', 'faults[0]: expected a map with the keys id, at'],
  ['faults: [{ at: 5s, ^for: 5s, crash: n1 }]', 'crash: { nodes: ..., restartAfter: ... }'],
  ['faults: [^{ at: 5s }]', 'faults[0]: has no action: add one of crash, start, leave'],
  ['faults: [^{ crash: n1 }]', 'faults[0]: has no trigger: add one of at, every, when'],
  [
    'faults: [^{ at: 5s, every: 5s, crash: n1 }]',
    'faults[0]: has at and every, but only one trigger is allowed',
  ],
  [
    'faults: [^{ at: 5s, crash: n1, leave: n2 }]',
    'faults[0]: has crash and leave, but only one action is allowed',
  ],
  ['faults: [{ at: 5s, ^crsh: n1 }]', 'faults[0].crsh: unknown action "crsh", did you mean crash?'],
  [
    'faults: [{ at: 5s, ^explode: n1 }]',
    'unknown action "explode", expected one of crash, start, leave',
  ],
  ['faults: [{ ^att: 5s, crash: n1 }]', 'faults[0].att: unknown trigger "att", did you mean at?'],
  ['faults: [{ at: 5s, crash: ^n6 }]', 'faults[0].crash: there is no n6: nodes are n1 to n5'],
  ['faults: [{ at: 5s, crash: ^randm }]', 'cannot be "randm": did you mean random?'],
  [
    'faults: [{ at: 5s, crash: ^{ wipe: true } }]',
    'faults[0].crash: has no target: add one of nodes',
  ],
  [
    'faults: [{ at: 5s, crash: ^{ random: 1, nodes: n1 } }]',
    'faults[0].crash: has nodes and random, but only one target is allowed',
  ],
  [
    'faults: [{ at: 5s, crash: { random: ^6 } }]',
    'faults[0].crash.random: cannot be "6": must be at most 5',
  ],
  [
    'faults: [{ at: 5s, crash: ^{ replica: primary } }]',
    'faults[0].crash: needs `of`, the key whose replicas to select',
  ],
  [
    'faults: [{ at: 5s, crash: { nodes: n1, of: ^k } }]',
    'faults[0].crash.of: applies only with `replica` or `replicas`',
  ],
  ['faults: [{ at: 5s, crash: ^{ introducers: false } }]', 'faults[0].crash: selects no nodes'],
  ['faults: [{ at: 5s, crash: ^}]', 'faults[0].crash: has no value'],
  ['faults: [{ at:^, crash: n1 }]', 'faults[0].at: has no value'],
  ['expect:^', 'expect: has no value'],
  ['network: { loss:^, latency: 1ms }', 'network.loss: has no value'],
  ['network: { loss: ^~ }', 'network.loss: has no value'],
  ['seed: ^null', 'seed: has no value'],
  ['faults: [{ at: 5s, crash: { nodes: n1, ^for: 5s } }]', 'unknown key "for"'],
  ['faults: [{ at: ^60s, crash: n1 }]', 'faults[0].at: cannot be "60s": must be at most 59999ms'],
  [
    'faults: [{ at: 5s, times: ^2, crash: n1 }]',
    'faults[0].times: applies only to steps with `when`',
  ],
  [
    'faults: [{ every: 5s, from: ^9s, to: 8s, crash: n1 }]',
    'faults[0].from: the step would never run: its first occurrence is after `to` or the end of the run',
  ],
  [
    'faults: [{ when: ^remved, crash: n1 }]',
    'faults[0].when: unknown event "remved", did you mean removed?',
  ],
  [
    'faults: [{ at: 5s, heal: ^x }, { at: 4s, pause: n1 }]',
    'faults[0].heal: no partition, link, slow or surge has the id "x", none are defined',
  ],
  ['faults: [{ id: a, at: 5s, pause: n1 }, { at: 6s, heal: ^a }]', 'or surge has the id "a"'],
  ['faults: [{ id: cut, at: 5s, link: { cut: true } }, { at: 6s, heal: ^cot }]', 'mean cut?'],
  [
    'faults: [{ every: 5s, lose: ^{ from: n1, to: n2 } }]',
    'faults[0].lose: needs `at`, the time when the message is sent',
  ],
  [
    'faults: [{ at: 5s, partition: { groups: ^[n1] } }]',
    'faults[0].partition.groups: needs at least two groups',
  ],
  [
    'faults: [{ id: a, at: 5s, crash: n1 }, { at: 6s, crash: n2, id: ^a }]',
    'two steps have the id "a"',
  ],
  ['expect: [^viewsAgre]', 'expect[0]: cannot be "viewsAgre": did you mean viewsAgree?'],
  ['expect: [{ ^viewsAgre: {} }]', 'unknown check "viewsAgre", did you mean viewsAgree?'],
  ['expect: [{ deletesStayDeleted: ^5s }]', 'expect[0].deletesStayDeleted: takes no parameters'],
  ['expect: [{ quorumsMeet: ^5s }]', 'expect[0].quorumsMeet: takes no parameters'],
  ['expect: [^availability]', 'expect[0]: availability needs `atLeast`'],
  ['expect: [{ availability: { atLeast: 1%, from: 9s, to: ^8s } }]', '`from` is after `to`'],
  ['expect: [{ replicated: { copies: ^6 } }]', 'must be at most 5, the number of nodes'],
  ['expectFailure: [^availability]', 'expectFailure[0]: availability needs `atLeast`'],
  ['expect: [{ viewsAgree: { after: ^lastfalt } }]', 'did you mean lastFault?'],
  [
    'expect: [{ outcome: { operation: ^x, is: ok } }]',
    'expect[0].outcome.operation: no operation has the id "x", none are defined',
  ],
  [
    'expect: [viewsAgree, ^{ viewsAgree: {} }]',
    'expect[1]: viewsAgree is listed twice with the same parameters',
  ],
  [
    'expect: [{ viewsAgree: { within: 5s } }, ^{ viewsAgree: { after: lastFault, within: 5000ms } }]',
    'expect[1]: viewsAgree is listed twice with the same parameters',
  ],
  ['faults: [{ at: 5s, removeOwner: { ^nodes: n4 } }]', 'unknown key "nodes", did you mean node?'],
  ['faults: [{ at: 5s, addOwner: { node: n4, ^replace: n1 } }]', 'did you mean replaces?'],
  ['faults: [{ at: 5s, partition: { groups: [[n1, n2], [n3, ^n2]] } }]', 'n2 is in two groups'],
  ['faults: [{ at: 5s, partition: { groups: [n1, { nodes: ^n1 }] } }]', 'n1 is in two groups'],
  [
    'faults: [{ at: 5s, partition: { groups: [n1, n2] }, ^for: 5s }]',
    'unknown key "for", it belongs inside `partition`: partition: { groups: ..., for: ... }',
  ],
  [
    'faults: [{ at: 5s, crash: n1, ^restartAfter: 5s }]',
    'unknown key "restartAfter", it belongs inside `crash`: crash: { nodes: ..., restartAfter: ... }',
  ],
  [
    'faults: [{ at: 5s, ^for: 5s, leave: n1 }]',
    'faults[0].for: unknown key "for", valid only inside pause, partition, link',
  ],
  ['faults: [{ at: 5s, ^fr: n1 }]', 'unknown action "fr", expected one of crash, start'],
  ['faults: [{ at: 5s, crash: n1, ^puase: [n1] }]', 'unknown action "puase", did you mean pause?'],
  ['faults: [{ at: 5s, ^lnk: { from: n1 } }]', 'unknown action "lnk", did you mean link?'],
  ['faults: [{ at: 5s, ^explode: yes }]', 'unknown action "explode", expected one of crash'],
  [
    'faults: [{ ^whn: { event: removed }, crash: n1 }]',
    'unknown trigger "whn", did you mean when?',
  ],
  ['faults: [{ at: 5s, ^join: n1 }]', 'unknown action "join", did you mean start?'],
  ['faults: [{ at: 5s, ^kill: n1 }]', 'unknown action "kill", did you mean crash?'],
  ['faults: [{ when: removed, ^tims: 2, crash: n1 }]', 'unknown key "tims", did you mean times?'],
];

test.each(WRONG)('rejects %s', (marked, problem) => {
  const [line] = problemsIn(`${MINIMAL_SCENARIO}${marked.replace('^', '')}\n`);
  const place = `x.yaml:3:${marked.indexOf('^') + 1}: `;
  expect(line).toContain(problem);
  expect(line!.slice(0, place.length)).toBe(place);
});

test.each([
  ['', 'x.yaml:1:1: empty file: a scenario needs `duration` and `cluster`'],
  ['# nothing\n', 'x.yaml:1:1: empty'],
  ['x', 'x.yaml:1:1: expected a map with the keys duration, cluster'],
  ['[]', 'x.yaml:1:1: expected a map'],
  ['duration: 60s', 'x.yaml:1:1: cluster: is missing: expected a map with the keys nodes'],
  [
    'duration: 9s\ncluster: { nodes: 3 }\nexpect:\n  - ',
    'x.yaml:4:5: expect[0]: is missing: expected one of viewsAgree',
  ],
  [
    'duration: 60s\ncluster: { nodes: 3 }\nworkload: { course: READ }',
    'x.yaml:3:11: workload: needs a store: add `replication: {}` under `cluster`',
  ],
  [
    'duration: 9s\ncluster: { nodes: 3, membership: { fail: 9s, remove: 8s } }',
    'x.yaml:2:54: cluster.membership.remove: must be at least the time after',
  ],
  [
    'duration: 9s\ncluster: { nodes: 3, replication: { r: 4 } }',
    'x.yaml:2:40: cluster.replication.r: cannot be "4": must be at most 3, because n is 3 by default',
  ],
  [
    'duration: 9s\ncluster: { nodes: 3, ring: { preset: dstore }, replication: { w: 2 } }',
    'cluster.replication.w: cannot be "2": must be at most 1, because n is 1 with ring preset dstore',
  ],
  [
    'tick: course\nduration: 9s\ncluster: { nodes: 3 }',
    'x.yaml:2:11: duration: cannot be "9s": with `tick: course`, times must be in ticks, such as 5 ticks',
  ],
  [
    'tick: course\nduration: 9 ticks\ncluster: { nodes: 3, replication: {} }\nworkload: { clients: 1, thinkTime: 1 ticks, from: 5 ticks, backoff: 2 ticks }',
    'x.yaml:4:11: workload.timeout: is missing: it has no default with `tick: course`, so specify it in ticks',
  ],
  [
    'duration: 9s\ncluster: { nodes: 3 }\nnetwork: { maxMessageSize: 1B }',
    'x.yaml:3:28: network.maxMessageSize: cannot be 1: expected an integer from 31 to 1000000',
  ],
  [
    'duration: 9s\ncluster: { nodes: 3, replication: { n: 4 } }',
    'x.yaml:2:40: cluster.replication.n: 4 replicas need 4 nodes, but the ring has 3',
  ],
  [
    'duration: 9s\ncluster: { nodes: 3, replication: { quorum: sloppy } }',
    'x.yaml:2:45: cluster.replication.quorum: sloppy needs `hints`, because a fallback node stores writes as hints',
  ],
  [
    'duration: 9s\ncluster: { nodes: 3, replication: { hints: { countTowardW: true } } }',
    'x.yaml:2:60: cluster.replication.hints.countTowardW: applies only with `quorum: sloppy`',
  ],
  [
    'duration: 9s\ncluster:\n  nodes: 3\n  coordinator: server',
    'x.yaml:4:16: cluster.coordinator: needs a store',
  ],
  [
    'duration: 9s\ncluster: { nodes: 3, ring: operator, coordinator: client, replication: { hints: {} } }',
    'x.yaml:2:81: cluster.replication.hints: cannot be used with coordinator client: only nodes have a disk to store hints',
  ],
  [
    'duration: 9s\ncluster: { nodes: 3, ring: { policy: auto, tokens: 8, hash: course } }',
    'x.yaml:2:52: cluster.ring.tokens: ',
  ],
  [
    'duration: 9s\ncluster: { nodes: 3 }\nfaults: [{ at: 10s, crash: n1 }]',
    'x.yaml:3:16: faults[0].at: ',
  ],
  ['a: "\u001b[31m', 'x.yaml:1:'],
])('%j is rejected', (text, problem) => {
  expect(problemsIn(text)[0]).toContain(problem);
});

test.each([
  [
    'link: ^{ from: n1 }',
    'faults[0].link: has no effect without `latency`, `loss`, `duplicate`, `reorder`, `capacity`, `bandwidth`, `cut` or `hold`',
  ],
  ['clock: ^n1', 'faults[0].clock: has no effect without `drift` or `step`'],
  [
    'disk: ^n1',
    'faults[0].disk: has no effect without `slow`, `slowSync`, `stall`, `fails`, `full` or `rot`',
  ],
])('accepts { %s } with a warning', (marked, warning) => {
  const line = `faults: [{ at: 5s, ${marked} }]`;
  const bytes = new TextEncoder().encode(`${MINIMAL_SCENARIO}${line.replace('^', '')}`);
  const { scenarioFor, warnings } = readYaml('x.yaml', bytes);
  expect(scenarioFor('1').faults).toHaveLength(1);
  expect(warnings).toEqual([`x.yaml:3:${line.indexOf('^') + 1}: ${warning}`]);
});

test.each([
  ['faults: crash', ''],
  ['faults: [{ at: 5s, disk: { nodes: n1, fails: sync write } }]', ', such as [sync, write]'],
  ['faults: [{ at: 5s, disk: { nodes: n1, fails: sync never } }]', ''],
])('suggests a list only if its items are valid: %s', (text, suggestion) => {
  const [problem] = problemsIn(`${MINIMAL_SCENARIO}${text}\n`);
  expect(problem!.split('expected a list')[1]).toBe(suggestion);
});

test('rejects invalid UTF-8 and oversized files', () => {
  expect(problemsIn(Uint8Array.from([0x61, 0xff]))).toEqual([
    'x.yaml:1:2: not UTF-8 text: save the file as UTF-8',
  ]);
  const huge = new Uint8Array(1_048_577).fill(0x20);
  expect(problemsIn(huge)).toEqual([
    'x.yaml:1:1: too large: a scenario file is limited to 1048576 bytes',
  ]);
});

test('accepts a byte-order mark and CRLF line endings', () => {
  expect(scenarioOf(`\ufeff${MINIMAL_SCENARIO.replaceAll('\n', '\r\n')}`)).toEqual(
    scenarioOf(MINIMAL_SCENARIO),
  );
});

test('reports all errors at once, in source order', () => {
  const text = `duration: 60
cluster: { nods: 5, replication: { r: two } }
faults:
  - { at: 10s, crsh: n1 }
  - { at: 5x, crash: n0 }
color: red
color: red
`;
  expect(problemsIn(text).map((line) => line.split(' ')[0])).toEqual([
    'x.yaml:1:11:',
    'x.yaml:2:12:',
    'x.yaml:2:39:',
    'x.yaml:4:16:',
    'x.yaml:5:11:',
    'x.yaml:5:22:',
    'x.yaml:6:1:',
    'x.yaml:7:1:',
  ]);
});

test('reports conflicting settings together with invalid values', () => {
  const text = `duration: 60s
cluster: { nodes: 5, replication: { r: 4 } }
network: { loss: 200% }
workload: { clients: x, thinkTime: 1s, mix: { read: 50% } }
faults:
  - { at: 90s, crash: n6 }
  - { at: 5s, heal: crahs at 90s }
color: red
`;
  expect(problemsIn(text).map((line) => line.split(' ')[0])).toEqual([
    'x.yaml:2:40:',
    'x.yaml:3:18:',
    'x.yaml:4:22:',
    'x.yaml:4:45:',
    'x.yaml:6:11:',
    'x.yaml:6:23:',
    'x.yaml:7:21:',
    'x.yaml:8:1:',
  ]);
  // An invalid step does not shift the indexes of the others.
  const steps = text.replace('heal:', 'hael:');
  expect(problemsIn(steps).map((line) => line.split(' ')[1])).toEqual([
    'cluster.replication.r:',
    'network.loss:',
    'workload.clients:',
    'workload.mix:',
    'faults[0].at:',
    'faults[0].crash:',
    'faults[1].hael:',
    'color:',
  ]);
});

test('an invalid item does not hide other errors in it or in later items', () => {
  const text = `duration: 60s
cluster: { nodes: 5, replication: { n: many }, later: [n9, x, n8] }
workload:
  clients: 3
  operations:
    - { at: 90s, operation: raed, key: k, coordinator: n9 }
    - read
    - { id: o, at: 1s, operation: read, key: k, coordinator: n9 }
faults:
  - { at: 90s, crsh: n6 }
  - crash
  -
  - { at: 5x, crash: { nodes: [n9, x, n8], restartAftr: 5s } }
  - { at: 1s, every: 3s, pause: { nodes: n9 } }
  - { pause: n9 }
  - { at: 2s, partition: { groups: [[n1, x], [n2, n1]] } }
  - { at: 2s, partition: { groups: [n9] } }
  - { at: 3s, crash: { slots: [5], of: k } }
  - { at: 2s, heal: nosuch }
expect:
  - viewAgree
  - outcome: { operation: x, is: okay }
  - outcome: { operation: p, is: ok }
  - availability
`;
  expect(problemsIn(text).map((line) => line.split(' ')[1])).toEqual([
    'cluster.replication.n:',
    'cluster.later[0]:',
    'cluster.later[1]:',
    'cluster.later[2]:',
    'workload:',
    'workload.operations[0].at:',
    'workload.operations[0].operation:',
    'workload.operations[0].coordinator:',
    'workload.operations[1]:',
    'workload.operations[2].coordinator:',
    'faults[0].at:',
    'faults[0].crsh:',
    'faults[1]:',
    'faults[2]:',
    'faults[3].at:',
    'faults[3].crash.nodes[0]:',
    'faults[3].crash.nodes[1]:',
    'faults[3].crash.nodes[2]:',
    'faults[3].crash.restartAftr:',
    'faults[4]:',
    'faults[4].pause.nodes:',
    'faults[5]:',
    'faults[5].pause:',
    'faults[6].partition.groups[0][1]:',
    'faults[6].partition.groups[1][1]:',
    'faults[7].partition.groups:',
    'faults[8].crash.slots:',
    'faults[8].crash.of:',
    'faults[9].heal:',
    'expect[0]:',
    'expect[1].outcome.is:',
    'expect[3]:',
  ]);
});

test.each([
  [
    'an invalid step may be the target of a heal',
    'faults: [{ at: 5s, prtition: { groups: [n1, n2] } }, { at: 9s, heal: partition at 5s }]',
  ],
  [
    'an invalid operation may be the subject of an outcome check',
    'workload: { operations: [{ id: o, at: 5x, operation: read }, 5] }\nexpect: [{ outcome: { operation: p, is: ok } }]',
  ],
  [
    'a misspelled `replication` is not a missing store',
    'cluster: { nodes: 5, replcation: {} }\nworkload: { clients: 1, thinkTime: 1s }\nexpect: [replicated]\nfaults: [{ at: 5s, crash: { replica: primary, of: k } }]',
  ],
  [
    'the keys of an unknown distribution are not checked',
    'network: { latency: { distribution: even, min: 1ms, max: 2ms } }',
  ],
  ['an invalid tick does not invalidate durations', 'tick: 1us\nnetwork: { latency: 5us }'],
  [
    'a misspelled trigger allows the keys of every trigger',
    'faults: [{ evry: 5s, from: 9s, to: 12s, crash: n1 }]',
  ],
  ['a misspelled target allows `of`', 'faults: [{ at: 5s, crash: { replca: primary, of: k } }]'],
  [
    'an unknown check is not a duplicate',
    'expect: [viewsAgre, viewsAgree, { viewAgree: {} }, failedRemoved]',
  ],
])('reports no cascading errors: %s', (_, more) => {
  const start = more.startsWith('cluster') ? 'duration: 60s\n' : MINIMAL_SCENARIO;
  const lines = problemsIn(start + more);
  expect(lines.length).toBeGreaterThan(0);
  for (const line of lines) expect(line).toMatch(/unknown|cannot be|is missing|expected a map/);
});

test.each([
  ['clients: 1, thinkTime: 1s', 'workload: needs a store: add `replication: {}` under `cluster`'],
  ['', 'expect[0]: replicated needs a store: add `replication: {}` under `cluster`'],
])('reports everything that needs a store: workload { %s }', (workload, problem) => {
  const text = `duration: 60s
cluster: { nodes: 5 }
workload: { ${workload} }
expect: [replicated, acknowledgedWritesSurvive, viewsAgree]
expectFailure: [deletesStayDeleted, { availability: { atLeast: 1% } }, { outcome: { operation: x, is: ok } }]
faults:
  - { at: 1s, crash: { replica: primary, of: k } }
  - { at: 2s, crash: { replicas: 2, of: k } }
  - { at: 3s, link: { cut: true, from: { noReplicaOf: k }, to: { coordinatorOf: k } } }
`;
  const lines = problemsIn(text);
  expect(lines.join('\n')).toContain(problem);
  expect(lines.filter((line) => line.includes('store')).map((line) => line.split(' ')[1])).toEqual([
    ...(workload === '' ? [] : ['workload:']),
    'expect[0]:',
    'expect[1]:',
    'expectFailure[0]:',
    'expectFailure[1]:',
    'expectFailure[2]:',
    'faults[0].crash.replica:',
    'faults[1].crash.replicas:',
    'faults[2].link.from.noReplicaOf:',
    'faults[2].link.to.coordinatorOf:',
  ]);
});

test('rejects the same check in `expect` and `expectFailure`', () => {
  const checks = '[{ messageLoad: { atMost: 5/s } }, { messageLoad: { atMost: 6/s } }]';
  const text = `${MINIMAL_SCENARIO}expect: ${checks}\nexpectFailure: [{ messageLoad: { atMost: 5/s } }]`;
  expect(problemsIn(text)).toEqual([
    'x.yaml:4:17: expectFailure[0]: messageLoad is listed twice with the same parameters',
  ]);
});

test('`outcome` must name an operation, unless the course workload generates them', () => {
  const expected = 'expect: [{ outcome: { operation: reed, is: ok } }]';
  const operations = '[{ id: read, at: 1s, operation: read, key: k }]';
  expect(
    problemsIn(`${MINIMAL_SCENARIO}workload: { operations: ${operations} }\n${expected}`),
  ).toEqual([
    'x.yaml:4:34: expect[0].outcome.operation: no operation has the id "reed", did you mean read?',
  ]);
  const course = 'tick: course\nduration: 700 ticks\ncluster: { nodes: 10, replication: {} }\n';
  expect(problemsIn(`${course}workload: { course: READ }\n${expected}`)).toEqual([]);
});

test('reports at most 50 errors', () => {
  const text = `${MINIMAL_SCENARIO}${Array.from({ length: 200 }, (_, i) => `x${i}: 1\n`).join('')}`;
  const lines = problemsIn(text);
  expect(lines).toHaveLength(51);
  expect(lines.at(-1)).toBe('x.yaml: 150 more problems');
});

test('errors contain no control characters', () => {
  const text = `${MINIMAL_SCENARIO}"\\e[31m\\n": 1\nfaults: [{ at: "\\e[1m", crash: "\\r" }]`;
  const lines = problemsIn(text);
  expect(lines).toHaveLength(3);
  // eslint-disable-next-line no-control-regex -- control characters are what this checks for
  expect(lines.join('')).not.toMatch(/[\u0000-\u001f]/);
});

describe('the store', () => {
  const storeOf = (replication: string, tick = '1ms') => {
    const ticks = tick === 'course' ? 'duration: 900 ticks' : 'duration: 60s';
    const text = `tick: ${tick}\n${ticks}\ncluster: { nodes: 5, replication: ${replication} }\n`;
    return scenarioOf(text).cluster.store;
  };
  const COUNTS = { replicas: 3, readQuorum: 2, writeQuorum: 2 };
  const TIMES = { operationTimeoutTicks: 500, offerRetryTicks: 200, clock: 'hybrid' };

  test.each<[string, object]>([
    ['{}', {}],
    ['{ quorum: strict }', { quorum: 'strict' }],
    [
      '{ quorum: sloppy, hints: { countTowardW: true } }',
      { quorum: 'sloppy', hints: { windowTicks: 10_000, countTowardW: true } },
    ],
    ['{ hints: {} }', { hints: { windowTicks: 10_000, countTowardW: false } }],
    ['{ hints: { window: 3s } }', { hints: { windowTicks: 3000, countTowardW: false } }],
    ['{ readRepair: blocking }', { readRepair: 'blocking' }],
    ['{ clock: hybrid, ties: arrival }', { clock: 'hybrid', ties: 'arrival' }],
    ['{ tombstoneGrace: 10s, dedupe: false }', { graceTicks: 10_000, dedupe: false }],
  ])('%s is %j', (replication, settings) => {
    expect(storeOf(replication)).toEqual({ ...COUNTS, ...TIMES, ...settings });
  });

  test('the hint window defaults to 100 ticks with `tick: course`', () => {
    expect(storeOf('{ hints: {} }', 'course')?.hints).toEqual({
      windowTicks: 100,
      countTowardW: false,
    });
  });

  test.each([
    ['{ n: 3, r: 1, quorum: strict }', 'strict needs R + W > N'],
    ['{ n: 3, w: 4 }', 'cluster.replication.w: cannot be "4": must be at most 3, because n is 3'],
    ['{ n: 6 }', '6 replicas need 6 nodes, but the ring has 5'],
    [
      '{ quorum: sloppy }',
      'cluster.replication.quorum: sloppy needs `hints`, because a fallback node stores writes as hints',
    ],
    [
      '{ hints: { countTowardW: true } }',
      'cluster.replication.hints.countTowardW: applies only with `quorum: sloppy`',
    ],
    ['{ hints: { window: 0s } }', 'cluster.replication.hints.window: cannot be "0s"'],
    ['{ hints: { window: -1s } }', 'cluster.replication.hints.window: cannot be "-1s"'],
    ['{ tombstoneGrace: -1s }', 'cluster.replication.tombstoneGrace: cannot be "-1s"'],
    ['{ quorum: losse }', 'cluster.replication.quorum: cannot be "losse"'],
    ['{ dedupe: perhaps }', 'cluster.replication.dedupe: cannot be "perhaps"'],
  ])('%s is rejected: %s', (replication, problem) => {
    const text = `duration: 60s\ncluster: { nodes: 5, replication: ${replication} }\n`;
    expect(problemsIn(text)[0]).toContain(problem);
  });

  test.each([
    [
      '{ at: 6s, operation: put, key: k, value: v, ttl: -1s }',
      'workload.operations[0].ttl: cannot be "-1s": must be positive',
    ],
    [
      '{ at: 6s, operation: put, key: k, value: v, ttl: 5s..-1s }',
      'workload.operations[0].ttl: cannot be "5s..-1s": must be positive',
    ],
    [
      '{ at: -6s, operation: read, key: k }',
      'workload.operations[0].at: cannot be "-6s": must not be negative',
    ],
    [
      '{ at: 6s, operation: put, key: k, value: v, ttl: -1 }',
      'workload.operations[0].ttl: cannot be "-1": expected a duration such as 15s or 2.5ms, or a range such as 5s..10s',
    ],
    ['{ at: 6s, operation: put, key: k, value: v, ttl: 0s }', 'ttl: cannot be "0s"'],
    [
      '{ at: 6s, operation: delete, key: k, ttl: 1s }',
      'workload.operations[0].ttl: applies only to create, update, put, setIfAbsent and compareAndSet',
    ],
    ['{ at: 6s, operation: put, key: k, value: v, quorum: 4 }', 'quorum: cannot be 4'],
    [
      '{ at: 6s, operation: put, key: "\\0k", value: v }',
      'workload.operations[0]: a key cannot start with U+0000, which is reserved for system records',
    ],
  ])('an operation %s is rejected: %s', (operation, problem) => {
    expect(problemsIn(`${MINIMAL_SCENARIO}workload: { operations: [${operation}] }`)[0]).toContain(
      problem,
    );
  });

  test.each([
    [
      `key: ${'k'.repeat(1025)}`,
      'key length in bytes: cannot be 1025: expected an integer from 1 to 1024',
    ],
    ['key: k, quorum: 4', 'quorum: cannot be 4: expected an integer from 1 to 3'],
  ])('reports an invalid operation at its own line: %#', (words, problem) => {
    const operations = `[\n  { at: 5s, operation: read, key: a },\n  { at: 6s, operation: put, ${words} }\n ]`;
    const [found, ...more] = problemsIn(
      `${MINIMAL_SCENARIO}workload:\n operations: ${operations}\n`,
    );
    const line = MINIMAL_SCENARIO.split('\n').length + 3;
    expect(found).toContain(`x.yaml:${line}:3: workload.operations[1]: ${problem}`);
    expect(more).toEqual([]);
  });

  test('reads TTL, timestamp and quorum options of clients and operations', () => {
    const { workload } = scenarioOf(`${MINIMAL_SCENARIO}
workload:
  clients: 2
  thinkTime: 1s
  mix: { read: 50%, put: 50% }
  ttl: 3s
  stamp: client
  operations: [{ at: 6s, operation: put, key: k, value: v, quorum: 1, ttl: 2s }]
`);
    const { clients, operations } = workload as Script;
    expect(clients).toMatchObject({
      mix: { read: 0.5, update: 0, delete: 0, put: 0.5 },
      ttlTicks: 3000,
      stamp: 'client',
    });
    expect(operations).toMatchObject([{ operation: 'put', quorum: 1, ttlTicks: 2000 }]);
  });
});
