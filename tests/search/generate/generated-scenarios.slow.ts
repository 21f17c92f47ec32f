import { digestOf } from '../../../src/history/canonical-json';
import { generate, generateScenario } from '../../../src/search/generate/generate-scenario';
import { GENERATOR_VERSION } from '../../../src/search/generate/generator-version';
import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { scenarioOf } from '../../support/yaml-files';
import { SAFE } from './safe-scenario';

const SEEDS = Array.from({ length: 40 }, (_, i) => String(i + 1));

test('a generated scenario round-trips through YAML', () => {
  const generated = generateScenario(SAFE, '1', { beyond: true });
  expect(scenarioOf(toYaml(generated))).toEqual(generated);
});

test('the faults of each seed change only together with the generator version', () => {
  const plans = SEEDS.map((seed) => generateScenario(SAFE, seed).faults);
  expect([GENERATOR_VERSION, digestOf(plans)]).toEqual([27, '600f8de161a7192e']);
});

test('every event-triggered fault stops matching before the last quarter of the run', () => {
  const triggered = SEEDS.flatMap((seed) => generateScenario(SAFE, seed).faults).filter(
    (step) => 'when' in step,
  );
  expect(triggered.length).toBeGreaterThan(0);
  expect(triggered.filter(({ last = Infinity }) => last > 0.75 * SAFE.durationTicks)).toEqual([]);
});

test('an owner stops permanently only if the run has no other ring changes', () => {
  const runs = Array.from({ length: 100 }, (_, i) => generate(SAFE, String(i)));
  const permanent = runs.filter(({ kinds }) => kinds.get('permanent crash')?.length);
  expect(permanent.length).toBeGreaterThan(0);
  const steps = permanent.flatMap(({ scenario }) => scenario.faults);
  expect(steps.filter((step) => 'addOwner' in step)).toEqual([]);
});

test('a scenario whose own faults exceed its guarantees keeps its settings and workload', () => {
  const written = scenarioOf(`duration: 20s
cluster: { nodes: 3, replication: { quorum: sloppy, hints: {} } }
faults: [{ at: 5s, partition: { groups: [[n1], [n2, n3]], for: 2s } }]
expect: [acknowledgedWritesSurvive]`);
  const { scenario, kinds } = generate(written, '1');
  expect([scenario.cluster, scenario.workload]).toEqual([written.cluster, written.workload]);
  expect([...kinds.keys()]).toEqual([
    'duplicates',
    'reordering',
    'slow disk',
    'full disk',
    'nearly full disk',
  ]);
});

test('listed checks keep their options, and replace the checks that the search would add', () => {
  const listed = [
    { check: 'linearizable', budget: 1, conditions: true },
    { check: 'replicated', copies: 2, withinTicks: 70_000 },
    { check: 'replicated', copies: 1 },
    { check: 'viewsAgree', withinTicks: 60_000 },
  ] as const;
  const removal = { check: 'failedRemoved', withinTicks: 50_000 } as const;
  const checks = generateScenario({ ...SAFE, expect: [...listed, removal] }, '1').expect;
  const names: readonly string[] = [...listed, removal].map(({ check }) => check);
  expect(checks.filter(({ check }) => names.includes(check))).toEqual([
    ...listed,
    { ...removal, withinTicks: SAFE.durationTicks + 50_000 },
  ]);
});

test('at most W - 1 nodes lose their disks, unless `beyond` is set', () => {
  const lost = SEEDS.map((seed) => losersOf(generateScenario(SAFE, seed).faults).size);
  expect(Math.max(...lost)).toBe(1);
  const beyond = SEEDS.map(
    (seed) => losersOf(generateScenario(SAFE, seed, { beyond: true }).faults).size,
  );
  expect(Math.max(...beyond)).toBeGreaterThan(1);
});

test('a run of any shape lists the kinds that the scenario allows', () => {
  expect(SEEDS.filter((seed) => !generate(SAFE, seed).kinds.has('full disk'))).toEqual([]);
});

test('runs that focus on disks combine most kinds of disk fault', () => {
  const counts = Array.from({ length: 400 }, (_, i) => generate(SAFE, String(i)).kinds)
    // Episode runs and rebuild runs have no focus.
    .filter((kinds) => !/^(loss by link|rebuild)/.test([...kinds.keys()][0]!))
    .map(
      (kinds) =>
        [...kinds].filter(([name, ids]) => /(full|slow) disk/.test(name) && ids.length > 0).length,
    );
  // 13 % of runs have four of the five kinds. Picking a random third of all kinds would give 5 %.
  expect(counts.filter((count) => count >= 4).length).toBeGreaterThan(counts.length / 10);
});

function losersOf(faults: readonly FaultStep[]): Set<number> {
  const targets = faults.flatMap((step) => {
    if ('crash' in step && step.wipe === true) return [step.crash];
    return 'disk' in step && step.rot !== undefined ? [step.disk] : [];
  });
  return new Set(targets.flatMap((target) => ('nodes' in target ? target.nodes : [])));
}
