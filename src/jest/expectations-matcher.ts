/** The `toMeetExpectations` matcher. */

import { evaluateGrade } from '../run/course-evaluator';
import type { Run } from '../application/run';
import { isInSearch } from '../api/search/watch-assertion';
import { describeResult } from '../run/run-evaluator';
import { isExplainable } from '../history/verdict';
import { mistakeLines } from './explanation';
import type { MatcherContext, MatcherResult } from './matcher';
import { requireRun } from './observation';
import { buildResult } from './result';

const NAME = 'toMeetExpectations';

export function toMeetExpectations(this: MatcherContext, received: unknown): MatcherResult {
  const run = requireRun(received, NAME);
  const { expected, grade, untested = [] } = run as Partial<Run>;
  if (expected === undefined)
    throw new TypeError(`${NAME} requires the Run that runScenario or finish returns`);
  if (grade !== undefined) {
    const { summary, unmet } = evaluateGrade(grade);
    const tests = unmet.map(({ name }) => name);
    const causes = tests.length === 0 || this.isNot === true ? [] : mistakeLines(run, tests);
    return buildResult(this, run, NAME, [], {
      pass: unmet.length === 0,
      expected: 'full points',
      received: [summary, ...unmet.flatMap(({ line }, i) => [line, ...(causes[i] ?? [])])],
    });
  }
  if (expected.length === 0)
    throw new TypeError(`${NAME} has nothing to check; add an \`expect\` list to the scenario`);
  const failed = expected.filter(({ result }) => result === 'fail');
  const unmet = [...failed, ...expected.filter(({ result }) => result === 'unknown')];
  // A search judges coverage over all its seeds.
  if (unmet.length === 0 && untested.length > 0 && !isInSearch())
    return buildResult(this, run, NAME, [], {
      pass: false,
      isUndecided: true,
      expected: 'every expectation to be met',
      received: untested.map(({ reason }) => `coverage: undecided: ${reason}`),
    });
  return buildResult(this, run, NAME, [], {
    // An undecided run fails the assertion both with and without `.not`.
    pass: (this.isNot === true ? failed : unmet).length === 0,
    expected: 'every expectation to be met',
    negated: 'an expectation to fail',
    received: (unmet.length > 0 ? unmet : expected).map(describeResult),
    checks:
      this.isNot === true || unmet.some(({ isToFail }) => isToFail) ? [] : run.scenario.expect,
    toExplain: () => unmet.find(({ verdict }) => isExplainable(verdict)),
  });
}
