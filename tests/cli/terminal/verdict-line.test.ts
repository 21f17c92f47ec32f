import { formatVerdictLine } from '../../../src/cli/terminal/verdict-line';
import type { Scenario } from '../../../src/scenario/model/scenario';

const LISTED = [{ check: 'viewsAgree' }];

test.each([
  ['fail', [], LISTED, 'failed as expected'],
  ['fail', LISTED, [], 'failed'],
  ['fail', LISTED, LISTED, 'failed'],
  ['pass', [], LISTED, 'passed'],
  ['unknown', [], LISTED, 'undecided'],
] as const)(
  '%s with expect %j and expectFailure %j is "%s"',
  (verdict, mustPass, mustFail, label) => {
    const scenario = { expect: mustPass, expectFailure: mustFail } as unknown as Scenario;
    const line = formatVerdictLine(
      { check: 'viewsAgree', verdict, reason: 'why', evidence: [] },
      scenario,
    );
    expect(line).toBe(`viewsAgree: ${label}: why`);
  },
);
