import { replayScenario } from '../../src/history/replay-scenario';
import { cluster, runScenario } from '../../src/index';
import '../../src/jest';
import { toYaml } from '../../src/scenario/formats/yaml/write';
import { problemsIn, scenarioOf } from '../support/yaml-files';
import { clusterInTicks } from '../support/cluster-in-ticks';

const STORE = { nodes: 3, duration: '8s', membership: 'swim', replication: {} } as const;
const LOAD = { clients: 2, ratePerClient: '10/s', from: '1s' } as const;
const MESSAGES = { seed: '1', events: 'messages' } as const;

test('the largest active slowdown applies, and only to its nodes', () => {
  const scenario = cluster({ ...STORE, cpu: { perMessage: '200us' }, workload: LOAD })
    .at('2s')
    .slow({ nodes: 'n1', by: 2.5 })
    .heal('6s')
    .at('3s')
    .slow({ nodes: ['n1', 'n2'], by: 4, for: '1s' });
  const { events } = runScenario(scenario, MESSAGES);
  const serviceTimes = (node: string) =>
    [1500, 2500, 3500, 4500, 6500].map(
      (tick) =>
        events.where({ kind: 'delivered', node }).find(({ time }) => time > tick)!.serviceTicks,
    );
  expect(serviceTimes('n1')).toEqual([0.2, 0.5, 0.8, 0.5, 0.2]);
  expect(serviceTimes('n2')).toEqual([0.2, 0.2, 0.8, 0.2, 0.2]);
  expect(new Set(serviceTimes('c1'))).toEqual(new Set([undefined]));
});

test.each([
  ['an open loop', { ratePerClient: '10/s' }, 20, 1000],
  ['a closed loop', { thinkTime: '1s' }, 10, 20_000],
  ['clients whose next request is far off', { ratePerClient: '1/10s' }, 2000, 1000],
  ['more than one request per tick', { ratePerClient: '1/s' }, 4000, 50],
] as const)('a surge multiplies the rate of %s', (_, pace, by, ticks) => {
  const workload = { clients: 2, from: '1s', ...pace } as const;
  const scenario = cluster({ ...STORE, duration: `${ticks + 3000}ms`, workload })
    .at('2s')
    .surge({ by, for: `${ticks}ms` });
  const asked = runScenario(scenario, { seed: '1' }).events.where({ kind: 'asked' });
  const during = asked.filter(({ time }) => time > 2000 && time <= 2000 + ticks).length;
  // Each case expects 400 requests, with a standard deviation of 20 to 45.
  expect(Math.abs(during - 400)).toBeLessThan(90);
  expect(asked.length - during).toBeLessThan(60);
});

test.each([0, 10])('a retry budget of %d percent allows that share of retries', (percent) => {
  const { failed, retries } = outage(`${percent}%`, '1s');
  expect(failed).toBeGreaterThan(100);
  expect(retries).toBe(Math.floor((failed * percent) / 100));
});

test('a client saves up at most 10 retries', () => {
  const { failed, retries } = outage('50%', '4s');
  expect(retries).toBeGreaterThan(failed / 2);
  expect(retries).toBeLessThanOrEqual(failed / 2 + 10);
});

function outage(retryBudget: `${number}%`, at: `${number}s`) {
  const workload = {
    clients: 1,
    ratePerClient: '40/s',
    from: '1s',
    to: '5s',
    timeout: '50ms',
    retryBudget,
  } as const;
  const scenario = cluster({ ...STORE, workload })
    .at(at)
    .crash(['n1', 'n2', 'n3']);
  const { events } = runScenario(scenario, MESSAGES);
  const ends = events.where({ kind: 'answered' });
  return {
    failed: ends.filter(({ outcome }) => outcome === 'unknown').length,
    retries: events.where({ kind: 'sent', node: 'c1' }).length - ends.length,
  };
}

test.each([{}, { preset: 'production' }] as const)(
  'with membershipFirst, probes pass the queue (%j)',
  (preset) => {
    const longestWait = (membershipFirst: boolean) => {
      const cpu = { perMessage: '2ms', membershipFirst } as const;
      const scenario = cluster({ ...STORE, ...preset, cpu, workload: LOAD })
        .at('2s')
        .slow({ random: 3, by: 25 });
      const delivered = runScenario(scenario, MESSAGES).events.where({ kind: 'delivered' });
      return Math.max(
        ...delivered.filter(({ type }) => type === 'ping').map(({ waitTicks }) => waitTicks!),
      );
    };
    expect(longestWait(true)).toBeLessThan(150);
    expect(longestWait(false)).toBeGreaterThan(300);
  },
);

test('a run with every kind of client stays linearizable, and replays from its plan and its file', () => {
  const run = runScenario(
    scenarioOf(`duration: 8s
cluster: { nodes: 3, preset: production, cpu: { perMessage: 2.5ms, perKilobyte: 7us, queue: 8 } }
workload: { clients: 3, libraryClients: 1, grpcClients: 1, ratePerClient: 5/s, from: 1s, retryBudget: 20% }
faults:
  - { every: 2s, from: 2s, slow: { random: 2, by: 1.5..9, for: 1s } }
  - { every: 3s, from: 2s, surge: { by: 1.5..3, for: 1s } }
  - { at: 2500ms, pause: { nodes: n1, for: 1s } }
  - { at: 4500ms, crash: { nodes: n2, restartAfter: 1s } }`),
    { seed: '1' },
  );
  expect(run.counts.network.dropped['queue full']).toBeGreaterThan(0);
  expect(run).linearizable();
  const replayed = scenarioOf(toYaml(replayScenario(run)));
  expect(runScenario(replayed, { seed: '1' }).fingerprint).toBe(run.fingerprint);
});

test.each([
  ['', 'faults: [{ at: 1s, slow: n1 }]', 'add `cpu: { perMessage: 1ms }` under `cluster`'],
  ['', 'faults: [{ at: 1s, surge: { by: 2 } }]', '`surge` needs `clients` under `workload`'],
  ['cpu: {}', '', 'perMessage'],
  ['cpu: { perMessage: 1ms, queue: 0 }', '', 'an integer from 1 to'],
  [
    'cpu: { perMessage: 1ms }',
    'faults: [{ at: 1s, slow: { nodes: n1, by: 0.5 } }]',
    'a number from 1 to',
  ],
  [
    'cpu: { perMessage: 1ms }',
    'schedule: { steps: [] }',
    'cluster.cpu: cannot be combined with `schedule`',
  ],
  [
    'cpu: { perMessage: 1ms }',
    'apps: [{ name: api, run: api.js }]',
    'cannot limit the speed of servers',
  ],
])('`%s` with `%s` is an error', (cpu, rest, problem) => {
  expect(problemsIn(`duration: 5s\ncluster: { nodes: 3, ${cpu} }\n${rest}`)).toEqual([
    expect.stringContaining(problem),
  ]);
});

test('options in ticks are validated too', () => {
  expect(() => clusterInTicks({ nodes: 3, cpu: { perMessageTicks: -1 } })).toThrow(
    'perMessageTicks',
  );
});
