import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cluster, loadScenario, runScenario } from '../../src/index';
import { TempDirectory } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const seed = '3';
const here = new TempDirectory();
afterAll(() => {
  here.remove();
});

test('a seed that is given once gives the run of the CLI', async () => {
  const file = join(here.path, 'x.yaml');
  writeFileSync(file, 'duration: 3s\ncluster: { nodes: 3 }\nnetwork: { latency: 1ms..90ms }\n');
  const { stdout } = await runCli(here, 'run', file, '--seed', seed, '--json', '--no-logs');
  const { fingerprint } = (JSON.parse(stdout) as { run: { fingerprint: string } }).run;
  expect(runScenario(loadScenario(file), { seed }).fingerprint).toBe(fingerprint);
  expect(runScenario(loadScenario(file, { seed })).fingerprint).toBe(fingerprint);
  expect(runScenario(loadScenario(file, { seed: '1' }), { seed }).fingerprint).not.toBe(
    fingerprint,
  );
});

test('the seed of a run samples the ranges of fluent steps, including heal', () => {
  const build = (options = {}) =>
    cluster({ nodes: 3, duration: '3s' }, options)
      .at('1ms..900ms')
      .partition([['n1'], ['n2', 'n3']])
      .heal('1s..2s')
      .at('2s..2900ms')
      .crash('n3');
  const { fingerprint } = runScenario(build({ seed }), { seed });
  expect(runScenario(build(), { seed }).fingerprint).toBe(fingerprint);
  expect(runScenario(build({ seed })).fingerprint).toBe(fingerprint);
  expect(runScenario(build({ seed: '1' }), { seed }).fingerprint).not.toBe(fingerprint);
});

test('explain needs no flag for a failure that the scenario expects', async () => {
  const text = `duration: 60s\ncluster: { nodes: 3 }\nfaults: [{ at: 3s, partition: { groups: [n1, [n2, n3]] } }]\nexpectFailure: [noFalseRemovals]\n`;
  writeFileSync(join(here.path, 'y.yaml'), text);
  expect((await runCli(here, 'explain', 'y.yaml')).stdout).toContain('Explaining noFalseRemovals');
});
