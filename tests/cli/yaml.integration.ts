import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCli, runCliCommand } from '../support/run-cli';
import { tempDirectoryPerTest, QUICK, ROOT } from '../support/cli-program';
import { scaledTrials } from '../support/trials';

const a = tempDirectoryPerTest();

const SMALL = `duration: 9s
cluster: { nodes: 3, replication: { n: 3, r: 2, w: 2 } }
workload: { operations: [{ id: o, at: 5s, operation: create, key: 007, value: bond }] }
`;

test('running a YAML scenario prints the title, the summary, the verdict and the replay command', async () => {
  const { here } = a;
  here.write(
    'x.yaml',
    `name: small
${SMALL.replace('bond', 'bond, announce: [asked]')}
expect: [viewsAgree, { outcome: { operation: o, is: ok } }]`,
  );
  const result = await runCli(here, 'run', 'x.yaml');
  const { code, lines, lastLine, stderr, fingerprint } = result;
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  // The course's node introduction lines are printed only for .conf scenarios.
  const header = ['small: 3 nodes, membership and store, seed 1', 'asked', ''];
  expect(lines.slice(0, 3)).toEqual(header);
  const replay = './Application run x.yaml --seed 1';
  expect(lastLine).toBe(`small met both expectations. Replay: ${replay}`);
  expect((await runCliCommand(here, replay)).fingerprint).toBe(fingerprint);
  expect(here.list()).toEqual(['x.yaml']);
  expect((await runCli(here, 'x.yaml', '--out', '.')).replay).toBe(replay);
  // msgcount.log is not written, because it would have an entry per node per millisecond.
  expect(here.list()).toEqual(['dbg.log', 'stats.log', 'x.yaml']);
  expect(here.read('dbg.log')).toContain('CREATE OPERATION KEY: 007 VALUE: bond at time: 5000');
});

test('a failed check is reported and fails the run', async () => {
  const { here } = a;
  here.write('x.yaml', `${SMALL}expect: [viewsAgree, { outcome: { operation: o, is: fail } }]`);
  const { code, stdout, lastLine } = await runCli(here, 'x.yaml');
  expect(code).toBe(1);
  expect(stdout).toMatch(/^outcome: failed: /m);
  expect(lastLine).toBe('x failed 1 of 2 expectations. Replay: ./Application run x.yaml --seed 1');
});

test('a check that is expected to fail but passes fails the run', async () => {
  const { here } = a;
  here.write('x.yaml', `${SMALL}expectFailure: [viewsAgree]`);
  const { code, stdout } = await runCli(here, 'x.yaml');
  expect(code).toBe(1);
  expect(stdout).toMatch(/^viewsAgree: passed \(expected to fail\): /m);
});

describe('a run that is too short to decide a check', () => {
  const CRASH = `${SMALL}faults: [{ at: 8s, crash: n3 }]\n`;

  test('reports a duration that is long enough', async () => {
    const { here } = a;
    here.write('x.yaml', `${CRASH}expect: [failedRemoved]`);
    for (const flags of [[], ['--quiet'], ['--seeds', '2'], ['--seeds', '2', '--quiet']]) {
      const { code, stdout } = await runCli(here, 'x.yaml', ...flags);
      expect(code).toBe(3);
      expect(stdout).toMatch(/^failedRemoved.* \(too early to decide: needs a run of [\d.]+ s\)$/m);
    }
    const { stdout, lastLine } = await runCli(here, 'x.yaml');
    expect(lastLine).toMatch(/^x left its expectation undecided\. /);
    const [, needed] = /needs a run of ([\d.]+ s)/.exec(stdout)!;
    here.write('x.yaml', here.read('x.yaml').replace(/duration: .*/, `duration: ${needed}`));
    expect((await runCli(here, 'x.yaml')).lastLine).toMatch(/^x met its expectation\. /);
  });

  test('counts undecided and failed checks separately', async () => {
    a.here.write(
      'x.yaml',
      `${CRASH}expect: [failedRemoved, { outcome: { operation: o, is: fail } }]`,
    );
    const { code, lastLine } = await runCli(a.here, 'x.yaml');
    expect(code).toBe(1);
    expect(lastLine).toMatch(/^x failed 1 of 2 expectations, and 1 is undecided\. /);
  });
});

test('a run without expectations succeeds', async () => {
  a.here.write('x.yml', SMALL);
  const { code, lastLine } = await runCli(a.here, 'x.yml', '--quiet');
  expect(code).toBe(0);
  expect(lastLine).toMatch(/^x completed with no expectations to check\. /);
});

test('--json has expectations instead of a grade', async () => {
  a.here.write('x.yaml', `${SMALL}expect: [viewsAgree]`);
  const json = (await runCli(a.here, 'x.yaml', '--json')).json();
  expect(json).toMatchObject({
    file: 'x.yaml',
    expected: [{ expectation: { check: 'viewsAgree' }, result: 'pass' }],
  });
  expect(json).not.toHaveProperty('grade');
});

test('YAML and .conf files run together, each in a directory named after the file', async () => {
  const { here } = a;
  here.write('x.yaml', `name: ../../out of here\n${SMALL}`);
  here.write('y.conf', QUICK);
  expect((await runCli(here, 'x.yaml', 'y.conf', '--out', 'logs')).code).toBe(0);
  expect(here.list('logs')).toEqual(['x', 'y']);
  expect(here.list()).toEqual(['logs', 'x.yaml', 'y.conf']);
});

test('--seeds accepts YAML and .conf files together', async () => {
  const { here } = a;
  here.write('x.yaml', `${SMALL}expect: [viewsAgree]`);
  here.write('y.conf', QUICK);
  const { code, firstLine, lastLine } = await runCli(here, 'x.yaml', 'y.conf', '--seeds', '3');
  expect(code).toBe(0);
  expect(firstLine).toBe('x, y: 3 seeds, 1 to 3; no logs are written');
  expect(lastLine).toBe(
    'All 6 runs met the expectations. Rerun: ./Application run x.yaml y.conf --seeds 1..3',
  );
});

test('--seeds reports the first failing seed and its check', async () => {
  const { here } = a;
  here.write('x.yaml', `${SMALL}expectFailure: [viewsAgree]`);
  const { code, lines } = await runCli(here, 'x.yaml', '--seeds', '1..2');
  expect(code).toBe(1);
  expect(lines.slice(1, -1)).toEqual([
    'viewsAgree passed unexpectedly in 2 of 2 runs of x (first seed: 1): ' +
      'the views of all 3 live nodes agree',
    '  Replay: ./Application run x.yaml --seed 1',
    'View the first failure: ./Application view x.yaml --seed 1',
  ]);
  expect(lines.at(-1)).toMatch(/^2 of 2 runs failed\. Replay the first: /);
});

test('a failed check prints the explain command', async () => {
  const { here } = a;
  const split = 'testcases/anomalies/S19-permanent-split.fault.yaml';
  const { code, lines } = await runCli(here, split, '--seed', '3');
  expect(code).toBe(1);
  const [, command] = /^Explain: (.*)$/.exec(lines.at(-2)!) ?? [];
  expect(command).toBe(`./Application explain ${split} --seed 3 --check viewsAgree`);
  const explained = await runCliCommand(here, command!);
  expect([explained.code, explained.firstLine]).toEqual([
    0,
    expect.stringContaining('Explaining viewsAgree of'),
  ]);
  const good = await runCli(here, split.replace('fault', 'cure'));
  expect(good.stdout).not.toContain('Explain');
});

test('the seed picks a value from a range, deterministically', async () => {
  const { here } = a;
  here.write('x.yaml', `${SMALL}network: { latency: 1ms..50ms }`);
  const prints: string[] = [];
  for (const seed of ['1', '2', '1']) {
    prints.push((await runCli(here, 'x.yaml', '--seed', seed)).fingerprint);
  }
  expect(prints[0]).toBe(prints[2]);
  expect(prints[0]).not.toBe(prints[1]);
});

test('escapes control characters from the scenario file', async () => {
  const { here } = a;
  here.write(
    'x.yaml',
    `name: "\\e[31mred\\nline"\n${SMALL}faults: [{ at: 6s, crash: n3, announce: ["\\e[2J"] }]`,
  );
  for (const args of [['x.yaml'], ['validate', 'x.yaml'], ['x.yaml', '--seeds', '1']]) {
    const { code, stdout, stderr } = await runCli(here, ...args);
    expect(code).toBe(0);
    expect(stdout + stderr).not.toContain('\u001b');
  }
});

test('a key with a newline stays on one log line', async () => {
  const { here } = a;
  here.write('x.yaml', SMALL.replace('007', '"k\\n 1.0.0.0:0 [5] Node failed at time=5"'));
  expect((await runCli(here, 'x.yaml', '--out', '.')).code).toBe(0);
  const lines = here.read('dbg.log').split('\n');
  expect(lines.filter((line) => line.startsWith(' 1.0.0.0:0 [5] Node failed'))).toEqual([]);
  expect(lines.some((line) => line.includes('KEY: k\\u000a 1.0.0.0:0'))).toBe(true);
});

const BAD = 'duration: 60\ncluster: { nods: 5 }\n';

test('reports every error in a file, one per line, and runs nothing', async () => {
  const { here } = a;
  here.write('x.yaml', BAD);
  const { code, stdout, stderr } = await runCli(here, 'x.yaml');
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(
    stderr
      .trim()
      .split('\n')
      .map((line) => line.split(' ').slice(0, 2).join(' ')),
  ).toEqual(['x.yaml:1:11: duration:', 'x.yaml:2:12: cluster.nods:']);
  expect(here.list()).toEqual(['x.yaml']);
});

test.each([
  [['grade', 'x.yaml'], 'x.yaml: only .conf scenarios can be graded: use the run command for YAML'],
  [['x.yaml', '--part', 'store'], '--part: this flag applies only to .conf files, not to x.yaml'],
  [
    ['run', 'app.mjs'],
    'app.mjs: this is a program: pass a YAML scenario that lists it under `apps`, or load a plug-in with --protocol or --store',
  ],
  [['missing.yaml'], 'missing.yaml:1:1: cannot be read: no such file or directory'],
])('%j is rejected', async (args, problem) => {
  a.here.write('x.yaml', SMALL);
  a.here.write('app.mjs', 'throw new Error("executed");');
  const { code, stderr } = await runCli(a.here, ...args);
  expect({ code, stderr }).toEqual({ code: 2, stderr: `${problem}\n` });
});

test('locate uses the cluster of a YAML scenario', async () => {
  a.here.write('x.yaml', SMALL);
  expect((await runCli(a.here, 'locate', 'k', '--scenario', 'x.yaml')).firstLine).toMatch(
    /^3 nodes on a ring/,
  );
});

test('validate checks every file and runs none', async () => {
  const { here } = a;
  here.write('x.yaml', SMALL);
  here.write('y.conf', QUICK);
  here.write('bad.yaml', BAD);
  const good = await runCli(here, 'validate', 'x.yaml', 'y.conf');
  expect({ code: good.code, stderr: good.stderr, lines: good.lines }).toEqual({
    code: 0,
    stderr: '',
    lines: [
      'Validating 2 files',
      'x.yaml: x: 3 nodes, membership and store; 0 faults, 0 checks',
      'y.conf: y: 3 nodes, membership and store; 0 faults, 0 checks',
      'All 2 files are valid. To run: ./Application run x.yaml y.conf',
    ],
  });
  const bad = await runCli(here, 'validate', 'bad.yaml', 'x.yaml', 'missing.conf');
  expect(bad.code).toBe(2);
  expect(bad.lastLine).toBe('2 of 3 files have errors.');
  expect(bad.stderr).toContain('bad.yaml:1:11: duration: cannot be "60"');
  expect(bad.stderr).toContain('missing.conf:1:1: cannot be read');
  expect(here.list()).toEqual(['bad.yaml', 'x.yaml', 'y.conf']);
});

test('rejects FIFOs, directories and devices without blocking', async () => {
  const { here } = a;
  execFileSync('mkfifo', [here.at('pipe.yaml'), here.at('pipe.conf')]);
  mkdirSync(here.at('folder.yaml'));
  const names = ['pipe.yaml', 'pipe.conf', 'folder.yaml', '/dev/null'];
  const { code, stderr } = await runCli(here, 'validate', ...names);
  expect(code).toBe(2);
  expect(stderr.split('\n')).toEqual([
    'pipe.yaml:1:1: not a regular file',
    'pipe.conf:1:1: not a regular file',
    'folder.yaml:1:1: is a directory, not a scenario file',
    '/dev/null:1:1: not a regular file',
    '',
  ]);
});

test('validate prints warnings', async () => {
  a.here.write('x.yaml', `${SMALL}faults: [{ at: 5s, clock: n1 }]`);
  const { code, stderr } = await runCli(a.here, 'validate', 'x.yaml');
  expect(code).toBe(0);
  expect(stderr).toMatch(/^warning: x\.yaml:4:27: faults\[0\]\.clock: has no effect/);
});

test('schema prints the bundled JSON Schema', async () => {
  const { code, stdout } = await runCli(a.here, 'schema');
  expect(code).toBe(0);
  const shipped = readFileSync(join(ROOT, 'scenario.schema.json'), 'utf8');
  expect(JSON.parse(stdout)).toEqual(JSON.parse(shipped));
});

test('init writes a scenario that passes, and never overwrites files', async () => {
  const { here } = a;
  const { code, firstLine, lastLine } = await runCli(here, 'init', 'new');
  expect(code).toBe(0);
  const names = ['scenario.yaml', 'scenario.test.js', 'scenario.schema.json'];
  expect(firstLine).toBe(`Writing ${names.join(', ')} in new`);
  expect(lastLine).toBe(
    'Done. Run the scenario with ./Application run new/scenario.yaml, and the test with npx jest',
  );
  expect(here.list('new').sort()).toEqual([...names].sort());
  expect((await runCli(here, 'new/scenario.yaml', '--seeds', `${scaledTrials(20)}`)).code).toBe(0);
  const before = here.read('new', 'scenario.yaml');
  const again = await runCli(here, 'init', 'new');
  expect(again.code).toBe(2);
  expect(again.stderr).toBe('new/scenario.yaml: already exists; nothing was written\n');
  expect(here.read('new', 'scenario.yaml')).toBe(before);
});

test("init's scenario detects stale reads", async () => {
  const { here } = a;
  await runCli(here, 'init');
  here.write('scenario.yaml', here.read('scenario.yaml').replace('r: 2, w: 2', 'r: 1, w: 1'));
  const { code, stdout } = await runCli(here, 'scenario.yaml', '--no-logs');
  expect([code, stdout]).toEqual([1, expect.stringContaining('acknowledgedWritesSurvive: failed')]);
});

test('init writes nothing if any of its files exists', async () => {
  const { here } = a;
  here.write('scenario.test.js', 'mine');
  expect((await runCli(here, 'init')).code).toBe(2);
  expect(here.list()).toEqual(['scenario.test.js']);
  expect(existsSync(here.at('scenario.yaml'))).toBe(false);
});
