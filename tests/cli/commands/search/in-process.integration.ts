import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCli, runCliCommand } from '../../../support/run-cli';
import { tempDirectoryPerTest, type Result, ROOT } from '../../../support/cli-program';
import { withPeriodStatement } from '../../../support/custom-protocol';
import { asWritten } from '../../../support/as-written';

const a = tempDirectoryPerTest();

/** With this loss rate, about half of the seeds cause a false removal. */
const FLAKY = `name: five nodes
duration: 20s
cluster: { nodes: 5, membership: { protocol: heartbeat, fail: 3s, remove: 4s } }
network: { loss: 50% }
expect: [viewsAgree, noFalseRemovals]
`;

const STORE = join(ROOT, 'bench/search/planted/store.yaml');

function search(...args: string[]): Promise<Result> {
  a.here.write('flaky.yaml', FLAKY);
  return runCli(a.here, 'search', '--no-shrink', ...asWritten(args));
}

test('groups identical failures and prints commands for the first seed of each', async () => {
  const { code, stderr, lines, lastLine, stdout } = await search('flaky.yaml', '--seeds', '12');
  expect(code).toBe(1);
  expect(lines[0]).toBe(
    'five nodes: 12 seeds, 1 to 12; built-in protocol heartbeat, no store, 5 nodes',
  );
  const [line = '', ...more] = lines.filter((each) => each.startsWith('noFalseRemovals'));
  expect(more).toEqual([]);
  const [, runs, seed = ''] =
    /^noFalseRemovals, in (\d+) of 12 runs \(.+%\) \(first seed: (\d+)\): n\d removed the live node n\d at .+$/.exec(
      line,
    ) ?? [];
  expect(lastLine).toMatch(`${runs} of 12 runs failed.`);
  const commandAfter = (words: string) =>
    new RegExp(`^ {2}${words}: (.+ --seed ${seed}\\b.*)$`, 'm').exec(stdout)?.[1] ?? '';
  expect(stderr).toBe(
    `Seed ${seed} failed: noFalseRemovals\n  Replay: ${commandAfter('Replay')}\n`,
  );
  expect((await runCliCommand(a.here, commandAfter('Replay'))).code).toBe(1);
  const explained = await runCliCommand(a.here, commandAfter('Explain'));
  expect(explained.stdout).toContain('noFalseRemovals');
  expect(commandAfter('View')).toBe(`./Application view flaky.yaml --seed ${seed}`);
});

test('reports success if no seed fails', async () => {
  a.here.write('good.yaml', 'duration: 30s\ncluster: { nodes: 3 }\nexpect: [viewsAgree]\n');
  const { code, lines } = await search('good.yaml', '--seeds', '5..7');
  expect(code).toBe(0);
  expect(lines).toEqual([
    'good: 3 seeds, 5 to 7; built-in protocol heartbeat, no store, 3 nodes',
    'Checked: viewsAgree',
    'All 3 runs met the expectations. Rerun: ./Application search good.yaml --seeds 5..7 --no-faults',
  ]);
});

test('a merge that lacks a shard says that it is undecided', async () => {
  a.here.write('good.yaml', 'duration: 30s\ncluster: { nodes: 3 }\nexpect: [viewsAgree]\n');
  await search('good.yaml', '--seeds', '4', '--shard', '1/2', '--out', '1.json');
  const { code, lastLine } = await search('--merge', '1.json');
  expect([code, lastLine]).toEqual([3, expect.stringContaining('some seeds did not run')]);
});

test('merging shards in any order gives the same report as a single search', async () => {
  const whole = await search('flaky.yaml', '--seeds', '3..13');
  for (const shard of [1, 2, 3, 4]) {
    const flags = ['--shard', `${shard}/4`, '--out', `${shard}.json`];
    await search('flaky.yaml', '--seeds', '3..13', ...flags);
  }
  const merged = await search('--merge', '3.json', '1.json', '4.json', '2.json');
  expect(merged).toMatchObject({ code: whole.code, stdout: whole.stdout, stderr: '' });

  const partly = await search('--merge', '4.json', '1.json');
  expect(partly.lines.filter((line) => line.startsWith('Not run'))).toEqual([
    'Not run: 6 seeds, 5 to 10',
  ]);
  const twice = await search('--merge', '4.json', '1.json', './4.json');
  expect(twice).toMatchObject({
    code: 2,
    stderr: './4.json: its seeds overlap with another file; list each shard once\n',
  });
  await search('flaky.yaml', '--seeds', '3..14', '--out', '5.json');
  expect(await search('--merge', '1.json', '5.json')).toMatchObject({
    code: 2,
    stderr: '5.json: belongs to a different search than 1.json\n',
  });
});

test('an unmet `sometimes` goal fails a whole search, but not a single run or a shard', async () => {
  const goals = '{ sometimes: { event: crashed } }, { sometimes: { event: joined, node: n2 } }';
  a.here.write('goals.yaml', `duration: 30s\ncluster: { nodes: 3 }\nexpect: [${goals}]\n`);
  const { code, lines } = await search('goals.yaml', '--seeds', '3');
  expect(code).toBe(1);
  expect(lines.slice(1)).toEqual([
    'crashed never happened',
    'joined on n2 happened in 3 of 3 runs (100%)',
    expect.stringMatching(
      /^A "sometimes" check failed because the expected event or state did not occur in any run\. Rerun: /,
    ),
  ]);
  expect((await runCli(a.here, 'run', 'goals.yaml', '--no-logs')).code).toBe(0);
  for (const shard of ['1/2', '2/2']) {
    const flags = ['--shard', shard, '--out', `${shard[0]}.json`];
    expect((await search('goals.yaml', '--seeds', '3', ...flags)).code).toBe(0);
  }
  expect((await search('--merge', '1.json', '2.json')).code).toBe(1);
});

test.each([
  ['expect', 'crashd', 'unknown event "crashd", did you mean crashed?'],
  ['expect', 'crashed, key: k', 'crashed events have no field "key", so none can match'],
  ['expectFailure', 'crashed', '`sometimes` cannot fail in a single run'],
])('%s: sometimes %s is rejected', async (list, event, why) => {
  const text = `duration: 9s\ncluster: { nodes: 3 }\n${list}: [{ sometimes: { event: ${event} } }]\n`;
  a.here.write('bad.yaml', text);
  const { code, stderr } = await search('bad.yaml');
  expect(code).toBe(2);
  expect(stderr).toMatch(/^bad\.yaml:3:\d+: /);
  expect(stderr).toContain(why);
});

test('a run passes if the checks that --faults adds have nothing to check', async () => {
  // Without clients, there are no reads to check.
  a.here.write('idle.yaml', readFileSync(STORE, 'utf8').replace(/^workload:.*/ms, ''));
  const { code, lastLine } = await search('idle.yaml', '--faults', '--seeds', '1..2');
  expect(lastLine).toMatch(/^All 2 runs met the expectations\./);
  expect(code).toBe(0);
});

test('--faults and --beyond generate faults for each seed', async () => {
  const goal = 'expect: [{ sometimes: { event: suspected } }]';
  a.here.write('calm.yaml', `duration: 10s\ncluster: { nodes: 3 }\n${goal}\n`);
  const run = (...flags: string[]) => search('calm.yaml', '--seeds', '3', ...flags);
  expect((await run()).stdout).toContain('suspected never happened');
  for (const flag of ['--faults', '--beyond']) {
    const { stdout, lastLine } = await run(flag);
    expect(stdout).toMatch(/^suspected happened in \d of 3 runs/m);
    expect(lastLine).toContain(
      `search calm.yaml --seeds 1..3${flag === '--faults' ? '' : ` ${flag}`}`,
    );
  }
});

test.each([
  ['no steps', '', 'survivable'],
  ['only a late start', 'faults: [{ at: 1s, start: n3 }]', 'survivable'],
  ['a crash', 'faults: [{ at: 1s, start: n3 }, { at: 2s, crash: n2 }]', 'none'],
])('without a flag, a scenario with %s gets the faults %s', async (_, steps, faults) => {
  const later = steps === '' ? '' : ', later: [n3]';
  a.here.write('x.yaml', `duration: 9s\ncluster: { nodes: 3${later} }\n${steps}`);
  const args = ['x.yaml', '--seeds', '2', '--jobs', '1', '--out', 'x.json'];
  const { lastLine } = await runCli(a.here, 'search', ...args);
  expect(JSON.parse(a.here.read('x.json'))).toMatchObject({ search: { faults } });
  expect(lastLine).toMatch(/search x.yaml --seeds 1..2$/);
});

test('--out with a directory writes the results and a minimal scenario for each failure', async () => {
  const stale = 'testcases/anomalies/S01-stale-read.fault.yaml';
  const { code, stdout } = await runCli(a.here, 'search', stale, '--seeds', '2', '--out', 'found');
  expect(code).toBe(1);
  expect(a.here.list('found')).toEqual(['1-acknowledgedWritesSurvive', 'search.json']);
  const [, least = ''] = /^ {2}Replay shrunk: (.+)$/m.exec(stdout) ?? [];
  expect(least).toContain('found/1-acknowledgedWritesSurvive/');
  expect(await runCliCommand(a.here, least)).toMatchObject({ code: 1, stderr: '' });
  expect((await search('--merge', 'found', '--json')).json()).toMatchObject({ runs: 2 });
});

test('an exception in a node is reported as a failure', async () => {
  const { here } = a;
  here.write(
    'mine.js',
    withPeriodStatement("if (this.host.self === 2) throw new Error('seen 4 times');"),
  );
  here.write('mine.yaml', 'duration: 5s\ncluster: { nodes: 3, membership: beats }\n');
  const { code, stdout } = await search('mine.yaml', '--seeds', '3', '--protocol', './mine.js');
  expect(code).toBe(1);
  expect(stdout).toMatch(/^crash, in 3 of 3 runs \(100%\) \(first seed: 1\): Error: seen 4 times/m);
  const explained = await runCliCommand(here, /Explain: (.+)$/m.exec(stdout)![1]!);
  expect(explained).toMatchObject({ code: 0, stderr: '' });
  expect(explained.stdout).toMatch(/^The run crashed: .*seen 4 times/m);
});

test.each([
  [
    ['flaky.yaml', '--shard', '4/3'],
    '--shard: invalid value "4/3": expected INDEX/TOTAL, such as 3/10; TOTAL must not exceed the number of seeds',
  ],
  [['flaky.yaml', '--jobs', '0'], '--jobs: must be an integer from 1 to 256, got "0"'],
  [['testcases/read.conf'], 'testcases/read.conf: the search command requires a .yaml scenario'],
  [['nothing'], 'nothing:1:1: cannot be read: no such file or directory'],
  [
    ['flaky.yaml', '--faults', 'crash,loss'],
    'crash,loss: to select kinds of fault, use --fault-kinds',
  ],
  [['flaky.yaml', '--faults=crash'], '--faults: invalid value "crash": expected true or false'],
  [['flaky.yaml', '--beyond', '--no-faults'], '--no-faults'],
  [['flaky.yaml', 'other.yaml'], 'other.yaml: the search command accepts only one scenario file'],
  [['--merge', 'flaky.yaml'], 'flaky.yaml: invalid JSON'],
  [['--merge', 'none.json'], 'none.json:1:1: cannot be read: no such file'],
  [['--resume', 'none.json'], 'none.json:1:1: cannot be read: no such file'],
  [['--merge', '--seeds', '3', 'x.json'], '--seeds: this flag cannot be used with --merge'],
])('%j is rejected', async (args, why) => {
  const { code, stdout, stderr } = await search(...args);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(stderr).toContain(why);
  expect(stderr.split('\n')).toHaveLength(2);
});

test('--merge and --resume reject results if the scenario has changed', async () => {
  await search('flaky.yaml', '--seeds', '2', '--out', 'found.json');
  a.here.write('flaky.yaml', FLAKY.replace('50%', '40%'));
  for (const flag of ['--merge', '--resume']) {
    const { code, stderr } = await runCli(a.here, 'search', flag, 'found.json');
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr:
        'flaky.yaml: the scenario file has changed since the search started: restore it or start a new search\n',
    });
  }
});
