import { escapeControlCharacters } from '../../../src/common/input-error';
import { runCli, runCliCommand } from '../../support/run-cli';
import { tempDirectoryPerTest, type Result, SHORT } from '../../support/cli-program';

const a = tempDirectoryPerTest();

/** A cheap run that earns every point. Message loss gives each seed its own fingerprint. */
const TINY = 'MAX_NNB: 2\nSINGLE_FAILURE: 1\nDROP_MSG: 1\nMSG_DROP_PROB: 0.1\n';

beforeEach(() => {
  a.here.write('x.conf', TINY);
});

test('a seed is a string, so 007, 7, 0x7 and 7.0 give different runs', async () => {
  const { here } = a;
  const runs: Result[] = [];
  for (const seed of ['007', '7', '0x7', '7.0']) {
    runs.push(await runCli(here, 'x.conf', '--seed', seed));
  }
  expect(runs.map(({ firstLine }) => firstLine.split(', ').at(-1))).toEqual([
    'seed 007',
    'seed 7',
    'seed 0x7',
    'seed 7.0',
  ]);
  expect(new Set(runs.map(({ fingerprint }) => fingerprint)).size).toBe(4);
});

test('the default seed is fixed and printed', async () => {
  const { here } = a;
  const { fingerprint, firstLine } = await runCli(here, 'x.conf');
  expect(firstLine).toMatch(/, seed 1$/);
  expect((await runCli(here, 'x.conf', '--seed', '1')).fingerprint).toBe(fingerprint);
});

test.each(['-5', '--json', 'two words', '$(false)', "it's", 'é', '~', '*', 'a\u200bb', '\u202e!'])(
  'the seed %j is replayed by the printed command',
  async (seed) => {
    const { here } = a;
    const run = await runCli(here, 'x.conf', `--seed=${seed}`);
    expect(run.code).toBe(0);
    expect(run.firstLine.endsWith(`, seed ${escapeControlCharacters(seed)}`)).toBe(true);
    const again = await runCliCommand(here, run.replay);
    expect(again.firstLine).toBe(run.firstLine);
    expect(again.fingerprint).toBe(run.fingerprint);
  },
);

test.each(['two words.conf', "it's.conf", '007', '$HOME.conf', '#.conf', 'a\tb\n\u00ad.conf'])(
  'a file named %j is replayed by the printed command',
  async (file) => {
    const { here } = a;
    here.write(file, TINY);
    const run = await runCli(here, file);
    expect(run.code).toBe(0);
    const again = await runCliCommand(here, run.replay);
    expect(again.firstLine).toBe(run.firstLine);
    expect(again.fingerprint).toBe(run.fingerprint);
  },
);

test.each(['--', 'run --', '--quiet --'])('an argument after "%s" is a file', async (flags) => {
  const { here } = a;
  here.write('-x.conf', TINY);
  const run = await runCli(here, ...flags.split(' '), '-x.conf');
  expect(run.stderr).toBe('');
  expect(run.lastLine).toContain('earned all 30 points.');
  const again = await runCliCommand(here, run.replay);
  expect(again.lastLine).toBe(run.lastLine);
});

test('--seeds runs each seed, writes no logs, ends with totals', async () => {
  const { here } = a;
  const { lines, code, stderr } = await runCli(here, 'x.conf', '--seeds', '3..12');
  expect(lines).toEqual([
    'x: 10 seeds, 3 to 12; no logs are written',
    'All 10 runs earned full points. Rerun: ./Application run x.conf --seeds 3..12',
  ]);
  expect(stderr).toBe('');
  expect(code).toBe(0);
  expect(here.list()).toEqual(['x.conf']);
});

test('--seeds 5 means 1..5, and a range may have one seed', async () => {
  const { here } = a;
  expect((await runCli(here, 'x.conf', '--seeds', '5')).firstLine).toContain('5 seeds, 1 to 5');
  expect((await runCli(here, 'x.conf', '--seeds', '9..9')).firstLine).toContain('1 seed, 9 to 9');
});

test('--seeds reports each test that lost points once, with a replay command', async () => {
  const { here } = a;
  here.write('short.conf', SHORT);
  const { lines, code, replay, lastLine } = await runCli(
    here,
    'x.conf',
    'short.conf',
    '--seeds',
    '2',
  );
  expect(code).toBe(1);
  const first = 'lost points in 2 of 2 runs of short \\(first seed: 1\\): 0 of';
  expect(lines.slice(1, -3)).toEqual(
    [`T3 part 2 ${first} 10`, `T4 ${first} 6`, `T5 ${first} 3`].flatMap((line) => [
      expect.stringMatching(`^${line} points: .*; found [01]; the test is meant for `) as string,
      '  Replay: ./Application run short.conf --seed 1 --no-logs',
      expect.stringMatching(/^ {2}Explain: .* explain short.conf --seed 1 --check '?T/) as string,
    ]),
  );
  expect(lastLine).toMatch(/^2 of 4 runs failed\. Replay the first: /);
  expect(replay).toBe('./Application run short.conf --seed 1 --no-logs');
  const again = await runCliCommand(here, replay);
  expect(again.code).toBe(1);
  expect(again.lastLine).toContain('short earned 21 of 40 points.');
});

test('--seeds --quiet prints only the idle steps and the verdict', async () => {
  const { here } = a;
  here.write('short.conf', SHORT);
  expect((await runCli(here, 'short.conf', '--seeds', '2', '--quiet')).lines).toEqual([
    'steps that had no effect: T4 other (no node to act on)',
    '2 of 2 runs failed. Replay the first: ./Application run short.conf --seed 1 --no-logs',
  ]);
});

test('--seeds --json prints one document', async () => {
  const { here } = a;
  here.write('short.conf', SHORT);
  const result = await runCli(here, 'x.conf', 'short.conf', '--seeds', '4..5', '--json');
  expect(result.stderr).toBe('');
  expect(result.json()).toMatchObject({
    runs: 4,
    passed: 2,
    failing: [
      { file: 'short.conf', seed: '4', replay: './Application run short.conf --seed 4 --no-logs' },
      { file: 'short.conf', seed: '5', grade: { points: 21, of: 40 } },
    ],
  });
  const { failing } = result.json() as { failing: { fingerprint: string; replay: string }[] };
  const { fingerprint, replay } = failing[0]!;
  expect((await runCliCommand(here, replay)).fingerprint).toBe(fingerprint);
});
