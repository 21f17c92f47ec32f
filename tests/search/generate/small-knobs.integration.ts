import { KNOBS } from '../../../src/node/cluster/knobs';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { changeLines } from '../../../src/search/report/changes';
import { withSmallKnobs } from '../../../src/search/generate/cluster/small-knobs';
import { generateScenario } from '../../../src/search/generate/generate-scenario';
import { minimalYaml, settingsOf } from '../../../src/search/shrink/default-settings';
import { allPasses } from '../../../src/search/shrink/passes';
import { Trials } from '../../../src/search/shrink/trials';
import { drive } from '../../../src/run/drive';
import { RandomRoot } from '../../../src/simulation/random';
import { problemsIn, scenarioOf } from '../../support/yaml-files';

function fileWith(cluster: string): string {
  return `duration: 16s
cluster: { nodes: 5, ${cluster} }
workload: { clients: 3, thinkTime: 200ms, keys: 5 }`;
}

function runsOf(text: string, count: number): Scenario[] {
  const scenario = scenarioOf(text);
  return Array.from({ length: count }, (_, i) => generateScenario(scenario, String(i + 1)));
}

const harmsOf = ({ cluster }: Scenario) =>
  Object.keys(cluster.knobs ?? {}).flatMap((name) => KNOBS.get(name)!.harm ?? []);
const checksAvailability = ({ expect }: Scenario) =>
  expect.some(({ check }) => check === 'healthyQuorumServes');

function loweredIn(text: string): Scenario[] {
  const scenario = scenarioOf(text);
  return Array.from({ length: 50 }, (_, i) =>
    withSmallKnobs(scenario, new RandomRoot(`${i}`), true),
  );
}

const PRODUCTION = fileWith('preset: production');
const valuesOf = (runs: Scenario[], name: string) =>
  runs.flatMap(({ cluster }) => cluster.knobs?.[name] ?? []);

test('each knob gets values from its extreme upward, but some runs keep all', () => {
  const runs = loweredIn(PRODUCTION);
  for (const { name, extreme, normal } of KNOBS.values()) {
    expect([name, Math.min(...valuesOf(runs, name))]).toEqual([name, extreme]);
    expect(Math.max(...valuesOf(runs, name))).toBeLessThan(normal);
  }
  expect(runs.some(({ cluster }) => cluster.knobs === undefined)).toBe(true);
});

test('ten times the keys get ten times the batches', () => {
  const runs = loweredIn(PRODUCTION.replace('keys: 5', 'keys: 480'));
  expect(Math.min(...valuesOf(runs, 'streamingKeysPerPage'))).toBe(10);
});

test('only the runs that do not check availability lower harmful knobs', () => {
  const runs = runsOf(PRODUCTION, 20).filter(({ cluster }) => cluster.knobs);
  expect(runs.some(checksAvailability)).toBe(true);
  expect(runs.filter(checksAvailability).flatMap(harmsOf)).toEqual([]);
  expect(runs.flatMap(harmsOf)).toContain('causesErrors');
});

test('other clusters keep their limits', () => {
  const runs = loweredIn(fileWith('replication: {}'));
  expect(runs.filter(({ cluster }) => 'knobs' in cluster)).toEqual([]);
});

test('a search of a reproducer keeps its knobs, and does not expect availability of a harmful one', () => {
  const runs = runsOf(fileWith('preset: production, knobs: { admissionOperations: 3 }'), 4);
  expect(new Set(runs.map(({ cluster }) => cluster.knobs?.['admissionOperations']))).toEqual(
    new Set([3]),
  );
  expect(runs.some(checksAvailability)).toBe(false);
});

test('shrinking can drop each knob, and the reproducer and the report name the others', () => {
  const written = scenarioOf(fileWith('preset: production'));
  const knobs = 'knobs: { hintsPerBatch: 1, streamingKeysPerPage: 2 }';
  const generated = scenarioOf(fileWith(`preset: production, ${knobs}`));
  const { explicit, without } = settingsOf(generated);
  const dropping = (...names: string[]) =>
    without(explicit.filter((path) => !names.includes(path.at(-1)!)));
  expect(dropping('hintsPerBatch', 'streamingKeysPerPage').cluster).toEqual(written.cluster);

  const shrunk = dropping('hintsPerBatch');
  expect(scenarioOf(minimalYaml(shrunk)).cluster.knobs).toEqual({ streamingKeysPerPage: 2 });
  expect(changeLines(written, generated, shrunk)).toEqual([
    'The search changed knobs 0 → 2.',
    'Shrinking changed knobs 2 → 1.',
    'The run lowers 1 internal limit (cluster.knobs): streamingKeysPerPage 1000 → 2.',
  ]);
});

test('two runs suffice to drop the knobs and the faults if a failure needs none', () => {
  const generated = runsOf(PRODUCTION, 5).find(({ cluster }) => cluster.knobs)!;
  const failure = { check: 'invariants', code: '', reason: '' };
  const evaluate = () => ({ events: 100_000, failures: [failure] });
  const trials = new Trials(generated, '1', failure, { evaluate, effortMax: 600_000 });
  drive(allPasses(trials));
  expect(generated.faults).not.toEqual([]);
  expect([trials.smallest.faults, trials.smallest.cluster.knobs]).toEqual([[], undefined]);
});

test.each([
  [
    '{ hintPerBatch: 1 }',
    'cluster.knobs.hintPerBatch: is not a knob; the most similar name is hintsPerBatch',
  ],
  ['{ streamKeysPerPage: 2 }', 'the most similar name is streamingKeysPerPage'],
  ['{ hintsPerBatch: 0 }', 'from 1 to 1000'],
  ['{ hintsPerBatch: 1001 }', 'from 1 to 1000'],
  ['3', 'expected a map of names and numbers'],
])('`knobs: %s` is rejected', (knobs, problem) => {
  expect(problemsIn(fileWith(`preset: production, knobs: ${knobs}`))).toEqual([
    expect.stringContaining(problem),
  ]);
});

test('a run with a slow disk keeps the size of its commits', () => {
  const limitsCommits = (fsync: string) =>
    loweredIn(`${fileWith('preset: production')}\ndisk: { fsync: ${fsync} }`)
      .flatMap(harmsOf)
      .includes('limitsCommits');
  expect([limitsCommits('2ms'), limitsCommits('50ms')]).toEqual([true, false]);
});
