import { compareScenario } from '../../src';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCliCommand } from '../support/run-cli';

const a = tempDirectoryPerTest();
const M = 'cluster.membership';

function write(more = 'cluster: { nodes: 9 }'): string {
  a.here.write('x.yaml', `duration: 30s\nfaults: [{ at: 5s, crash: n3 }]\n${more}\n`);
  return a.here.at('x.yaml');
}

function compare(flags: string) {
  return runCliCommand(a.here, `./Application compare x.yaml --seeds 2 --jobs 1 ${flags}`);
}

test('the library and the CLI give the same rows and the same trade-off', async () => {
  const vary = {
    [`heartbeat:${M}.remove`]: ['5s', '20s'],
    [M]: ['heartbeat', 'swim'],
    [`swim:${M}.suspicionMult`]: [2, 4],
    [`swim:${M}.indirectChecks`]: [1],
  };
  const options = { vary, seeds: 2, measures: ['messages'], against: 'all removed' };
  const comparison = compareScenario(write(), options);
  const flags = Object.entries(vary).map(([name, values]) => `--vary ${name}=${values.join()}`);
  const { stdout } = await compare(
    `${flags.join(' ')} --measures messages --against 'all removed' --json --svg x.svg --page x.html`,
  );
  expect((JSON.parse(stdout) as { rows: unknown }).rows).toEqual(comparison.rows);
  expect(a.here.read('x.svg')).toContain(comparison.toSvg());
  for (const file of ['x.svg', 'x.html'])
    expect(a.here.read(file)).toMatch(
      /(?=.*swim has indirectChecks=1)(?=.*suspicionMult of swim)/s,
    );
  expect(comparison.rows.slice(0, 4).map(({ settings }) => settings)).toEqual([
    { [M]: 'heartbeat', [`${M}.remove`]: '5s' },
    { [M]: 'heartbeat', [`${M}.remove`]: '20s' },
    { [M]: 'swim', [`${M}.suspicionMult`]: '2', [`${M}.indirectChecks`]: '1' },
    { [M]: 'swim', [`${M}.suspicionMult`]: '4', [`${M}.indirectChecks`]: '1' },
  ]);
});

test('the table and the JSON give the fan-out that the nodes use', async () => {
  const file = write();
  const vary = { [`${M}.remove`]: ['8s', '20s'], [`${M}.fanOut`]: ['auto', 1] };
  const { rows } = compareScenario(file, { vary, seeds: 1, measures: ['messages'] });
  const fanOuts = rows.map(({ derived, settings }) => ({ ...settings, ...derived })[`${M}.fanOut`]);
  expect(fanOuts).toEqual(['5', '1', '2', '1']);
  // Probes of suspects and of removed members add less than one message per second.
  for (const [i, { median }] of rows.entries())
    expect(Math.abs(Number(median) - Number(fanOuts[i]))).toBeLessThan(1);
  const flags = `--vary ${M}.remove=8s,20s --measures messages`;
  const lines = `Settings derived from ${M}.remove:\n  8s   ${M}.fanOut: 5\n  20s  ${M}.fanOut: 2\n`;
  expect((await compare(flags)).stdout).toContain(lines);
  expect((await compare(`${flags} --csv`)).stderr).toBe(lines);
});

test('a derived value is not listed under the label of a row that sets the key', async () => {
  write();
  const flags = `--vary ${M}.fanOut=auto,1 --vary ${M}.remove=8s,20s --measures messages`;
  expect((await compare(flags)).stdout).toContain(
    `  auto, 8s   ${M}.fanOut: 5\n  auto, 20s  ${M}.fanOut: 2\n`,
  );
});

test('a run with a fixed fan-out can be saved and replayed', async () => {
  write('cluster: { nodes: 4, membership: { fanOut: 1..2 } }');
  await runCliCommand(a.here, './Application run x.yaml --save saved');
  expect((await runCliCommand(a.here, './Application replay saved')).stdout).toContain('identical');
});

test('a derived setting is shown even if only a later seed makes it differ', async () => {
  write('cluster: { nodes: 9, membership: { remove: 8s..16s } }');
  const printed = async (seeds: string) => {
    const flags = `--vary ${M}.fail=4s,5s --measures messages --jobs 1 --seeds ${seeds}`;
    return (await runCliCommand(a.here, `./Application compare x.yaml ${flags}`)).stdout;
  };
  expect(await printed('2..2')).not.toContain('derived');
  expect(await printed('2..20')).toMatch(/derived from \S+fail, with seed (?!2:)\d+:/);
});

test('a varied section keeps the keys that earlier flags vary', () => {
  const vary = { [`${M}.fanOut`]: [1, 4], [M]: ['heartbeat'] };
  const { rows } = compareScenario(write(), { vary, seeds: 1, measures: ['messages'] });
  expect(rows.map(({ predicted }) => predicted?.[0])).toEqual([1, 4]);
});

test('few keys get a note on sampling noise', () => {
  const notesOf = (keys: number, measure: string) => {
    const workload = `{ clients: 1, ratePerClient: 1/s, keys: { count: ${keys}, preload: true } }`;
    const file = write(`cluster: { nodes: 5, replication: {} }\nworkload: ${workload}`);
    const options = { vary: { 'cluster.nodes': [5] }, seeds: 1, measures: [measure] };
    return compareScenario(file, options).notes.filter((note) => note.includes('chance'));
  };
  expect(notesOf(20, 'largest key share')).toEqual([expect.stringMatching(/add 2\d%/)]);
  expect(notesOf(200, 'largest key share')).toEqual([]);
  expect(notesOf(20, 'messages')).toEqual([]);
});

test.each([
  ['--against messages --measures bytes', 'affects only charts'],
  ['--against messages --svg x.svg', 'needs --measures'],
  ['--against mesages --measures bytes --svg x.svg', 'did you mean messages?'],
  ['--against throughput --measures bytes --svg x.svg', 'no run measured "throughput"'],
  [`--vary phi:${M}.threshold=1,2`, 'no setting without a prefix has the value phi'],
  ['--vary 1%:network.loss=5%', 'given more than once'],
  [`--vary ${M}.fanOut=0`, 'expected auto, all, an integer from 1 to'],
])('refuses %s', async (flags, message) => {
  write();
  const { code, stderr } = await compare(`--vary network.loss=1%,2% ${flags}`);
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

test.each([
  [{}, 'vary: needs lists of values'],
  [{ vary: { 'network.loss': '1%' } }, 'vary: needs lists of values'],
  [{ vary: { 'network.loss': ['1%'] }, seeds: 0 }, 'seeds:'],
  [{ vary: null }, 'vary: needs lists of values'],
  [{ vary: { 'network.loss': ['1%'] }, measures: [1] }, 'measures: must be a list of names'],
  [{ vary: { 'network.loss': ['1%'] }, against: ['bytes'] }, 'against: must be the name'],
  [{ vary: { 'network.loss': ['1%', '1%'] } }, /^vary network.loss: 1% is given twice/],
  [{ vary: { 'network.loss': ['a', 'b'] } }, /^vary network.loss=a: .*\nvary network.loss=b: /],
  [{ vary: { 'network.loss': ['1%'] }, measures: ['mesages'] }, /^measures: unknown measure/],
  [{ vary: { 'network.loss': ['1%'] }, against: 'bytes' }, /^against: needs measures with/],
])('the library refuses %j', (options, message) => {
  expect(() => compareScenario(write(), options as never)).toThrow(message);
});
