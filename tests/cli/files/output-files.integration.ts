import { spawnSync } from 'node:child_process';
import { mkdirSync, readlinkSync, rmSync, symlinkSync, chmodSync } from 'node:fs';
import { runCli, runCliCommand } from '../../support/run-cli';
import { tempDirectoryPerTest, LOGS, QUICK, SHORT } from '../../support/cli-program';

const a = tempDirectoryPerTest();

/** The cheapest .conf run that earns every point. */
const TINY = 'MAX_NNB: 2\nSINGLE_FAILURE: 1\n';

beforeEach(() => {
  a.here.write('x.conf', TINY);
});

test('--out creates nested directories and writes nowhere else', async () => {
  const { here } = a;
  expect((await runCli(here, 'x.conf', '--out', 'logs/of/today')).code).toBe(0);
  expect(here.list('logs/of/today')).toEqual(LOGS);
  expect(here.list()).toEqual(['logs', 'x.conf']);
});

test('--out accepts an absolute path to an existing directory', async () => {
  const { here } = a;
  mkdirSync(here.at('logs'));
  expect((await runCli(here, 'x.conf', '--out', here.at('logs'))).code).toBe(0);
  expect(here.list('logs')).toEqual(LOGS);
});

test('a course run replaces any log where the course expects it', async () => {
  const { here } = a;
  here.write('dbg.log', 'of an earlier run');
  await runCli(here, 'x.conf');
  expect(here.read('dbg.log').slice(0, 4)).toBe('131\n');
});

test('removes the temporary files of a killed run, but not those of a running process', async () => {
  const { here } = a;
  const killed = spawnSync('true').pid;
  const left = [`.dbg.log.${killed}.tmp`, `.msgcount.log.${killed}.tmp`];
  const others = [`.dbg.log.${process.ppid}.tmp`, `.mine.${killed}.tmp`];
  for (const name of [...left, ...others]) here.write(name, 'half a line');
  await runCli(here, 'x.conf');
  expect(here.list()).toEqual([...others, ...LOGS, 'x.conf'].sort());
});

test('each of several scenarios gets its own directory, with the same logs as when run alone', async () => {
  const { here } = a;
  here.write('y.conf', QUICK.replace('3', '4'));
  expect((await runCli(here, 'x.conf', 'y.conf', '--out', 'logs')).code).toBe(0);
  expect(here.list('logs')).toEqual(['x', 'y']);
  for (const name of ['x', 'y']) {
    expect(here.list('logs', name)).toEqual(LOGS);
    await runCli(here, `${name}.conf`, '--out', 'alone');
    for (const log of LOGS) expect(here.read('logs', name, log)).toBe(here.read('alone', log));
  }
});

test('scenarios with the same name get separate directories', async () => {
  const { here } = a;
  for (const [folder, name, nodes] of [
    ['a', 'x', '3'] as const,
    ['b', 'x', '4'] as const,
    ['c', 'x-2', '5'] as const,
    ['d', 'x', '6'] as const,
  ]) {
    mkdirSync(here.at(folder));
    here.write(`${folder}/${name}.conf`, QUICK.replace('3', nodes));
  }
  const files = ['a/x.conf', 'b/x.conf', 'c/x-2.conf', 'd/x.conf'];
  const { stdout, code } = await runCli(here, ...files, '--json', '--out', 'logs');
  expect(code).toBe(0);
  const documents = JSON.parse(stdout) as { logs: string; run: { scenario: unknown } }[];
  expect(new Set(documents.map(({ logs }) => logs)).size).toBe(4);
  for (const [index, { logs }] of documents.entries()) {
    expect(here.read(logs, 'msgcount.log').split('sent_total')).toHaveLength(index + 4);
  }
});

test('a scenario name cannot escape the --out directory', async () => {
  const { here } = a;
  here.write('...conf', QUICK);
  await runCli(here, '...conf', 'x.conf', '--out', 'logs');
  expect(here.list()).toEqual(['...conf', 'logs', 'x.conf']);
});

test('running a dozen files prints no warning', async () => {
  const { here } = a;
  const { stderr, code } = await runCli(
    here,
    ...Array<string>(12).fill('x.conf'),
    '--quiet',
    '--out',
    'all',
  );
  expect(stderr).toBe('');
  expect(code).toBe(0);
  expect(here.list('all')).toHaveLength(12);
});

const YAML = 'duration: 1s\ncluster: { nodes: 3 }\n';

test.each(['--out', '--save'])('%s removes leftover logs of the previous run', async (flag) => {
  const { here } = a;
  here.write('y.yaml', YAML);
  await runCli(here, 'x.conf', flag, 'logs');
  expect(here.list('logs')).toContain('msgcount.log');
  await runCli(here, 'y.yaml', flag, 'logs');
  await runCli(here, 'y.yaml', flag, 'alone');
  expect(here.list('logs')).toEqual(here.list('alone'));
});

test('--out rejects a directory that contains a saved run', async () => {
  const { here } = a;
  await runCli(here, 'x.conf', '--save', 'kept');
  const kept = here.read('kept', 'dbg.log');
  const { code, stderr } = await runCli(here, 'testcases/read.conf', '--out', 'kept');
  expect(stderr).toBe(
    '--out kept: the directory already contains a saved run: choose a different directory\n',
  );
  expect(code).toBe(2);
  expect(here.read('kept', 'dbg.log')).toBe(kept);
});

test.each(['dbg.log', 'msgcount.log'])('a read-only %s is not replaced', async (log) => {
  const { here } = a;
  here.write(log, 'mine');
  chmodSync(here.at(log), 0o444);
  const { code, stderr } = await runCli(here, 'x.conf');
  expect(stderr).toBe(`--out .: cannot be written: ${log} is read-only\n`);
  expect(code).toBe(2);
  expect(here.list()).toEqual([log, 'x.conf']);
  expect(here.read(log)).toBe('mine');
});

test('--no-logs writes nothing', async () => {
  const { here } = a;
  const { code, stdout } = await runCli(here, 'x.conf', '--no-logs');
  expect(code).toBe(0);
  expect(stdout).toContain('fingerprint');
  expect(here.list()).toEqual(['x.conf']);
});

test.each([
  [['x.conf', '--out', 'logs'], 'logs'],
  [['x.conf', '--save', 'kept'], 'kept'],
  [['x.conf', 'short.conf', '--out', 'both'], 'both'],
  [['short.conf', '--seeds', '1'], undefined],
  [['grade', 'short.conf', '--seeds', '1'], undefined],
])('the replay command of %j writes nothing', async (args, folder) => {
  const { here } = a;
  here.write('short.conf', SHORT);
  const { replay } = await runCli(here, ...args);
  if (folder !== undefined) rmSync(here.at(folder), { recursive: true });
  const before = here.list();
  here.write('dbg.log', 'mine');
  const again = await runCliCommand(here, replay);
  expect(again.stderr).toBe('');
  expect(here.read('dbg.log')).toBe('mine');
  expect(here.list()).toEqual([...before, 'dbg.log'].sort());
});

test.each<[what: string, scenario: string, flags: readonly string[], expected: string]>([
  [
    '--events',
    'x.conf',
    ['--events', 'x.conf'],
    '--events x.conf: the output would overwrite the input file x.conf',
  ],
  [
    '--events with a different path to the scenario',
    'x.conf',
    ['--events', './sub/../x.conf'],
    '--events ./sub/../x.conf: the output would overwrite the input file x.conf',
  ],
  [
    '--events with a symlink to the scenario',
    'x.conf',
    ['--events', 'link.conf'],
    '--events link.conf: the output would overwrite the input file link.conf',
  ],
  [
    '--events with the target of a symlinked scenario',
    'link.conf',
    ['--events', 'x.conf'],
    '--events x.conf: the output would overwrite the input file x.conf',
  ],
  [
    '--events through a symlinked directory',
    'x.conf',
    ['--events', 'here/x.conf'],
    '--events here/x.conf: the output would overwrite the input file here/x.conf',
  ],
  [
    '--out',
    'sub/dbg.log',
    ['--out', 'sub'],
    '--out sub: the output would overwrite the input file sub/dbg.log',
  ],
  [
    'a default log file',
    'stats.log',
    [],
    '--out .: the output would overwrite the input file stats.log',
  ],
  [
    '--save',
    'sub/run.json',
    ['--save', 'sub'],
    '--save sub: the output would overwrite the input file sub/run.json',
  ],
])('%s never overwrites a scenario', async (_, scenario, flags, expected) => {
  const { here } = a;
  mkdirSync(here.at('sub'));
  symlinkSync('.', here.at('here'));
  symlinkSync('x.conf', here.at('link.conf'));
  const files = ['x.conf', 'sub/dbg.log', 'sub/run.json', 'stats.log'];
  for (const name of files) here.write(name, QUICK);
  const before = [here.list(), here.list('sub')];
  const { code, stdout, stderr } = await runCli(here, 'run', scenario, ...flags);
  expect(stderr).toBe(`${expected}; choose a different path\n`);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  for (const name of files) expect(here.read(name)).toBe(QUICK);
  expect([here.list(), here.list('sub')]).toEqual(before);
});

test('the logs of one scenario never overwrite another scenario', async () => {
  const { here } = a;
  mkdirSync(here.at('x'));
  here.write('x.conf', QUICK);
  here.write('x/stats.log', QUICK);
  const { code, stderr } = await runCli(here, 'run', 'x.conf', 'x/stats.log');
  expect(stderr).toBe(
    '--out x: the output would overwrite the input file x/stats.log; choose a different path\n',
  );
  expect(code).toBe(2);
  expect(here.read('x/stats.log')).toBe(QUICK);
});

test('--events cannot point to a log file through a symlink', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  symlinkSync('.', here.at('here'));
  const { code, stderr } = await runCli(here, 'run', 'x.conf', '--events', 'here/dbg.log');
  expect(stderr).toBe(
    '--events here/dbg.log: this path is also used for another output of this run; choose a different path\n',
  );
  expect(code).toBe(2);
});

test('--events replaces an empty file', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  here.write('e', '');
  expect((await runCli(here, 'run', 'x.conf', '--events', 'e')).code).toBe(0);
  expect(here.read('e')).toMatch(/^\{"format":"ringsim events"/);
});

test.each(['old', 'missing'])('output goes through a symlink to the %s file', async (target) => {
  const { here } = a;
  mkdirSync(here.at('sub'));
  here.write('sub/old', '131\n\n old');
  symlinkSync(target, here.at('sub/link'));
  symlinkSync('sub/link', here.at('dbg.log'));
  expect((await runCli(here, 'run', 'x.conf')).code).toBe(0);
  expect(here.read('sub', target)).toMatch(/^131\n(?!\n old)/);
  expect(readlinkSync(here.at('dbg.log'))).toBe('sub/link');
});

test("a symlink to the command's own output is rejected", () => {
  symlinkSync('out', a.here.at('link'));
  const { code, stderr } = a.here.shell('./Application run x.conf --events link > out');
  expect([code, stderr]).toEqual([2, expect.stringContaining("this command's own output")]);
});
