import type { Choices } from '../choices';
import { compareWithDefinitions } from '../compare';
import { logOf, verdictsOf } from '../logs';
import { recovers } from './recovers';

/** Three nodes near their capacity, which often fail to recover, or never carry their load. */
function busyCluster(random: Choices) {
  const lasting = () => random.maybe(85, { for: `${random.between(1, 6)}s` });
  const fault = () => ({
    at: `${random.between(3, 14)}s`,
    ...random.pick([
      { slow: { random: random.between(2, 3), by: random.between(2, 9), ...lasting() } },
      { surge: { by: random.between(2, 4), for: '2s' } },
      { pause: { nodes: random.pick([['n1', 'n2'], ['c1']]), ...lasting() } },
      { crash: { nodes: random.pick(['n2', 'c2']), ...random.maybe(60, { restartAfter: '2s' }) } },
    ]),
  });
  const isProduction = random.chance(20);
  return {
    duration: `${random.pick([30, 40, 60])}s`,
    cluster: {
      nodes: 3,
      ...(isProduction ? { preset: 'production' } : { membership: 'swim', replication: {} }),
      cpu: { perMessage: `${random.between(4, 18)}ms`, ...random.maybe(40, { queue: 15 }) },
    },
    ...random.maybe(15, { network: { loss: '2%' } }),
    workload: {
      clients: 2,
      ...(isProduction && { libraryClients: 1 }),
      ...random.pick([{ ratePerClient: '9/s' }, { ratePerClient: '11/s' }, { thinkTime: '50ms' }]),
      mix: { read: '50%', put: '50%' },
      from: '1s',
      ...random.maybe(20, { to: '28s' }),
      timeout: random.pick(['400ms', '1s', '1200ms']),
      retries: random.pick([0, 3]),
    },
    faults: Array.from({ length: random.between(1, 2) }, (_, i) => ({ id: `f${i}`, ...fault() })),
  };
}

/** An outage that ends by itself, some seconds after its trigger. */
const BACKLOG = `duration: 40s
cluster: { nodes: 3, membership: swim, replication: {}, cpu: { perMessage: 10ms } }
workload: { clients: 2, ratePerClient: 10/s, from: 1s, retries: 0 }
faults: [{ at: 6s, surge: { by: 10, for: 1s } }]`;

/** Every operation is still answered, but far fewer begin. */
const THROTTLED = BACKLOG.replace('ratePerClient: 10/s', 'thinkTime: 50ms').replace(
  /surge: .*?\}/,
  'slow: { random: 3, by: 6 }',
);

test.each([
  ['pass', '{ at: 0s, surge: { by: 4, for: 4s } }'],
  ['fail', '{ at: 0s, surge: { by: 4 } }, { at: 4s, slow: { random: 3, by: 60 } }'],
])('the earlier rate counts in full only while its surge lasts: %s for %s', (verdict, faults) => {
  const log = logOf(`duration: 15s
cluster: { nodes: 3, membership: swim, replication: {}, cpu: { perMessage: 300us } }
workload: { clients: 2, thinkTime: 100ms, from: 2s }
faults: [${faults}]`);
  const check = { check: 'recovers', withinTicks: 0 } as const;
  expect([verdictsOf(log, [check])[0]!.verdict, recovers(log, check)]).toEqual([verdict, verdict]);
});

test.each(['resume: n1', 'backup: n1'])('the step %s is no fault to recover from', (step) => {
  const log = logOf(`duration: 16s
cluster: { nodes: 3, preset: production }
workload: { clients: 2, ratePerClient: 10/s, from: 1s }
faults: [{ at: 5s, ${step} }]`);
  const check = { check: 'recovers', withinTicks: 0 } as const;
  expect([verdictsOf(log, [check])[0]!.verdict, recovers(log, check)]).toEqual([
    'unknown',
    'unknown',
  ]);
});

compareWithDefinitions({
  definitions: { recovers },
  sources: {
    'a busy cluster': { seeds: 4, log: (seed, choices) => logOf(busyCluster(choices), seed) },
    'a throttled closed loop': { seeds: 1, log: (seed) => logOf(THROTTLED, seed) },
    'a backlog': { seeds: 1, log: (seed) => logOf(BACKLOG, seed) },
  },
  thresholds: {
    'recovers.within': {
      check: (withinTicks) => ({ check: 'recovers', withinTicks }),
      range: () => [0, 15_000],
    },
  },
});
