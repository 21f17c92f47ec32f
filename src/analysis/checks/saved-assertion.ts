/** The failure of a test's assertion, as a reproducer records it. The file cannot hold its code. */

import type { RunRecord } from '../../history/run';
import { type RawVerdict, reportProblem } from '../../history/verdict';
import type { CheckOptions } from '../../scenario/generated/validators';

export function savedAssertion(
  { message, source, events = [], fingerprint }: CheckOptions['assertion'],
  run: RunRecord,
): RawVerdict {
  if (run.fingerprint === fingerprint)
    return reportProblem('assertion', 'fail', 'saved', `${source}: ${message}`, events);
  const reason = `the run has changed since the assertion at ${source} failed; run that test again`;
  return reportProblem('assertion', 'unknown', 'runChanged', reason);
}
