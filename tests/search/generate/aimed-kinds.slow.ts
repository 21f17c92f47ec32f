import { cluster, type FaultKindName } from '../../../src';
import { validateScenario } from '../../../src/scenario/builder/cluster';
import { AIMED_KINDS } from '../../../src/search/generate/cluster/aimed-kinds';
import { generate } from '../../../src/search/generate/generate-scenario';
import { auditCheck } from '../../support/audit-explanation';
import { trialSeeds } from '../../support/trials';
import { runGenerated } from '../run-generated';
import { durableStore } from './durable-store';
import { SAFE } from './safe-scenario';

const SEEDS = Array.from({ length: 30 }, (_, i) => String(i + 1));

function failuresOf(
  bug: Parameters<typeof durableStore>[0],
  kinds?: FaultKindName[],
  seeds = SEEDS,
) {
  const written = cluster(
    {
      nodes: 3,
      membership: 'swim',
      replication: {},
      duration: '10s',
      network: { latency: { distribution: 'uniform', min: '1ms', max: '10ms' } },
      disk: { fsync: '5ms' },
      workload: {
        clients: 3,
        from: '500ms',
        ratePerClient: '5/s',
        keys: 2,
        mix: { read: '50%', put: '50%' },
        // The store would apply a retried put twice.
        retries: 0,
      },
      expect: ['linearizable'],
    },
    { store: durableStore(bug) },
  );
  return seeds.flatMap((seed) => {
    const { unmet, scenario } = runGenerated(written, seed, { kinds });
    return unmet.length === 0 ? [] : { seed, scenario };
  });
}

test('a correct quorum store passes', () => {
  const failures = failuresOf(undefined, undefined, trialSeeds(SEEDS.length));
  expect(failures.map(({ seed }) => seed)).toEqual([]);
});

test('acknowledging before the fsync fails one seed in ten, with an explanation', () => {
  const failures = failuresOf('ack before fsync');
  expect(failures.length).toBeGreaterThanOrEqual(SEEDS.length / 10);
  expect(auditCheck(failures[0]!.scenario, failures[0]!.seed, 'linearizable')).toEqual([]);
});

test('a store that accepts replies to an earlier boot fails', () => {
  expect(failuresOf('reused request IDs', ['restart', 'delay']).length).toBeGreaterThan(1);
});

test.each(['recovery', 'episodes'])('%s runs get valid faults of every aimed kind', (wanted) => {
  const all = Array.from({ length: 150 }, (_, i) => generate(SAFE, String(i)));
  const runs = all.filter(({ shape }) => shape === wanted);
  for (const { scenario } of runs) validateScenario(scenario);
  const isMissing = (name: string) => !runs.some(({ kinds }) => kinds.get(name)?.length);
  expect(Object.keys(AIMED_KINDS).filter(isMissing)).toEqual([]);
});

test('power failures slow no disk unless `slow-disk` is selected', () => {
  const runs = SEEDS.map((seed) => generate(SAFE, seed, { kinds: ['power-failure'] }));
  const steps = runs.flatMap(({ scenario }) => scenario.faults);
  expect(steps.some((step) => 'when' in step)).toBe(true);
  expect(steps.filter((step) => 'disk' in step)).toEqual([]);
});
