import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadScenario, runScenario } from '../../src/index';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { range } from '../support/course-logs';
import { runCliCommand } from '../support/run-cli';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();

function copy(file: string, part = '', instead = ''): void {
  const text = readFileSync(join(ROOT, 'examples/chord', file), 'utf8');
  expect(text).toContain(part);
  a.here.write(file, text.replace(part, instead));
}

const search = (args: string) =>
  runCliCommand(a.here, `./Application search ${args} --faults --jobs 1 --fail-fast --no-shrink`);

beforeEach(() => {
  for (const file of ['chord.ts', 'circle.ts', 'properties.ts', 'churn.yaml']) copy(file);
});

test.each(
  sweep<[string, string]>(
    [['atLeastOneRing', '3..3']],
    ['connectedAppendages', 'orderedMerges', 'validSuccessorList'].map((name) => [name, '1000']),
  ),
)('generated faults break %s under the original rules', async (name, seeds) => {
  copy('original.yaml', 'check: required', `check: ${name}`);
  expect((await search(`original.yaml --seeds ${seeds}`)).stdout).toContain(`violated ${name}`);
});

test.each(sweep([1], range(2, 16)))('the corrected rules pass a search: seed %s', async (seed) => {
  const { code, stdout } = await search(`churn.yaml --seeds ${seed}..${seed}`);
  expect(stdout).toContain('The run met the expectations');
  expect(code).toBe(0);
});

test.each([
  ['ideal did not hold', 'else if (by !== predecessor)', 'else if (false)', '2..2'],
  ['keysOnSuccessors did not hold', 'transferKeys(from)', '{}', '50'],
])('a search reports "%s" if a step is missing', async (failure, part, instead, seeds) => {
  copy('chord.ts', part, instead);
  expect((await search(`churn.yaml --seeds ${seeds}`)).stdout).toContain(failure);
});

test('64 nodes build an ideal ring, in which a lookup takes about three hops', () => {
  copy('hops.yaml');
  const { measures, expected } = runScenario(loadScenario(a.here.at('hops.yaml')));
  expect(expected.map(({ result }) => result)).toEqual(['pass', 'pass']);
  expect(measures.custom!['hops']!.mean).toBeCloseTo(3, 0);
});
