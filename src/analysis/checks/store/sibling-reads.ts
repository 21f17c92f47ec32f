/** The verdicts of the checks that compare reads with what each write had seen. */

import {
  reportProblem,
  pass,
  type RawVerdict,
  reportProblems,
  type Problem,
} from '../../../history/verdict';
import { FORGOTTEN_RETRY } from '../../trackers/forgotten-requests';
import { Tally } from '../violations';
import { type SiblingTracker, VALUES_MAX, type WrongRead } from '../../trackers/sibling-tracker';
import { formatTime } from '../../../common/time-format';
import { quoteValue } from '../../../common/quote-value';

const CHECKS = {
  noLostUpdates: {
    kinds: ['lost'],
    passed: 'no acknowledged value disappeared before a write had seen it',
  },
  acknowledgedWritesSurvive: {
    kinds: ['lost', 'replaced'],
    passed: 'every read returned the acknowledged values that had not been replaced',
  },
  deletesStayDeleted: { kinds: ['deleted'], passed: 'no read returned a deleted value' },
} as const;

export function siblingReads(
  check: keyof typeof CHECKS,
  tracker: SiblingTracker,
  tickMicros?: number,
): RawVerdict {
  const isAboutDeletes = check === 'deletesStayDeleted';
  const excused = isAboutDeletes ? 0 : tracker.excusedByClockFaults;
  const tally = new Tally();
  tally.examined = tracker.examined[isAboutDeletes ? 'byDelete' : 'byWrite'] - excused;
  tally.excuse('after a clock fault', excused);
  tally.excuse(FORGOTTEN_RETRY, tracker.forgottenRetries);
  const what = `reads to check: no read followed an acknowledged ${isAboutDeletes ? 'delete' : 'write'}`;
  return tally.conclude(reportWrongReads(check, tracker, tickMicros), what);
}

function reportWrongReads(
  check: keyof typeof CHECKS,
  tracker: SiblingTracker,
  tickMicros?: number,
): RawVerdict {
  const kinds: readonly WrongRead['kind'][] = CHECKS[check].kinds;
  const wrong = tracker.wrongReads.filter(({ kind }) => kinds.includes(kind));
  if (wrong.length > 0) {
    const count = kinds.reduce((sum, kind) => sum + tracker.counts[kind], 0);
    const evidence = wrong.flatMap(({ event, write }) => [event, write]);
    return reportProblems(
      check,
      'fail',
      wrong.map((read) => describe(read, tickMicros)),
      evidence,
      count,
    );
  }
  if (kinds.every((kind) => tracker.undecidedCounts[kind] === 0))
    return pass(check, CHECKS[check].passed);
  const reason = `a read cannot be checked: only the last ${VALUES_MAX} writes of its key are remembered`;
  return reportProblem(check, 'unknown', 'truncated', reason);
}

function describe({ kind, key, value, time }: WrongRead, tickMicros?: number): Problem {
  const read = `a read of ${JSON.stringify(key)} at ${formatTime(time, tickMicros)}`;
  const description =
    kind === 'lost'
      ? `${read} lacked the acknowledged value ${quoteValue(value)}, which no write had seen`
      : `${read} returned ${quoteValue(value)}, which had been ${kind}`;
  return { code: kind, key, description };
}
