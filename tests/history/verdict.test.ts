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

test("a user's words that look like times stay as they are", () => {
  const reason = 'c1 violated always(done in 5 ticks)';
  expect(finalizeVerdict(reportProblem('c', 'fail', 'always', reason), 1000).reason).toBe(reason);
});

test('a problem that may still be resolved is not one of the problems of a failure', () => {
  const open = { code: 'open', description: 'a', event: 0, decidedAt: 11 };
  const late = { code: 'late', description: 'b', event: 0, decidedAt: 10 };
  expect(reportPendingProblems('c', 10, [open, late])).toMatchObject({
    reason: 'b; a',
    problems: [late],
  });
});
