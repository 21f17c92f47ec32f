import { readFileSync } from 'node:fs';
import {
  budgetProblems,
  FAST_BUDGET_SECONDS,
  OTHER_BUDGET_SECONDS,
  PART_SECONDS_MAX,
} from '../../../scripts/suites/budgets';
import { formatTimes, withMeasured } from '../../../scripts/suites/times';

const FULL = {
  'a.test.ts': FAST_BUDGET_SECONDS - 1,
  'b.test.ts': 1,
  'c.integration.ts': OTHER_BUDGET_SECONDS - 1,
  'd.lsm.ts': 1,
};
const SLOW = { 'e.slow.ts': PART_SECONDS_MAX, 'c.integration.ts': PART_SECONDS_MAX };

function problemsOf(gate: object, slow: object = SLOW, ...added: string[]): string[] {
  const recorded = { gate: new Map(Object.entries(gate)), slow: new Map(Object.entries(slow)) };
  return budgetProblems([...Object.keys(FULL), 'e.slow.ts', ...added], recorded, 1);
}

test('suites that use up their budgets pass', () => {
  expect(problemsOf(FULL)).toEqual([]);
});

test.each([
  ['b.test.ts', /^The fast suites take 243 s, and their budget is 242 s/],
  ['d.lsm.ts', /^The integration and lsm suites take 5501 s/],
])('one more second in %s exceeds its budget', (path, problem) => {
  expect(problemsOf({ ...FULL, [path]: 2 })).toEqual([expect.stringMatching(problem)]);
});

test('every suite of CI needs a time, and every time needs a suite', () => {
  expect(
    problemsOf({ ...FULL, 'e.slow.ts': 0 }, { 'h.slow.ts': 1 }, 'f.test.ts', 'g.slow.ts'),
  ).toEqual([
    expect.stringContaining('suite-times.txt lacks f.test.ts'),
    expect.stringContaining('suite-times.txt lists e.slow.ts'),
    expect.stringContaining('slow-times.txt lists h.slow.ts'),
  ]);
});

test('a part of the slow tests is limited, and so is each of its suites', () => {
  expect(problemsOf(FULL, { ...SLOW, 'e.slow.ts': 3 * PART_SECONDS_MAX })).toEqual([
    expect.stringMatching(/^Each part takes 2000 s/),
    expect.stringMatching(/^e.slow.ts takes 4500 s/),
  ]);
});

test('the times of a faster host are scaled, so only a changed suite gets another time', () => {
  const recorded = new Map(Array.from({ length: 30 }, (_, i) => [`s${i}`, 10 + i]));
  const measured = new Map([...recorded].map(([path, seconds]) => [path, seconds / 2]));
  const updated = withMeasured(recorded, measured.set('s0', 50).set('new', 1));
  expect(formatTimes(updated)).toBe(formatTimes(new Map(recorded).set('s0', 100).set('new', 2)));
});

test('the nightly workflow runs every part of the slow tests', () => {
  const [, shards] = /^SLOW_SHARDS := (.*)$/m.exec(readFileSync('Makefile', 'utf8'))!;
  const parts = [...shards!.split(' '), 'lsm'].join(', ');
  expect(readFileSync('.github/workflows/nightly.yml', 'utf8')).toContain(`part: [${parts}]`);
});
