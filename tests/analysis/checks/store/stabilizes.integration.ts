/** The edges of `stabilizes`, on a store whose records follow a script. Its replicas are its first three members. */

import { Expectations } from '../../../../src/analysis/checks/expectations';
import { createApplication } from '../../../../src/application/create-application';
import { cluster, keyValueStore, type Scenario, simulation } from '../../../../src/index';

const ALL = [1, 2, 3];
const TOMBSTONE = Symbol('tombstone');
const NOTHING = Symbol('nothing');

/** From this second on, the nodes have this record of the key. */
type Step = readonly [second: number, nodes: number[], record: string | symbol];

interface Story {
  /** Each takes 2 s, and stores nothing. The outcome of the value `unknown` is unknown. */
  readonly writes: readonly (readonly [second: number, value: string | symbol, ttl?: string])[];
  readonly records: readonly Step[];
  readonly faults?: readonly object[];
  readonly network?: object;
  /** The number of other keys on each node. */
  readonly padding?: number;
}

function scenarioOf({ writes, records, faults = [], network = {}, padding = 0 }: Story): Scenario {
  const store = keyValueStore({
    name: 'scripted',
    transparent: true,
    messages: {},
    create(host) {
      const stored = new Map<string, string | undefined>();
      for (let i = 0; i < padding; i++) stored.set(`other${i}`, undefined);
      for (const [second, nodes, record] of records) {
        // A record follows the write of its second.
        const delay = 100 * second + 1 - host.wallNow();
        if (delay < 0 || !nodes.includes(host.self)) continue;
        host.setTimer(delay, () => {
          if (record === NOTHING) stored.delete('k');
          else stored.set('k', typeof record === 'string' ? record : undefined);
        });
      }
      return {
        stored: () => stored,
        replicasOf: () => host.members().toSorted().slice(0, 3),
        plant: (key, value) => void stored.set(key, value),
        onMessage: jest.fn(),
        onOperation({ value }, respond) {
          host.setTimer(200, () => {
            respond(value === 'unknown' ? 'unknown' : 'ok');
          });
        },
      };
    },
  });
  const operations = writes.map(([second, value, ttl]) => ({
    at: `${second}s`,
    key: 'k',
    coordinator: 'n1',
    ...(typeof value === 'string' ? { operation: 'put', value } : { operation: 'delete' }),
    ...(ttl && { ttl }),
  }));
  const options = {
    nodes: 4,
    tick: '10ms',
    duration: '150s',
    membership: { protocol: 'swim', healInterval: '1s' },
    replication: { offerRetry: '500ms', timeout: '3s' },
    network: { latency: '10ms', ...network },
    workload: { operations },
    faults,
    expect: ['stabilizes'],
  };
  return cluster(options as never, { store });
}

/** Returns the verdict, or the code of a failure. A stepped test must agree. */
function verdictOf(story: Story): string {
  const scenario = scenarioOf(story);
  const checks = new Expectations(scenario);
  const application = createApplication(scenario, '1', checks.sinks);
  application.advance();
  const [{ verdict }, [problem]] = checks.evaluate(application.run())[0]!;
  const sim = simulation(scenario, { seed: 1 });
  for (let tick = 1; tick < scenario.durationTicks; tick += 730) sim.runUntil(tick);
  expect(sim.finish().expected[0]!.verdict).toEqual(verdict);
  return verdict.verdict === 'fail' ? problem!.code : verdict.verdict;
}

const V1: Story = { writes: [[10, 'v1']], records: [[10, ALL, 'v1']] };
const DELETED: Story = {
  writes: [...V1.writes, [20, TOMBSTONE]],
  records: [...V1.records, [20, ALL, TOMBSTONE]],
};

function after(first: Story, { writes = [], records = [], ...rest }: Partial<Story>): Story {
  return { ...rest, writes: [...first.writes, ...writes], records: [...first.records, ...records] };
}

/** n2 replaces v1 with the value of another write. */
const replacedBy = (second: number, value: string, faults: object[] = []) =>
  after(V1, { writes: [[second, value]], records: [[30, [2], value]], faults });
const clockStep = (step: string) => [{ at: '1s', clock: { nodes: 'n3', step } }];
const crash = (nodes: string | string[], more = {}) => ({ at: '30s', crash: { nodes, ...more } });
const wipeAll = crash(['n1', 'n2', 'n3'], { restartAfter: '1s', wipe: true });
const handedOffAt = (second: number) =>
  after(V1, {
    records: [
      [10, [4], 'v1'],
      [second, [4], NOTHING],
    ],
    faults: [wipeAll],
  });

test.each<[string, string, Story]>([
  ['all replicas keep a write', 'pass', V1],
  ['a write never reached all replicas', 'unknown', { ...V1, records: [[10, [1, 2], 'v1']] }],
  ['a new replica gets no copy', 'missingCopy', after(V1, { faults: [crash('n2')] })],
  [
    'a new replica gets its copy',
    'pass',
    after(V1, { faults: [crash('n2')], records: [[40, [4], 'v1']] }),
  ],

  ['a replica has a later write', 'pass', replacedBy(20, 'v2')],
  ['a replica has a concurrent write', 'pass', replacedBy(9, 'v0')],
  ['a replica has an earlier write', 'oldCopy', replacedBy(5, 'v0')],
  ['a replica has an earlier write of unknown outcome', 'pass', replacedBy(5, 'unknown')],
  ['the earlier write is within the clock skew', 'pass', replacedBy(5, 'v0', clockStep('3s'))],
  ['the earlier write is beyond the clock skew', 'oldCopy', replacedBy(5, 'v0', clockStep('2s'))],
  [
    'a replica has a planted write',
    'pass',
    after(V1, {
      faults: [{ at: '5s', plant: { nodes: 'n4', key: 'k', value: 'planted' } }, crash('n2')],
    }),
  ],

  ['every holder drops the key', 'dropped', after(V1, { records: [[20, ALL, NOTHING]] })],
  [
    'a fault takes down the last holder',
    'unknown',
    after(V1, { records: [[20, [1, 3], NOTHING]], faults: [{ at: '21s', crash: 'n2' }] }),
  ],
  ['a fault wipes all holders', 'unknown', after(V1, { faults: [wipeAll] })],
  [
    'a fault wipes all holders but one',
    'missingCopy',
    after(V1, { faults: [crash(['n2', 'n3'], { restartAfter: '1s', wipe: true })] }),
  ],
  [
    'a node crashes just after the holders have dropped the key',
    'dropped',
    after(V1, { records: [[29, ALL, NOTHING]], faults: [crash('n2')] }),
  ],

  [
    'the only survivor has a write that may be older',
    'unknown',
    after(V1, { writes: [[5, 'unknown']], records: [[5, [4], 'unknown']], faults: [wipeAll] }),
  ],
  [
    'the only survivor has such a write, which a replica has ranked higher',
    'missingCopy',
    after(V1, { writes: [[5, 'unknown']], records: [[15, [3, 4], 'unknown']], faults: [wipeAll] }),
  ],
  [
    'the only survivor has a later write',
    'missingCopy',
    after(V1, { writes: [[20, 'v2']], records: [[20, [4], 'v2']], faults: [wipeAll] }),
  ],
  [
    'the only survivor has a tombstone that may be older',
    'unknown',
    after(DELETED, {
      writes: [[5, TOMBSTONE]],
      records: [
        [5, [4], TOMBSTONE],
        [35, [2], 'v1'],
      ],
      faults: [wipeAll],
    }),
  ],
  [
    'the only survivor has the tombstone of the only delete',
    'oldCopy',
    after(DELETED, {
      records: [
        [20, [4], TOMBSTONE],
        [35, [2], 'v1'],
      ],
      faults: [wipeAll],
    }),
  ],
  ['a former replica drops the key before it knows of the losses', 'unknown', handedOffAt(30)],
  ['it drops the key when it knows of them', 'dropped', handedOffAt(45)],
  [
    'it drops the key when fewer copies than all were lost',
    'dropped',
    after(handedOffAt(30), {
      records: [[30, [3], NOTHING]],
      faults: [crash(['n1', 'n2'], { restartAfter: '1s', wipe: true })],
    }),
  ],

  ['a new replica gets no tombstone', 'pass', after(DELETED, { faults: [crash('n2')] })],
  [
    'a new replica has the deleted value',
    'oldCopy',
    after(DELETED, { records: [[15, [4], 'v1']], faults: [crash('n2')] }),
  ],
  [
    'a value returns after a delete that left no tombstones',
    'pass',
    after(V1, {
      writes: [[20, TOMBSTONE]],
      records: [
        [20, ALL, NOTHING],
        [40, ALL, 'v1'],
      ],
    }),
  ],
  [
    'a value returns after a purge',
    'unknown',
    after(DELETED, {
      records: [
        [40, ALL, NOTHING],
        [50, ALL, 'v1'],
      ],
    }),
  ],
  [
    'a key is dropped that was written after its delete',
    'missingCopy',
    after(DELETED, {
      writes: [[30, 'v2']],
      records: [
        [30, ALL, 'v2'],
        [50, [2], NOTHING],
      ],
    }),
  ],
  [
    'a deleted value returns, and the key had an earlier purge',
    'oldCopy',
    after(DELETED, {
      writes: [
        [40, 'v2'],
        [50, TOMBSTONE],
      ],
      records: [
        [30, ALL, NOTHING],
        [40, ALL, 'v2'],
        [50, ALL, TOMBSTONE],
        [60, [2], 'v2'],
      ],
    }),
  ],
  [
    'a value expires',
    'pass',
    { writes: [[10, 'v1', '30s']], records: [...V1.records, [40, ALL, NOTHING]] },
  ],
  [
    'a value is dropped long before it expires',
    'dropped',
    { writes: [[10, 'v1', '100s']], records: [...V1.records, [40, ALL, NOTHING]] },
  ],

  [
    'a later write repairs the key by accident',
    'missingCopy',
    after(V1, { faults: [crash('n2')], writes: [[120, 'v2']], records: [[120, [1, 3, 4], 'v2']] }),
  ],
  [
    'that happens after a period of loss',
    'missingCopy',
    after(V1, {
      network: { loss: { probability: '0.1%', from: '20s', to: '90s' } },
      faults: [crash('n2')],
      writes: [
        [80, 'unknown'],
        [140, 'v2'],
      ],
      records: [[140, [1, 3, 4], 'v2']],
    }),
  ],
  [
    'the new replica stays paused',
    'unknown',
    after(V1, { faults: [{ at: '20s', pause: 'n4' }, crash('n2')], records: [[40, [3], NOTHING]] }),
  ],
  [
    'the new replica stays cut off',
    'unknown',
    after(V1, { faults: [{ at: '20s', link: { to: 'n4', loss: '1%' } }, crash('n2')] }),
  ],
  [
    'the copy arrives in time, in a store that is too large for exact looks',
    'pass',
    after(V1, {
      padding: 2000,
      faults: [crash('n2', { restartAfter: '1s' })],
      records: [[44, [2], 'v1']],
    }),
  ],
  [
    'a new replica of such a store gets no copy',
    'missingCopy',
    after(V1, { padding: 300, faults: [crash('n2')] }),
  ],
  [
    'a value returns to such a store after a purge that no sample saw',
    'unknown',
    after(DELETED, {
      padding: 2000,
      records: [
        [40, ALL, NOTHING],
        [41, ALL, 'v1'],
      ],
    }),
  ],
])('if %s, the result is %s', (_, expected, story) => {
  expect(verdictOf(story)).toBe(expected);
});
