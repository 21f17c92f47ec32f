import { mkdirSync } from 'node:fs';
import { LIMITS_MS } from '../../../src/watchdog/handler-time-limit';
import { IOREDIS, linkPackages } from '../../support/app-runs';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';

const temp = tempDirectoryPerTest();
const SCENARIO = 'project/s.yaml';
const COUNTER = `${IOREDIS}for (let i = 1; i <= 3; i++) {
  await redis.get('other');
  always((await redis.incr('n')) === i, 'counts once');
}`;

function writeProject(source: string, faults = '[]'): void {
  const { here } = temp;
  mkdirSync(here.at('project'));
  linkPackages(here.path);
  here.write('project/app.mjs', source);
  here.write(
    SCENARIO,
    `duration: 3s
cluster: { nodes: 3, preset: production }
apps: [{ run: ./app.mjs, at: 1s, env: { REDIS_URL: $REDIS_URL } }]
faults: ${faults}`,
  );
}

const RESET = '{ at: 400ms, interrupt: { with: reset, before: reply, skip: 3, within: 2s } }';

test('a saved run replays from any directory, and notices that its program changed', async () => {
  const { here } = temp;
  writeProject(COUNTER, `[${RESET}]`);
  const run = await runCli(here, 'run', SCENARIO, '--save', 'saved');
  expect(run.code).toBe(1);
  expect(run.stdout.replace(/\s+/g, ' ')).toContain('(project/app.mjs:7)');
  expect(here.read('saved', 'run.json')).toMatch(/"run": ?"..\/project\/app.mjs"/);
  const inside = Object.create(here, { path: { value: here.at('saved') } }) as typeof here;
  expect(await runCli(inside, 'replay', '.')).toMatchObject({
    code: 0,
    stderr: '',
    lastLine: expect.stringContaining('The replay is identical') as string,
  });
  here.write('project/app.mjs', COUNTER.replace('=== i', '>= i'));
  const changed = await runCli(here, 'replay', 'saved');
  expect(changed.stderr).toContain('project/app.mjs or its imports changed');
  expect(changed.stdout).toMatch(/appsPass[^]*A program was edited/);
});

test('shrink keeps one fault, names its command, and writes paths that resolve', async () => {
  const { here } = temp;
  writeProject(COUNTER, `[{ at: 2s, crash: n2 }, ${RESET}]`);
  expect((await runCli(here, 'shrink', SCENARIO, '--out', 'out')).code).toBe(0);
  const text = here.read('out', 'shrunk.yaml');
  expect(text).toContain('run: ../project/app.mjs');
  expect(text).toContain(
    'faults: [ { at: 0s, interrupt: { with: reset, before: reply, command: INCR } } ]',
  );
  expect((await runCli(here, 'run', 'out/shrunk.yaml')).code).toBe(1);
});

test.each(['run', 'search', 'shrink'])(
  '%s exits with code 2 on an unsupported API',
  async (name) => {
    writeProject(`try { await fetch('https://example.invalid'); } catch {}`);
    const { code, stderr } = await runCli(temp.here, name, SCENARIO);
    expect([code, stderr]).toEqual([2, expect.stringMatching(/project\/app.mjs:1: .*fetch/)]);
  },
);

test('a pass lists what each program reached', async () => {
  writeProject(`import { always } from 'ringsim/check'; always(true, 'a');`);
  const { stdout } = await runCli(temp.here, 'run', SCENARIO);
  expect(stdout).toMatch(/^appsPass: passed: app.mjs .*: 0 calls, \d assertion/m);
});

test('a program that exceeds the time limit is reported with its line', async () => {
  writeProject(`\n/^(a+)+$/.test('a'.repeat(60) + 'b');`);
  const limit = jest.replaceProperty(LIMITS_MS, 'command', 1000);
  const { code, stderr } = await runCli(temp.here, 'run', SCENARIO, '--no-logs');
  limit.restore();
  expect([code, stderr]).toEqual([2, expect.stringContaining('app.mjs:2: the program timed out')]);
});

test('a program that cannot be compiled is reported at its key', async () => {
  writeProject('const = 1;');
  const { code, stderr } = await runCli(temp.here, 'run', SCENARIO);
  expect(code).toBe(2);
  expect(stderr).toMatch(/s\.yaml:3:\d+: apps\[0\]\.run: project\/app\.mjs:1:7: /);
});

test('search reports a `sometimes` assertion that held in no run', async () => {
  writeProject(`${IOREDIS}sometimes(true, 'common'); sometimes(false, 'rare');`);
  const { code, stdout } = await runCli(
    temp.here,
    'search',
    SCENARIO,
    '--no-faults',
    '--seeds',
    '2',
  );
  expect(code).not.toBe(0);
  expect(stdout).toMatch(/sometimes\(common\) happened in[^]*sometimes\(rare\) never happened/);
});

test.each([
  ['in no run', 'false', 3, /No run reached the assertion at project\/app.mjs:6\n.*is undecided/],
  [
    'in only some runs',
    'Math.random() < 0.5',
    0,
    /[1-5] of 6 runs met the expectations\. [1-5] \w+ excused/,
  ],
])('search judges an assertion that is reached %s', async (_, condition, code, text) => {
  writeProject(`${IOREDIS}await redis.get('k');\nif (${condition}) always(true, 'rare');`);
  const search = await runCli(
    temp.here,
    'search',
    SCENARIO,
    '--no-faults',
    '--seeds',
    '6',
    '--jobs',
    '1',
  );
  expect([search.code, search.stdout]).toEqual([code, expect.stringMatching(text)]);
});

test('search reports a failure that does not repeat as nondeterminism', async () => {
  writeProject(`import { always } from 'ringsim/check';
    always(WeakSet.countRuns() > 1, 'has run before');`);
  let runs = 0;
  Reflect.set(WeakSet, 'countRuns', () => ++runs);
  const { code, stdout } = await runCli(
    temp.here,
    'search',
    SCENARIO,
    '--no-faults',
    '--seeds',
    '1',
  );
  Reflect.deleteProperty(WeakSet, 'countRuns');
  expect([code, stdout]).toEqual([1, expect.stringContaining('nondeterminism')]);
});

test('replay names the version of a server that has changed', async () => {
  const { here } = temp;
  for (const file of ['v1.js', 'v2.js']) here.write(file, `require('assert').ok(1);`);
  here.write('up.yaml', '{ duration: 1s, apps: [{ name: db, run: ./v1.js, upgrade: ./v2.js }] }');
  await runCli(here, 'run', 'up.yaml', '--save', 'up');
  here.write('v2.js', `require('assert').ok(2);`);
  const { stderr } = await runCli(here, 'replay', 'up');
  expect(stderr.match(/v\d.js/g)).toEqual(['v2.js']);
});
