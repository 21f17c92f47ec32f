import { runToEnd } from '../../src/run/run-to-end';
import { RunEvaluator } from '../../src/run/run-evaluator';
import type { Expectation } from '../../src/scenario/model/expectation';
import type { Scenario } from '../../src/scenario/model/scenario';
import { quiet } from '../support/course-runs';

const FAILS: Expectation = { check: 'messageLoad', atMost: 0 };
const PASSES: Expectation = { check: 'noFalseRemovals' };

function verdictLine(expect: Expectation[], expectFailure: Expectation[]): string {
  const base = quiet(3, 30);
  const scenario: Scenario = { ...base, rubric: undefined, expect, expectFailure };
  const judge = new RunEvaluator(scenario);
  return judge.finish(runToEnd(scenario, '1', judge.sinks)).summary;
}

test('a failed check under expectFailure is reported as "failed as expected"', () => {
  expect(verdictLine([PASSES], [FAILS])).toBe(
    'met both expectations; messageLoad failed as expected',
  );
});

test('an unexpected failure or pass counts as a failed expectation', () => {
  expect(verdictLine([FAILS], [PASSES])).toBe('failed 2 of 2 expectations');
});
