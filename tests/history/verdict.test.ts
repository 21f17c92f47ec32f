import {
  finalizeVerdict,
  pass,
  reportPendingProblems,
  reportProblem,
  reportProblems,
} from '../../src/history/verdict';

test('a passed check has no evidence', () => {
  expect(finalizeVerdict(pass('c', 'why'))).toEqual({
    check: 'c',
    verdict: 'pass',
    reason: 'why',
    evidence: [],
  });
});

test.each([
  [1, 'p1'],
  [3, 'p1; p2; p3'],
  [4, 'p1; p2; p3; and 1 more'],
  [12, 'p1; p2; p3; and 9 more'],
])(
  'with %i problems, a verdict describes at most three and cites at most ten events',
  (count, reason) => {
    const ids = Array.from({ length: count }, (_, i) => i + 1);
    const problems = ids.map((id) => ({ code: 'c', description: `p${id}` }));
    expect(reportProblems('c', 'fail', problems, ids)).toEqual({
      check: 'c',
      verdict: 'fail',
      reason,
      evidence: ids.slice(0, 10),
      problems,
    });
    expect(reportProblems('c', 'unknown', problems, ids).verdict).toBe('unknown');
  },
);

function printed(reason: string, tickMicros?: number): string {
  return finalizeVerdict(reportProblem('check', 'fail', 'code', reason), tickMicros).reason;
}

test.each([
  [undefined, 'n1 failed at tick 10072 and stayed for 250 ticks'],
  [1000, 'n1 failed at 10.072 s and stayed for 250 ms'],
  [2, 'n1 failed at 20.144 ms and stayed for 500 us'],
])('with tickMicros %s a reason reads "%s"', (tickMicros, expected) => {
  expect(printed('n1 failed at tick 10072 and stayed for 250 ticks', tickMicros)).toBe(expected);
});

test('keys and values that look like times are not converted', () => {
  const read = 'a read of "tick 5" returned "a \\" 7 ticks"';
  expect(printed(`${read} at tick 9`, 1000)).toBe(`${read} at 9 ms`);
});

test('a problem that may still be resolved is not one of the problems of a failure', () => {
  const open = { code: 'open', description: 'a', event: 0, decidedAt: 11 };
  const late = { code: 'late', description: 'b', event: 0, decidedAt: 10 };
  expect(reportPendingProblems('c', 10, [open, late])).toMatchObject({
    reason: 'b; a',
    problems: [late],
  });
});
