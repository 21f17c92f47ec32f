import { runCli, runCliCommand } from '../../../support/run-cli';
import { tempDirectoryPerTest, QUICK, SCENARIOS, SHORT } from '../../../support/cli-program';

const a = tempDirectoryPerTest();
const TOO_FEW = '; the test is meant for at least 7 nodes, and no store passes it with 4';

interface GradeDocument {
  readonly runs: number;
  readonly passed: number;
  readonly tests: readonly {
    readonly scenario: string;
    readonly test: string;
    readonly points: number;
    readonly of: number;
    readonly passed: number;
    readonly runs: number;
  }[];
  readonly lost: readonly {
    readonly test: string;
    readonly seed: string;
    readonly lost: number;
    readonly expected: string;
    readonly found: string;
    readonly replay: string;
  }[];
}

test('gives points for each test of each scenario, and the pass rate', async () => {
  const { here } = a;
  const files = SCENARIOS.map((name) => `testcases/${name}.conf`);
  const { lines, firstLine, lastLine, code, stderr } = await runCli(
    here,
    'grade',
    ...files,
    '--seeds',
    '2',
  );
  expect(firstLine).toBe('Grading 7 scenarios, seeds 1 to 2');
  expect(lines[1]?.trimEnd().split(/ {2,}/)).toEqual([
    'scenario',
    'test',
    'mean points',
    'of',
    'pass rate',
  ]);
  const rows = lines.slice(2, -3).map((line) => line.trimEnd().split(/ {2,}/));
  expect(rows).toHaveLength(23);
  expect([...new Set(rows.map(([scenario]) => scenario))]).toEqual(SCENARIOS);
  expect(rows).toContainEqual(['read', 'T3 part 2', '10', '10', '100.0%']);
  const of = rows.reduce((sum, row) => sum + Number(row[3]), 0);
  expect(of).toBe(90 + 90);
  expect(lines.at(-2)).toBe('Mean score: 180 of 180 points');
  expect(lastLine).toMatch(
    /^All 14 runs earned full points\. Rerun: \.\/Application grade testcases\/create\.conf .* --seeds 1\.\.2$/,
  );
  expect(stderr).toBe('');
  expect(code).toBe(0);
  expect(here.list()).toEqual([]);
});

test('explains each lost point and prints a replay command', async () => {
  const { here } = a;
  here.write('short.conf', SHORT);
  here.write('x.conf', QUICK);
  const result = await runCli(here, 'grade', 'x.conf', 'short.conf', '--seeds', '3..4');
  expect(result.code).toBe(1);
  expect(result.stdout).toMatch(/^short +T3 part 2 +0 +10 +0\.0% *$/m);
  expect(result.stdout).toMatch(/^x +create +3 +3 +100\.0% *$/m);
  expect(result.stdout).toContain(
    '\nshort, T5: failed in 2 of 2 runs; seed 3 lost 3 points\n' +
      '  verifies that an operation on a missing key fails\n' +
      '  expected 3 or 4 fail lines for invalidKey from time 285\n' +
      `  found    1${TOO_FEW}\n` +
      '  missing  A [286] server: read fail at time 286, transID=n, key=invalidKey\n' +
      '           A [286] server: read fail at time 286, transID=n, key=invalidKey\n' +
      '  replay   ./Application run short.conf --seed 3 --no-logs\n',
  );
  const explained = await runCliCommand(here, /^ {2}explain +(.*)$/m.exec(result.stdout)![1]!);
  expect(explained.stdout).toMatch(/This test verifies that re-replication.*\nAt tick 275 /s);
  expect(result.lastLine).toMatch(/^2 of 4 runs lost points\. Replay the first: /);
  const again = await runCliCommand(here, result.replay);
  expect(again.code).toBe(1);
  expect(again.stdout).toMatch(/^T5: 0 of 3 points: .*; found 1; the test is meant for/m);
});

test('explains each failing test once, and prints the score of an average run', async () => {
  a.here.write('a.conf', SHORT);
  a.here.write('b.conf', SHORT);
  const { stdout } = await runCli(a.here, 'grade', 'a.conf', 'b.conf', '--seeds', '8');
  expect(stdout.match(/^[ab](?=, T.*: failed in 8 of 8 runs)/gm)!.join('')).toBe('aaabbb');
  expect(stdout).toContain('Mean score: 42 of 80 points');
});

test('--json prints one document with every lost point in it', async () => {
  const { here } = a;
  here.write('short.conf', SHORT);
  const result = await runCli(here, 'grade', 'short.conf', '--seeds', '2', '--json');
  expect(result.code).toBe(1);
  expect(result.stderr).toBe('');
  const { runs, passed, tests, lost } = result.json() as GradeDocument;
  expect({ runs, passed }).toEqual({ runs: 2, passed: 0 });
  expect(tests.map(({ test, points }) => [test, points])).toEqual([
    ['T1', 6] as const,
    ['T2', 18] as const,
    ['T3 part 1', 18] as const,
    ['T3 part 2', 0] as const,
    ['T4', 0] as const,
    ['T5', 0] as const,
  ]);
  expect(lost).toHaveLength(6);
  expect(lost[0]).toMatchObject({
    test: 'T3 part 2',
    seed: '1',
    lost: 10,
    found: `0${TOO_FEW}`,
    replay: './Application run short.conf --seed 1 --no-logs',
  });
  for (const { test, expected, found, replay } of lost.slice(0, 3)) {
    expect((await runCliCommand(here, replay)).stdout).toContain(
      `points: ${expected}; found ${found}\n`,
    );
    expect(test).toMatch(/^T/);
  }
});

test('--json with full marks exits with 0 and lists no lost points', async () => {
  const { here } = a;
  here.write('x.conf', QUICK);
  const result = await runCli(here, 'grade', 'x.conf', '--seeds', '2', '--json');
  expect(result.code).toBe(0);
  expect(result.json()).toMatchObject({ runs: 2, passed: 2, lost: [] });
});

test('--part selects the rubric and appears in the replay command', async () => {
  const { here } = a;
  here.write('x.conf', `${SHORT}SINGLE_FAILURE: 1\n`);
  expect((await runCli(here, 'grade', 'x.conf', '--seeds', '1')).code).toBe(0);
  const store = await runCli(here, 'grade', 'x.conf', '--seeds', '1', '--part', 'store');
  expect(store.code).toBe(1);
  expect(store.replay).toBe('./Application run x.conf --seed 1 --part store --no-logs');
  expect((await runCliCommand(here, store.replay)).lastLine).toContain('x earned 21 of 40 points.');
});

test('files with the same name are graded separately', async () => {
  const { here } = a;
  here.write('read.conf', SHORT);
  const result = await runCli(
    here,
    'grade',
    'read.conf',
    'testcases/read.conf',
    '--seeds',
    '1',
    '--json',
  );
  const { tests } = result.json() as GradeDocument;
  expect(tests).toHaveLength(12);
});
