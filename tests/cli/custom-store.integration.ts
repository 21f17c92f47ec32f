import { runCli, runCliCommand } from '../support/run-cli';
import { tempDirectoryPerTest } from '../support/cli-program';
import { GOSSIP, LOSES_UPDATES, QUORUM, STORE_SCENARIO } from '../support/examples';

const a = tempDirectoryPerTest();
const MINE = ['--store', 'mine.ts'];

beforeEach(() => {
  a.here.write('x.yaml', STORE_SCENARIO);
  a.here.write('mine.ts', LOSES_UPDATES);
});

test('grade scores the custom store', async () => {
  const { code, replay } = await runCli(
    a.here,
    'grade',
    'testcases/delete.conf',
    'testcases/update.conf',
    '--seeds',
    '1',
    '--store',
    writeSilent(),
  );
  expect(code).toBe(1);
  expect((await runCliCommand(a.here, replay)).lastLine).toContain('earned 0 of 7 points');
});

/** Writes a store that never responds, and returns its path. */
function writeSilent(): string {
  const create = '() => ({ onOperation() {}, onMessage() {} })';
  a.here.write(
    'silent.js',
    `module.exports = { name: 'silent', messages: {}, create: ${create} };`,
  );
  return 'silent.js';
}

test('search finds a lost write, and explain names it', async () => {
  const { code, stdout } = await runCli(
    a.here,
    'search',
    'x.yaml',
    '--no-faults',
    '--seeds',
    '1',
    '--no-shrink',
    ...MINE,
  );
  expect(code).toBe(1);
  const [, explain = ''] = /Explain: (.*)\n/.exec(stdout)!;
  const told = (await runCliCommand(a.here, explain)).stdout.replaceAll(/\s+/g, ' ');
  expect(told).toMatch(/a newer write had been acknowledged.*Key "k\d".*update "\S+": ok.*read: /);
});

test('a resumed search uses the store of the saved search', async () => {
  await runCli(
    a.here,
    'search',
    'x.yaml',
    '--no-faults',
    '--seeds',
    '1',
    '--out',
    'found.json',
    '--no-shrink',
    ...MINE,
  );
  const { lastLine } = await runCli(a.here, 'search', '--resume', 'found.json', '--no-shrink');
  expect(lastLine).toMatch(/--store mine\.ts$/);
});

test('a saved run replays only with the store that it was made with', async () => {
  await runCli(a.here, 'run', 'x.yaml', '--save', 'custom', ...MINE);
  await runCli(a.here, 'run', 'x.yaml', '--save', 'built-in');
  const same = await runCli(a.here, 'replay', 'custom', ...MINE);
  expect(same.lastLine).toContain('identical');
  const without = await runCli(a.here, 'replay', 'custom');
  expect([without.code, without.stderr]).toEqual([
    2,
    expect.stringContaining('pass its module to --store'),
  ]);
  const other = await runCli(a.here, 'replay', 'built-in', ...MINE);
  expect([other.code, other.stderr]).toEqual([2, expect.stringContaining('would not run')]);
});

test('a check that needs the built-in store is undecided, and says why', async () => {
  a.here.write('x.yaml', STORE_SCENARIO.replace('acknowledgedWritesSurvive', 'quorumsMeet'));
  const { code, stdout } = await runCli(a.here, 'run', 'x.yaml', ...MINE);
  expect([code, stdout]).toEqual([
    3,
    expect.stringContaining('quorumsMeet: undecided: does not apply to the custom store'),
  ]);
  expect(
    (await runCli(a.here, 'search', 'x.yaml', '--no-faults', '--seeds', '1', ...MINE)).code,
  ).toBe(3);
});

test('an exception is reported at its place in the store', async () => {
  a.here.write('mine.ts', QUORUM.replace('pending.set(time', "respond('unknown'); $&"));
  const { code, stderr } = await runCli(a.here, 'run', 'x.yaml', ...MINE);
  expect([code, stderr]).toEqual([
    2,
    expect.stringMatching(/^mine\.ts: Error: respond was called twice for one create \(mine\.ts/),
  ]);
});

test.each([
  ['testcases/singlefailure.conf', 'mine.ts', 'is a membership scenario, so the custom store'],
  ['testcases/detectors.yaml', 'mine.ts', 'cluster.replication: is not enabled in this scenario'],
  ['x.yaml', 'gossip.ts', 'gossip.ts: is a membership protocol, not a store'],
])('%s with --store %s is rejected', async (file, module, problem) => {
  a.here.write('gossip.ts', GOSSIP);
  const { code, stderr } = await runCli(a.here, 'run', file, '--store', module);
  expect([code, stderr]).toEqual([2, expect.stringContaining(problem)]);
});
