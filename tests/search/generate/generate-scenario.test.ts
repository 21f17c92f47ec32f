import { generateScenario } from '../../../src/search/generate/generate-scenario';
import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { scenarioOf } from '../../support/yaml-files';
import { SAFE } from './safe-scenario';

const SEEDS = Array.from({ length: 40 }, (_, i) => String(i + 1));

test('a generated scenario round-trips through YAML', () => {
  const generated = generateScenario(SAFE, '1', { beyond: true });
  expect(scenarioOf(toYaml(generated))).toEqual(generated);
});

test('a longer run keeps all faults of a shorter one, except for the final power failure', () => {
  const longer = { ...SAFE, durationTicks: 3 * SAFE.durationTicks };
  for (const seed of SEEDS.slice(0, 20)) {
    const some = generateScenario(SAFE, seed).faults.filter(({ id }) => id !== 'drawn blackout');
    const more = new Map(generateScenario(longer, seed).faults.map((step) => [step.id, step]));
    expect(some.map(({ id }) => more.get(id))).toEqual(some);
  }
});

test('at most W - 1 nodes lose their disks, unless `beyond` is set', () => {
  const lost = SEEDS.map((seed) => losersOf(generateScenario(SAFE, seed).faults).size);
  expect(Math.max(...lost)).toBe(1);
  const beyond = SEEDS.map(
    (seed) => losersOf(generateScenario(SAFE, seed, { beyond: true }).faults).size,
  );
  expect(Math.max(...beyond)).toBeGreaterThan(1);
});

test('runs that focus on disks combine most kinds of disk fault', () => {
  const kindsWith = (seed: string) => {
    const kinds = generateScenario(SAFE, seed).faults.map(({ id }) => id.replace(/ \d+.*/, ''));
    return new Set(kinds.filter((kind) => /(full|slow) disk/.test(kind))).size;
  };
  // 16 % of runs have four of the five kinds. Picking a random third of all kinds would give 5 %.
  const seeds = Array.from({ length: 400 }, (_, i) => String(i));
  expect(seeds.filter((seed) => kindsWith(seed) >= 4).length).toBeGreaterThan(40);
});

function losersOf(faults: readonly FaultStep[]): Set<number> {
  const targets = faults.flatMap((step) => {
    if ('crash' in step && step.wipe === true) return [step.crash];
    return 'disk' in step && step.rot !== undefined ? [step.disk] : [];
  });
  return new Set(targets.flatMap((target) => ('nodes' in target ? target.nodes : [])));
}
