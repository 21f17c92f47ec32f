import type { UnmetExpectation } from '../../../../src/run/run-evaluator';
import type { CheckedRun } from '../../../../src/cli/runs/checked-runs';
import { SeedTally } from '../../../../src/cli/commands/run/seed-tally';

interface RunSpec {
  readonly file?: string;
  readonly fails?: readonly string[];
  readonly open?: readonly string[];
  readonly idle?: readonly string[];
}

/** Builds a run with the given failed checks, undecided (`open`) checks and idle steps. */
function runOf(
  seed: string,
  { file = 'x', fails = [], open = [], idle = [] }: RunSpec,
): CheckedRun {
  const unmet = [...fails, ...open].map((name): UnmetExpectation => {
    const isUndecided = open.includes(name);
    const verb = isUndecided ? 'is undecided' : 'failed';
    const reason = `seen with ${seed}`;
    const index = name.charCodeAt(0);
    return {
      name,
      verb,
      reason,
      line: '',
      isUndecided,
      problems: [],
      isExplainable: !isUndecided,
      index,
    };
  });
  return {
    file,
    name: file,
    seed,
    fingerprint: '',
    evaluation: { result: 'pass', summary: '', unmet },
    idleSteps: idle.map((id) => ({ id, why: 'no such message' })),
    untested: [],
    replay: `run ${seed}`,
    view: undefined,
    explain: ({ name, isExplainable }) => (isExplainable ? `explain ${seed} ${name}` : undefined),
  };
}

function tallyOf(...runs: readonly CheckedRun[]): SeedTally {
  const tally = new SeedTally();
  for (const run of runs) tally.add(run);
  return tally;
}

test("reports each check's failure count, first failing seed and commands", () => {
  const tally = tallyOf(
    runOf('1', { open: ['c'] }),
    runOf('2', { fails: ['a'] }),
    runOf('3', { fails: ['a', 'b'] }),
    runOf('4', {}),
  );
  expect(tally.lines(false)).toEqual([
    'a failed in 2 of 4 runs of x (first seed: 2): seen with 2',
    '  Replay: run 2',
    '  Explain: explain 2 a',
    'b failed in 1 of 4 runs of x (first seed: 3): seen with 3',
    '  Replay: run 3',
    '  Explain: explain 3 b',
    'c is undecided in 1 of 4 runs of x (first seed: 1): seen with 1',
    '  Replay: run 1',
  ]);
  expect(tally.lines(true)).toEqual([
    'a failed in 2 of 4 runs of x (first seed: 2): seen with 2',
    'b failed in 1 of 4 runs of x (first seed: 3): seen with 3',
    'c is undecided in 1 of 4 runs of x (first seed: 1): seen with 1',
  ]);
});

test('counts each scenario separately, and failed checks separately from undecided ones', () => {
  const tally = tallyOf(
    runOf('1', { fails: ['a'] }),
    runOf('1', { file: 'y', fails: ['a'] }),
    runOf('2', { file: 'y', open: ['a'] }),
  );
  expect(tally.lines(false).filter((line) => !line.startsWith(' '))).toEqual([
    'a failed in 1 of 1 runs of x (first seed: 1): seen with 1',
    'a failed in 1 of 2 runs of y (first seed: 1): seen with 1',
    'a is undecided in 1 of 2 runs of y (first seed: 2): seen with 2',
  ]);
});

test('lists at most 20 checks and counts the rest', () => {
  const fails = Array.from({ length: 23 }, (_, i) => String.fromCharCode(97 + i));
  const lines = tallyOf(runOf('1', { fails })).lines(false);
  expect(lines).toHaveLength(61);
  expect(lines.at(-1)).toBe('... and 3 more; use --json for the full list');
});

test('lists idle steps, with a run count unless they were idle in every run', () => {
  const runs = [runOf('1', { idle: ['p', 'q'] }), runOf('2', { idle: ['p'] })];
  const steps = 'steps that had no effect:';
  expect(tallyOf(...runs).lines(true)).toEqual([
    steps,
    '  p (no such message)',
    '  q (no such message, in 1 of 2 runs)',
  ]);
  expect(tallyOf(...runs, runOf('1', { file: 'y' })).lines(true)).toEqual([
    steps,
    '  p of x (no such message)',
    '  q of x (no such message, in 1 of 2 runs)',
  ]);
});
