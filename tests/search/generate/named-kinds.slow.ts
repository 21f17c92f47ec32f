import { cluster, type FaultKindName, keyValueStore } from '../../../src';
import { settleTicksOf } from '../../../src/analysis/measures/settle-time';
import { FAULT_KINDS } from '../../../src/common/fault-kinds';
import { digestOf } from '../../../src/history/canonical-json';
import { validateScenario } from '../../../src/scenario/builder/cluster';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { generate } from '../../../src/search/generate/generate-scenario';
import { GENERATOR_VERSION } from '../../../src/search/generate/generator-version';
import { scenarioOf } from '../../support/yaml-files';

const SEEDS = Array.from({ length: 40 }, (_, i) => String(i + 1));
const PRODUCTION = scenarioOf(`duration: 16s
cluster: { nodes: 5, preset: production }
workload: { clients: 2, from: 1s, thinkTime: 200ms }`);

function withStore(tolerates?: readonly FaultKindName[]): Scenario {
  const create = () => ({ onOperation: () => undefined, onMessage: () => undefined });
  const store = keyValueStore({
    name: 'idle',
    messages: { put: { fields: {} } },
    create,
    ...(tolerates && { tolerates }),
  });
  return cluster({ nodes: 7, duration: '60s', replication: {} }, { store });
}

/** The actions of all generated steps, with `restart` for a crash that ends. */
function actionsOf(scenario: Scenario, kinds?: readonly FaultKindName[]): string[] {
  const steps = SEEDS.flatMap((seed) => generate(scenario, seed, { kinds }).scenario.faults);
  const names = steps.flatMap((step) => {
    if ('link' in step) return Object.keys(step.link);
    if ('restartAfter' in step) return 'restart';
    return [
      'crash',
      'partition',
      'pause',
      'start',
      'leave',
      'disk',
      'clock',
      'burst',
      'removeOwner',
    ].filter((name) => name in step);
  });
  return [...new Set(names)].sort();
}

test('a store that declares nothing gets every fault that it can survive without a disk', () => {
  const onLinks = ['delay', 'duplicate', 'hold', 'loss', 'partition', 'reorder'];
  const onNodes = ['clock', 'crash', 'leave', 'pause', 'restart', 'start'];
  expect(actionsOf(withStore())).toEqual([...onLinks, ...onNodes].sort());
});

test("a store can keep to the course's fault model", () => {
  const course = withStore(['loss', 'delay', 'crash']);
  expect(actionsOf(course)).toEqual(['crash', 'delay', 'loss']);
  const counts = SEEDS.map((seed) => {
    const { scenario } = generate(course, seed);
    const times = scenario.faults.flatMap((step) =>
      'crash' in step && 'at' in step ? step.at : [],
    );
    for (const [i, at] of times.slice(1).entries())
      expect(at - times[i]!).toBeGreaterThanOrEqual(settleTicksOf(scenario));
    expect(scenario.faults.filter((step) => 'link' in step && (step.link.loss ?? 0) > 0.1)).toEqual(
      [],
    );
    expect(scenario.cluster.nodes).toBe(7);
    return times.length;
  });
  expect(Math.max(...counts)).toBeGreaterThan(1);
});

test('a declaration replaces the default, and named kinds replace both', () => {
  expect(actionsOf(withStore(['pause', 'restart']))).toEqual(['pause', 'restart']);
  expect(actionsOf(withStore(['pause']), ['partition'])).toEqual(['partition']);
  expect(actionsOf(PRODUCTION, ['partition', 'crash'])).toEqual(['crash', 'partition']);
  expect(() => withStore(['partitions' as FaultKindName])).toThrow('tolerates: unknown fault kind');
});

// Resets and split reads need the sockets of a user's code, and upgrades need its next version.
test.each(FAULT_KINDS.filter((kind) => !['reset', 'split-read', 'upgrade'].includes(kind)))(
  '%s alone generates valid faults for a production cluster',
  (kind) => {
    const runs = SEEDS.slice(0, 8).map(
      (seed) => generate(PRODUCTION, seed, { kinds: [kind] }).scenario,
    );
    for (const run of runs) validateScenario(run);
    expect(runs.some(({ faults }) => faults.length > 0)).toBe(true);
  },
);

test('the faults of a production cluster change only together with the generator version', () => {
  const runs = SEEDS.map((seed) => generate(PRODUCTION, seed));
  expect(new Set(runs.map(({ shape }) => shape)).size).toBe(6);
  expect([GENERATOR_VERSION, digestOf(runs.map(({ scenario }) => scenario.faults))]).toEqual([
    27,
    'e03cb746985e211c',
  ]);
});
