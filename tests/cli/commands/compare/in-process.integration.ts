import os from 'node:os';
import { runCli, runCliCommand } from '../../../support/run-cli';
import { tempDirectoryPerTest } from '../../../support/cli-program';

const a = tempDirectoryPerTest();

/** One of five nodes crashes. */
const SCENARIO = `name: five nodes
duration: 50s
cluster: { nodes: 5, membership: heartbeat }
faults: [{ at: 10s..11s, crash: n3 }]
expect: [failedRemoved, noFalseRemovals]
`;

const VARY = ['--vary', 'cluster.membership.remove=10s,20s'];

function compare(...args: string[]) {
  a.here.write('five.yaml', SCENARIO);
  return runCli(a.here, 'compare', 'five.yaml', ...args);
}

/** 51 values. */
const HUNDRED = Array.from({ length: 100 }, (_, i) => i).join();
const MANY = ['--vary', `name=${Array.from({ length: 51 }, (_, i) => i).join()}`];

interface Row {
  readonly measure: string;
  readonly settings: Readonly<Record<string, string>>;
  readonly unit: string;
  readonly runs: number;
  readonly median: number | 'never';
  readonly interval?: readonly (number | 'never')[];
  readonly mean?: number;
  readonly predicted?: readonly number[];
}

async function rowsOf(...args: string[]): Promise<Row[]> {
  const { stdout } = await compare(...args, '--json');
  return (JSON.parse(stdout) as { readonly rows: Row[] }).rows;
}

test('names a fault that had no effect, and keeps stdout for the results', async () => {
  a.here.write(
    'x.yaml',
    'duration: 2s\ncluster: { nodes: 3 }\nfaults: [{ when: removed, crash: n3 }]',
  );
  const flags = ['--vary', 'network.latency=1ms,2ms', '--seeds', '1', '--json'];
  const { stdout, stderr } = await runCli(a.here, 'compare', 'x.yaml', ...flags);
  expect(stderr).toMatch(/^steps that had no effect:.*in 2 of 2 runs/s);
  expect(JSON.parse(stdout)).toHaveProperty('rows');
});

test('prints one row per metric and value, grouped by metric', async () => {
  const { code, stdout, stderr, lines, lastLine } = await compare(...VARY, '--seeds', '6');
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(lines[0]).toBe('five nodes: 2 settings, each with 6 seeds, 1 to 6');
  expect(lines[1]).toMatch(
    /^measure +cluster\.membership\.remove +median +95% interval +predicted$/,
  );
  expect(stdout).toMatch(/^first removal, s +10s +[\d.]+ +[\d.]+ to [\d.]+ +9 to 11$/m);
  expect(stdout).toMatch(/^ +20s +[\d.]+ +[\d.]+ to [\d.]+ +19 to 21$/m);
  expect(stdout).toMatch(/^as expected, % of runs +10s +100 +61 to 100 +-$/m);
  expect(stdout).not.toContain('messages of');
  expect(lastLine).toBe('All 12 runs met their expectations.');
});

test('runs every combination of several settings', async () => {
  const rows = await rowsOf(...VARY, '--vary', 'network.loss=1%,2%,3%', '--seeds', '2');
  const of = (measure: string) => rows.filter((row) => row.measure === measure);
  expect(of('messages').map(({ settings }) => Object.values(settings))).toEqual([
    ...['1%', '2%', '3%'].map((loss) => ['10s', loss]),
    ...['1%', '2%', '3%'].map((loss) => ['20s', loss]),
  ]);
  // Two runs are too few for a 95% confidence interval.
  expect(of('messages')[0]).toMatchObject({ runs: 2, unit: 'per node per second' });
  expect(of('messages')[0]!.interval).toBeUndefined();
});

test('JSON and CSV have rows for every message kind', async () => {
  const rows = await rowsOf(...VARY, '--seeds', '2');
  const names = [...new Set(rows.map(({ measure }) => measure))];
  expect(names).toEqual(expect.arrayContaining(['messages of gossip', 'bytes of joinReply']));
  const { stdout } = await compare(...VARY, '--seeds', '2', '--csv');
  const [head, ...lines] = stdout.trimEnd().split('\r\n');
  expect(head).toBe(
    'measure,unit,cluster.membership.remove,runs,median,low,high,mean,predicted low,predicted high',
  );
  expect(lines).toHaveLength(rows.length);
  for (const [i, { measure, unit, settings, runs, median, mean }] of rows.entries()) {
    const cells = [measure, unit, Object.values(settings)[0], runs, median, '', '', mean];
    const low = measure === 'as expected' ? undefined : cells.join(',');
    if (low !== undefined) expect(lines[i]!.startsWith(`${low},`)).toBe(true);
  }
});

test('reports latency and availability if the scenario has operations', async () => {
  const operation = '{ at: 5s, operation: read, key: k, coordinator: n1 }';
  const sizes = SCENARIO.replace('heartbeat }', 'heartbeat, replication: {} }');
  a.here.write('store.yaml', `${sizes}workload: { operations: [${operation}] }\n`);
  const { stdout } = await runCli(a.here, 'compare', 'store.yaml', ...VARY, '--seeds', '1');
  // "Key not found" counts as available, but not as a success.
  expect(stdout).toMatch(/^availability, % of operations +10s +100 +- +-$/m);
  expect(stdout).not.toContain('of successes');
  a.here.write('writes.yaml', a.here.read('store.yaml').replace('read, key: k', 'create, key: k'));
  const written = await runCli(a.here, 'compare', 'writes.yaml', ...VARY, '--seeds', '1');
  expect(written.stdout).toMatch(/^latency p50 of successes, s +10s +0\.00\d+ /m);
});

test('--page contains the same figures as the table, with those that differ first', async () => {
  const { code, stdout, stderr } = await compare(...VARY, '--seeds', '6', '--page', 'x.html');
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toContain('\nWrote the charts to x.html.\nAll 12 runs ');
  const page = a.here.read('x.html');
  const rows = [...page.matchAll(/<tr>(<td>.*?)<\/tr>/g)].map(([, row = '']) =>
    [...row.matchAll(/<td>([^<]*)</g)].map(([, text]) => text),
  );
  const printed = stdout.split('\nSettings derived')[0]!.split('\n').slice(2);
  expect(rows.map(String).sort()).toEqual(
    printed.map((line) => line.trim().split(/ {2,}/).slice(-4).join()).sort(),
  );
  expect(page).toMatch(
    /that differ.*<h2>all removed.*<h2>messages.*without a clear difference.*<h2>first suspicion/s,
  );
  expect(page.match(/class="median"/g)).toHaveLength(rows.length / 2);
});

test('--measures selects and orders the measures of every output', async () => {
  const wanted = ['messages of gossip', 'all removed'];
  const flags = [...VARY, '--seeds', '1', '--measures', wanted.join()];
  const { stdout } = await compare(...flags, '--svg', 'x.svg', '--page', 'x.html');
  const { stdout: csv } = await compare(...flags, '--csv');
  const json = JSON.stringify(await rowsOf(...flags));
  for (const text of [stdout, csv, json, a.here.read('x.svg'), a.here.read('x.html')])
    expect([...new Set(text.match(/messages of \w+|all removed|first removal|bytes/g))]).toEqual(
      wanted,
    );
});

test('warns of a selected measure that no run measured', async () => {
  const { code, stderr } = await compare(
    ...VARY,
    '--seeds',
    '1',
    '--measures',
    'bytes,availability',
  );
  expect(stderr).toMatch(/^warning: no run measured "availability"/);
  expect(code).toBe(0);
});

test('a long table has a column of medians for each value of the x axis', async () => {
  const flags = [
    '--vary',
    'cluster.membership=heartbeat,swim',
    '--vary',
    'network.loss=0%,1%,2%',
    '--seeds',
    '1',
  ];
  const { lines } = await compare(...flags);
  const rows = (await rowsOf(...flags)).filter(({ measure }) => measure === 'first removal');
  const medians = rows.slice(3).map(({ median }) => String(Number(Number(median).toPrecision(3))));
  const at = lines.findIndex((line) => line.startsWith('first removal'));
  expect(lines[2]).toMatch(/^measure +cluster\.membership +0% +1% +2%$/);
  expect(lines[at + 1]!.trim().split(/ +/)).toEqual(['swim', ...medians]);
});

test('a run that ends too soon has no detection time, and its check is undecided', async () => {
  const { code, stdout, lastLine } = await compare('--vary', 'duration=20s,50s', '--seeds', '6');
  expect(stdout).not.toContain('never');
  expect(code).toBe(3);
  expect(lastLine).toMatch(
    /^6 of 12 runs are undecided\. Replay the first: \.\/Application compare five\.yaml --vary duration=20s --seeds 1\.\.1$/,
  );
  const [, again = ''] = lastLine.split('Replay the first: ');
  expect((await runCliCommand(a.here, again)).lastLine).toMatch(/^1 of 1 runs is undecided\./);
});

test('reports an event that does not occur in enough time as "never"', async () => {
  const asleep = SCENARIO.replace('faults: [', 'faults: [{ at: 9s, pause: [n1, n2, n4, n5] }, ');
  a.here.write('asleep.yaml', asleep.replace(/expect.*/, ''));
  const command = 'compare asleep.yaml --vary duration=50s,60s --seeds 6';
  const { stdout } = await runCliCommand(a.here, `./Application ${command}`);
  expect(stdout).toMatch(/^first removal, s +50s +never +never /m);
  const { stdout: json } = await runCliCommand(a.here, `./Application ${command} --json`);
  expect(json.replace(/\s/g, '')).toContain('"median":"never","interval":["never","never"]');
});

test('exits with 1 if an expectation fails', async () => {
  a.here.write('bad.yaml', SCENARIO.replace('failedRemoved', 'detectionTime: { first: 15s }'));
  const bad = await runCli(a.here, 'compare', 'bad.yaml', ...VARY, '--seeds', '2');
  expect(bad.code).toBe(1);
  expect(bad.stdout).toMatch(/^as expected, % of runs +10s +100 .*\n +20s +0 /m);
  expect(bad.stdout).toMatch(/^detectionTime as expected, % of runs +10s +100 .*\n +20s +0 /m);
  expect(bad.stdout).not.toContain('noFalseRemovals');
  expect(bad.lastLine).toMatch(/^2 of 4 runs failed\. Replay the first: .*remove=20s /);
});

test('reports that a scenario has no expectations', async () => {
  a.here.write('plain.yaml', SCENARIO.replace(/^expect.*\n/m, ''));
  const plain = await runCli(a.here, 'compare', 'plain.yaml', ...VARY, '--seeds', '1');
  expect(plain.lastLine).toBe('All 2 runs completed; the scenario has no expectations.');
  expect(plain.stdout).not.toContain('as expected');
});

test.each([
  [['--vary', 'cluster.nodes=0,5'], /^--vary cluster\.nodes=0: cluster\.nodes: cannot be "0": /],
  [
    ['--vary', 'cluster.membership.fail=x,30s,y'],
    /^--vary \S+fail=x: .*\n\S+ cluster\.membership: .* \(with \S+fail=30s\)\n--vary \S+fail=y: .*\n$/,
  ],
  [['--vary', 'duration=5s,50s'], /^five\.yaml:4:16: faults\[0\]\.at: .* \(with duration=5s\)\n$/],
  [
    [],
    /^\.\/Application: the compare command requires at least one --vary flag, such as --vary [^\n]+; see --help\n$/,
  ],
  [['--vary', 'x'], /^--vary: invalid value "x": expected PATH=VALUE,VALUE, such as [^\n]+\n$/],
  [['--vary', 'a=1,1'], /^--vary a: 1 is given twice\n$/],
  [['--vary', 'a=1,'], /^--vary a: the list contains an empty value\n$/],
  [[...VARY, ...VARY], /^--vary cluster\.membership\.remove: given more than once\n$/],
  [[...VARY, '--seeds', '0'], /^--seeds: invalid value "0"/],
  [
    [...VARY, '--seeds', '600000'],
    /^--seeds: the comparison would exceed the limit of 1000000 runs; use fewer seeds or --vary values\n$/,
  ],
  [
    ['a', 'b', 'c', 'd', 'e'].flatMap((name) => ['--vary', `${name}=${HUNDRED}`]),
    /^--vary: 10000000000 combinations of settings exceed the limit of 10000; use fewer values\n$/,
  ],
  [
    [
      '--vary',
      'a=x,y',
      ...['b', 'c', 'd', 'e'].flatMap((name) => ['--vary', `x:${name}=${HUNDRED}`]),
    ],
    /^--vary: 100000001 combinations/,
  ],
  [[...VARY, '--jobs', '0'], /^--jobs: must be an integer from 1 to 256, got "0"\n$/],
  [
    [...VARY, '--measures', 'all remved'],
    /^--measures: unknown measure "all remved", did you mean all removed\?\n$/,
  ],
  [[...VARY, '--seeds', '1', '--measures', 'availability'], /^--measures: no run measured "avail/],
  [[...VARY, '--svg', 'x', '--page', './x'], /^--svg: this is also the file of --page/],
  [[...VARY, '--csv', '--json'], /json.*csv|csv.*json/],
  [
    [...VARY, '--page', 'five.yaml'],
    /^--page five\.yaml: the output would overwrite the input file five\.yaml; choose a different path\n$/,
  ],
  [
    [...VARY, ...MANY, '--page', 'x.html'],
    /^--page: the page can show at most 100 combinations of settings, but there are 102; use fewer --vary values\n$/,
  ],
  [
    ['more.yaml', ...VARY],
    /^\.\/Application: unexpected argument more\.yaml: the compare command accepts only one scenario file\n$/,
  ],
])('rejects %j', async (args, expected) => {
  const { code, stdout, stderr } = await compare(...args);
  expect(stderr).toMatch(expected);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
});

test('rejects a cluster that does not fit in memory before running anything', async () => {
  a.here.write('plain.yaml', SCENARIO.replace(/^expect.*\n/m, ''));
  const totalmem = jest.spyOn(os, 'totalmem').mockReturnValue(2e9);
  const sizes = ['--vary', 'cluster.nodes=5,10000'];
  const { code, stdout, stderr } = await runCli(a.here, 'compare', 'plain.yaml', ...sizes);
  totalmem.mockRestore();
  expect(stderr).toMatch(
    /^nodes: 10000 nodes running heartbeat need about [\d.]+ GB; this machine has 2\.0 GB\n$/,
  );
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
});

test('rejects a .conf file', async () => {
  const { code, stderr } = await runCli(a.here, 'compare', 'testcases/read.conf', ...VARY);
  expect(stderr).toBe('testcases/read.conf: settings can be varied only in .yaml scenarios\n');
  expect(code).toBe(2);
});

/** Worker threads need the bundle, so these tests spawn the CLI. */
describe('with worker threads', () => {
  test('the output does not depend on the number of threads', async () => {
    const args = [...VARY, '--vary', 'network.loss=1%,5%', '--seeds', '2', '--json'];
    const alone = await compare(...args);
    const { here } = a;
    expect(here.run('compare', 'five.yaml', ...args, '--jobs', '2').stdout).toBe(alone.stdout);
  });
});
