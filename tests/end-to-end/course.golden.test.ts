import { runToEnd } from '../../src/run/run-to-end';
import { createCourseApplication } from '../../src/application/create-course-application';
import { courseScenario } from './support/cli-course';
import { SCENARIOS } from '../support/cli-program';
import { expectGolden } from '../support/golden';

const WHY = 'If this change is intended, run `make golden` and explain why in the commit message.';

test('the fingerprints of the seven scenarios with seed 1 match the golden ones', () => {
  const fingerprints = Object.fromEntries(
    SCENARIOS.map((name) => [name, runToEnd(courseScenario(name), '1').fingerprint]),
  );
  expectGoldenBecause(fingerprints);
});

test.each(['multifailure', 'update'] as const)(
  'the course bundle builds the same run of %s',
  (name) => {
    const scenario = courseScenario(name);
    const application = createCourseApplication(scenario, '1', []);
    application.advance();
    expect(application.run()).toEqual(runToEnd(scenario, '1'));
  },
);

/** Like `expectGolden`, but appends instructions to the failure message. */
function expectGoldenBecause(actual: Readonly<Record<string, unknown>>): void {
  try {
    expectGolden('course', actual);
  } catch (error) {
    throw new Error(`${error instanceof Error ? error.message : String(error)}\n\n${WHY}`, {
      cause: error,
    });
  }
}
