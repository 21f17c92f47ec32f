import { mkdirSync } from 'node:fs';
import { SVG_FORMAT } from '../../../../src/outputs/output-formats';
import { runCli, runCliCommand } from '../../../support/run-cli';
import { tempDirectoryPerTest } from '../../../support/cli-program';

const a = tempDirectoryPerTest();
const STALE = 'testcases/anomalies/S01-stale-read.fault.yaml';
const FILES = ['shrunk.html', 'shrunk.svg', 'shrunk.test.js', 'shrunk.txt', 'shrunk.yaml'];

test('shrink writes a minimal, runnable scenario and an explanation of its failure', async () => {
  const { here } = a;
  await runCli(here, 'run', STALE, '--seed', '7', '--save', 'kept');
  const { code, stderr, stdout } = await runCli(here, 'shrink', 'kept', '--out', 'least');
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toContain(
    '\nDone: reduced 2 steps, 3 operations and 3 nodes to 1 step, 3 operations',
  );
  expect(here.list('least')).toEqual(FILES);
  const text = here.read('least/shrunk.yaml');
  expect(text).toMatch(/^name: .*\nseed: 7\n/);
  expect(stdout).toContain(text.replace(/^# ringsim checksum .*\n/m, ''));
  expect(here.read('least/shrunk.txt')).toMatch(
    /acknowledgedWritesSurvive: failed: a read of "cart"/,
  );
  const [, again = ''] = /Rerun: (.*)\n$/.exec(stdout)!;
  expect(again).toBe('./Application run least/shrunk.yaml');
  const rerun = await runCliCommand(here, again);
  expect(rerun.code).toBe(1);
  here.write('fixed.yaml', text.replace('w: 1', 'w: 3'));
  expect((await runCli(here, 'run', 'fixed.yaml')).code).toBe(0);
  expect(here.read('least/shrunk.test.js')).toContain("\ntest('acknowledgedWritesSurvive'");
  expect(here.read('least/shrunk.html')).toContain(
    `"before":{"fingerprint":"${rerun.fingerprint}"`,
  );
  const repeated = await runCli(here, 'shrink', 'least/shrunk.yaml');
  expect(repeated.stdout).toContain('\nDone: the scenario still has 1 step, 3 operations');
});

test('search, explain and shrink give the same advice, about the scenario as written', async () => {
  const adviceOf = async (...words: string[]) =>
    /^To avoid this failure.*?\n\n/ms.exec((await runCli(a.here, ...words)).stdout)?.[0];
  const advice = await adviceOf('search', STALE, '--seeds', '7..7', '--jobs', '1');
  expect(advice).toContain('`cluster.replication.r: 2`');
  expect(await adviceOf('explain', STALE, '--seed', '7')).toBe(advice);
  expect(await adviceOf('shrink', STALE, '--seed', '7', '--jobs', '1')).toBe(advice);
  expect(a.here.read('shrunk/shrunk.txt')).toContain(advice!.trim());
  expect(await adviceOf('explain', STALE, '--no-reruns')).toBeUndefined();
});

test('shrink removes a stale diagram if the new failure has none', async () => {
  const { here } = a;
  mkdirSync(here.at('shrunk'));
  here.write('shrunk/shrunk.svg', SVG_FORMAT.seal!('<svg/>\n'));
  here.write(
    'x.yaml',
    'duration: 9s\ncluster: { nodes: 2 }\nexpect: [{ messageLoad: { atMost: 1/10s } }]\n',
  );
  expect((await runCli(here, 'shrink', 'x.yaml')).code).toBe(0);
  expect(here.list('shrunk')).toEqual(FILES.filter((name) => name !== 'shrunk.svg'));
});

test.each<[string, string[], RegExp]>([
  ['a scenario that passes', ['good.yaml'], /^good.yaml: the scenario does not fail with seed 1: /],
  [
    'a .conf file',
    ['testcases/read.conf'],
    /^testcases\/read.conf: the shrink command requires a .yaml scenario, /,
  ],
  ['a missing file', ['kept'], /^kept:1:1: cannot be read: no such file or directory$/],
  ['two runs', ['good.yaml', 'good.yaml'], /the shrink command accepts only one run$/],
  ['a file as --out', ['good.yaml', '--out', 'good.yaml'], /^--out good.yaml: cannot be written: /],
])('shrink rejects %s in one line', async (_, words, problem) => {
  const { here } = a;
  here.write('good.yaml', 'duration: 5s\ncluster: { nodes: 2 }\nexpect: [noFalseRemovals]\n');
  const { code, stderr } = await runCli(here, 'shrink', ...words);
  expect(code).toBe(2);
  expect(stderr.trimEnd()).toMatch(problem);
});
