import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ask, askCommand } from '../support/ask-program';
import { folderPerTest, type Result, ROOT } from '../support/cli-program';
import { doingInPeriod } from '../support/users-protocols';

const a = folderPerTest();

/** So many messages are lost that about every second seed has a node removed by mistake. */
const FLAKY = `name: five nodes
duration: 20s
cluster: { nodes: 5, membership: { protocol: heartbeat, fail: 3s, remove: 4s } }
network: { loss: 50% }
expect: [viewsAgree, noFalseRemovals]
`;

const STORE = join(ROOT, 'tests/search/planted/store.yaml');

function search(...args: string[]): Promise<Result> {
  a.here.write('flaky.yaml', FLAKY);
  return ask(a.here, 'search', ...args);
}

interface Found {
  readonly runs: number;
  readonly failures: readonly { readonly runs: number; readonly seed: number }[];
}

test('failures are told once for all seeds that failed alike, with what runs the first again', async () => {
  const { code, stderr, lines, lastLine, stdout } = await search('flaky.yaml', '--seeds', '40');
  expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
  expect(lines[0]).toBe('five nodes: 40 seeds, 1 to 40');
  const [line = '', ...more] = lines.filter((each) => each.startsWith('noFalseRemovals'));
  expect(more).toEqual([]);
  const [, runs, seed = ''] =
    /^noFalseRemovals, in (\d+) of 40 runs \(.+ %\), first with seed (\d+): … removed …, which was up, at tick …$/.exec(
      line,
    ) ?? [];
  expect(lastLine).toMatch(`${runs} of 40 runs fell short.`);
  const commandAfter = (words: string) =>
    new RegExp(`^ {2}${words}: (.+ --seed ${seed}\\b.*)$`, 'm').exec(stdout)?.[1] ?? '';
  expect((await askCommand(a.here, commandAfter('Replay'))).code).toBe(1);
  const explained = await askCommand(a.here, commandAfter('To see why'));
  expect(explained.stdout).toContain('noFalseRemovals');
  expect(commandAfter('To see it')).toBe(`./Application view flaky.yaml --seed ${seed}`);
});

test('where nothing fails the last line says so', async () => {
  a.here.write('good.yaml', 'duration: 30s\ncluster: { nodes: 3 }\nexpect: [viewsAgree]\n');
  const { code, lines } = await search('good.yaml', '--seeds', '5..7');
  expect(code).toBe(0);
  expect(lines).toEqual([
    'good: 3 seeds, 5 to 7',
    'All 3 runs came out as expected. Again: ./Application search good.yaml --seeds 5..7',
  ]);
});

test('shards, put together in any order, give the report of a search in one piece', async () => {
  const whole = await search('flaky.yaml', '--seeds', '3..33');
  for (const shard of [1, 2, 3, 4]) {
    const flags = ['--shard', `${shard}/4`, '--out', `${shard}.json`];
    await search('flaky.yaml', '--seeds', '3..33', ...flags);
  }
  expect(await search('--merge', '3.json', '1.json', '4.json', '2.json')).toEqual(whole);

  const partly = await search('--merge', '4.json', '1.json');
  expect(partly.lines.filter((line) => line.startsWith('Not run'))).toEqual([
    'Not run: 16 seeds, 10 to 25',
  ]);
  const twice = await search('--merge', '4.json', '1.json', './4.json');
  expect(twice).toMatchObject({
    code: 2,
    stderr: './4.json: has seeds that another of the files has\n',
  });
  await search('flaky.yaml', '--seeds', '3..34', '--out', '5.json');
  expect(await search('--merge', '1.json', '5.json')).toMatchObject({
    code: 2,
    stderr: '5.json: of another search than 1.json\n',
  });
});

test('what never happens in a whole search fails it, and decides nothing in a run or a shard', async () => {
  const goals = '{ sometimes: { event: crashed } }, { sometimes: { event: joined, node: n2 } }';
  a.here.write('goals.yaml', `duration: 30s\ncluster: { nodes: 3 }\nexpect: [${goals}]\n`);
  const { code, lines } = await search('goals.yaml', '--seeds', '3');
  expect(code).toBe(1);
  expect(lines.slice(1)).toEqual([
    'crashed never happened',
    'joined on n2 happened in 3 of 3 runs (100 %)',
    expect.stringMatching(/^What is to happen now and then never did\. Again: /),
  ]);
  expect((await ask(a.here, 'run', 'goals.yaml', '--no-logs')).code).toBe(0);
  for (const shard of ['1/2', '2/2']) {
    const flags = ['--shard', shard, '--out', `${shard[0]}.json`];
    expect((await search('goals.yaml', '--seeds', '3', ...flags)).code).toBe(0);
  }
  expect((await search('--merge', '1.json', '2.json')).code).toBe(1);
});

test.each([
  ['expect', 'crashd', 'no event is called "crashd", did you mean crashed?'],
  ['expectFailure', 'crashed', 'sometimes decides nothing in one run'],
])('%s: sometimes %s is refused', async (list, event, why) => {
  const text = `duration: 9s\ncluster: { nodes: 3 }\n${list}: [{ sometimes: { event: ${event} } }]\n`;
  a.here.write('bad.yaml', text);
  const { code, stderr } = await search('bad.yaml');
  expect(code).toBe(2);
  expect(stderr).toMatch(/^bad\.yaml:3:\d+: /);
  expect(stderr).toContain(why);
});

test('a run in which nothing that was drawn can be judged by an added check is good', async () => {
  // Without clients there is no read to judge, whatever a seed draws.
  a.here.write('idle.yaml', readFileSync(STORE, 'utf8').replace(/^workload:.*/ms, ''));
  const { code, lastLine } = await search('idle.yaml', '--faults', '--seeds', '1..2');
  expect(lastLine).toMatch(/^All 2 runs came out as expected\./);
  expect(code).toBe(0);
});

test('each seed draws faults where they are asked for', async () => {
  const goal = 'expect: [{ sometimes: { event: suspected } }]';
  a.here.write('calm.yaml', `duration: 10s\ncluster: { nodes: 3 }\n${goal}\n`);
  const run = (...flags: string[]) => search('calm.yaml', '--seeds', '3', ...flags);
  expect((await run()).stdout).toContain('suspected never happened');
  for (const flag of ['--faults', '--beyond']) {
    const { stdout, lastLine } = await run(flag);
    expect(stdout).toMatch(/^suspected happened in \d of 3 runs/m);
    expect(lastLine).toContain(`search calm.yaml --seeds 1..3 ${flag}`);
  }
});

test('a folder gets what was found, and the least that makes each failure', async () => {
  const stale = 'testcases/anomalies/S01-stale-read.fault.yaml';
  const { code, stdout } = await search(stale, '--seeds', '2', '--out', 'found');
  expect(code).toBe(1);
  expect(a.here.list('found')).toEqual(['1-acknowledgedWritesSurvive', 'search.json']);
  const [, least = ''] = /^ {2}Cut down: (.+)$/m.exec(stdout) ?? [];
  expect(least).toContain('found/1-acknowledgedWritesSurvive/');
  expect(await askCommand(a.here, least)).toMatchObject({ code: 0, stderr: '' });
  expect((await search('--merge', 'found', '--json')).json()).toMatchObject({ runs: 2 });
});

test('a node that throws is a failure as others', async () => {
  const { here } = a;
  here.write(
    'mine.js',
    doingInPeriod("if (this.host.self === 2) throw new Error('seen 4 times');"),
  );
  here.write('mine.yaml', 'duration: 5s\ncluster: { nodes: 3, membership: beats }\n');
  const { code, stdout } = await search('mine.yaml', '--seeds', '3', '--protocol', './mine.js');
  expect(code).toBe(1);
  expect(stdout).toMatch(
    /^crash, in 3 of 3 runs \(100 %\), first with seed 1: Error: seen … times/m,
  );
  expect(stdout).not.toContain('To see why');
});

test.each([
  [['flaky.yaml', '--shard', '4/3'], '--shard: cannot be "4/3": a part such as 3/10, of at most'],
  [['flaky.yaml', '--jobs', '0'], '--jobs: cannot be "0"'],
  [['testcases/read.conf'], 'testcases/read.conf: search takes .yaml scenarios'],
  [['nothing'], 'nothing:1:1: cannot be read: no such file or folder'],
  [['flaky.yaml', 'other.yaml'], 'other.yaml: search takes one scenario at a time'],
  [['--merge', 'flaky.yaml'], 'flaky.yaml: not JSON'],
  [['--merge', 'none.json'], 'none.json:1:1: cannot be read: no such file'],
  [['--resume', 'none.json'], 'none.json:1:1: cannot be read: no such file'],
  [['--merge', '--seeds', '3', 'x.json'], '--merge and --seeds: cannot be combined'],
])('%j is refused', async (args, why) => {
  const { code, stdout, stderr } = await search(...args);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(stderr).toContain(why);
  expect(stderr.split('\n')).toHaveLength(2);
});

test('what a search found is not put together with another scenario', async () => {
  await search('flaky.yaml', '--seeds', '2', '--out', 'found.json');
  a.here.write('flaky.yaml', FLAKY.replace('50%', '40%'));
  for (const flag of ['--merge', '--resume']) {
    const { code, stderr } = await ask(a.here, 'search', flag, 'found.json');
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr: 'flaky.yaml: has changed since it was searched\n',
    });
  }
});

/** These take the built program: threads are started from it. */
describe('on threads', () => {
  test('the report is the same to the byte for any number of them', async () => {
    const alone = await search('flaky.yaml', '--seeds', '30');
    expect(a.here.run('search', 'flaky.yaml', '--seeds', '30', '--jobs', '3')).toEqual(alone);
  });

  test('and for the single one that many seeds get', async () => {
    const args = ['flaky.yaml', '--seeds', '100', '--jobs', '1'];
    const alone = await search(...args);
    expect(a.here.run('search', ...args)).toEqual(alone);
  });

  test('Ctrl-C ends with what there is, and --resume goes on to the same end', () => {
    const { here } = a;
    const once = `const { existsSync, writeFileSync } = require('node:fs');
    if (this.host.self === 1 && !existsSync('interrupted')) {
      writeFileSync('interrupted', '');
      process.kill(process.pid, 'SIGINT');
    }`;
    here.write('mine.js', doingInPeriod(once));
    here.write('mine.yaml', 'duration: 5s\ncluster: { nodes: 3, membership: beats }\n');
    const args = ['search', 'mine.yaml', '--seeds', '60', '--protocol', './mine.js'];
    const cut = here.run(...args, '--jobs', '2', '--out', 'found.json');
    expect({ code: cut.code, stderr: cut.stderr }).toEqual({ code: 130, stderr: '' });
    const [, next = ''] = /Interrupted before \d+ more\. To go on: (.+)$/.exec(cut.lastLine) ?? [];
    const resumed = here.shell(`${next} --json`);
    expect(resumed).toEqual(here.run(...args, '--json'));
    expect((resumed.json() as Found).runs).toBe(60);
  });
});

test('the search that the documents show is what comes of it', async () => {
  const text = readFileSync(join(ROOT, 'docs', 'search.md'), 'utf8');
  const [, command = '', shown = ''] = /^\$ (.+)\n((?:(?!```).+\n)+)/m.exec(text) ?? [];
  expect((await askCommand(a.here, command)).stdout).toBe(shown);
});
