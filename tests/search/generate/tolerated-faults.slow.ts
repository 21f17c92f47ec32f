import { FAULT_NAMES, kindOf, risksOf } from '../../../src/scenario/model/fault-traits';
import type { Scenario } from '../../../src/scenario/model/scenario';
import {
  type GenerateOptions,
  generateScenario,
} from '../../../src/search/generate/generate-scenario';
import { promisesAvailability } from '../../../src/search/generate/cluster/run-shape';
import { scenarioOf } from '../../support/yaml-files';

function production(settings: string, retries = 0, faults = '') {
  return scenarioOf(`duration: 16s
cluster: { nodes: 5, preset: production, ${settings} }
workload: { clients: 2, thinkTime: 200ms, retries: ${retries}, stamp: coordinator }
faults: [${faults}]
expect: [linearizable]`);
}

function generatedSteps(scenario: Scenario, options?: GenerateOptions) {
  const seeds = Array.from({ length: 60 }, (_, i) => String(i));
  return seeds.flatMap((seed) => generateScenario(scenario, seed, options).faults);
}

test.each([
  ['outages', 'replication: { quorum: sloppy }, storage: { kind: log, fsync: never }', 0],
  ['delays', 'replication: { quorum: sloppy }', 0],
  ['delays', 'replication: { atomic: false }', 2],
  ['clocks', 'replication: { clock: wall }', 0],
  ['disks', 'storage: { kind: log, fsync: never }', 0],
  ['ringChanges', 'ring: { pending: none }', 0],
] as const)('no part of a generated fault risks %s with `%s`', (risk, settings, retries) => {
  const risky = (beyond: boolean) =>
    generatedSteps(production(settings, retries), { beyond })
      .filter((step) => risksOf(step).includes(risk) && !step.id.includes('disconnect'))
      .map(({ id }) => id);
  expect(risky(false)).toEqual([]);
  expect(risky(true)).not.toEqual([]);
});

test('every kind of step is generated, unless there is a reason not to', () => {
  const generated = new Set(
    ['', 'cpu: { perMessage: 1ms }']
      .flatMap((settings) => generatedSteps(production(settings)))
      .map(kindOf),
  );
  const exempt = [
    // `for` and `loss` replace these.
    ...['resume', 'heal', 'lose'],
    // It loses writes.
    'forceRemove',
    // These set up by hand what lost messages and periodic repair bring about.
    ...['plant', 'repair'],
    // These need users' code.
    ...['interrupt', 'upgrade', 'act'],
  ];
  expect(FAULT_NAMES.filter((kind) => !generated.has(kind))).toEqual(exempt);
});

describe('without the clock guard', () => {
  const UNGUARDED = 'replication: { clockGuard: false }';

  test('clocks step beyond maxClockOffset only on request', () => {
    const largest = (options: GenerateOptions) =>
      Math.max(
        ...generatedSteps(production(UNGUARDED), options).flatMap((step) =>
          'clock' in step ? (step.stepTicks ?? []) : [],
        ),
      );
    expect(largest({})).toBeGreaterThan(0);
    expect(largest({})).toBeLessThanOrEqual(10_000);
    expect(largest({ beyond: true })).toBeGreaterThan(10_000);
  });

  test("the scenario's own large step rules out the availability check", () => {
    const promises = (settings: string, step: string) =>
      promisesAvailability(
        production(settings, 0, `{ at: 3s, clock: { nodes: n1, step: ${step} } }`),
      );
    expect(promises(UNGUARDED, '300s')).toBe(false);
    expect(promises(UNGUARDED, '1s')).toBe(true);
    expect(promises('', '300s')).toBe(true);
  });
});
