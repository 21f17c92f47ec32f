import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadScenario, runScenario } from '../../src/index';
import { ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { runCliCommand } from '../support/run-cli';
import { trialSeeds } from '../support/trials';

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

test.each(['atLeastOneRing', 'connectedAppendages', 'orderedMerges', 'validSuccessorList'])(
  'generated faults break %s under the original rules',
  async (name) => {
    copy('original.yaml', 'check: required', `check: ${name}`);
    expect((await search('original.yaml')).stdout).toContain(`violated ${name}`);
  },
);

test.each(trialSeeds(16))('the corrected rules pass a search: seed %s', async (seed) => {
  const { code, stdout } = await search(`churn.yaml --seeds ${seed}..${seed}`);
  expect(stdout).toContain('The run met the expectations');
  expect(code).toBe(0);
});

test.each([
  ['ideal did not hold', 'else if (by !== predecessor)', 'else if (false)'],
  ['keysOnSuccessors did not hold', 'transferKeys(from)', '{}'],
])('a search reports "%s" if a step is missing', async (failure, part, instead) => {
  copy('chord.ts', part, instead);
  expect((await search('churn.yaml --seeds 50')).stdout).toContain(failure);
});

test('64 nodes build an ideal ring, in which a lookup takes about three hops', () => {
  copy('hops.yaml');
  const { measures, expected } = runScenario(loadScenario(a.here.at('hops.yaml')));
  expect(expected.map(({ result }) => result)).toEqual(['pass', 'pass']);
  expect(measures.custom!['hops']!.mean).toBeCloseTo(3, 0);
});
