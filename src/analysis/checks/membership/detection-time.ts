/** Checks how quickly node failures are detected, and how quickly all nodes learn of them. */

import {
  type DetectionTracker,
  hasObservers,
  type MeasuredFailure,
} from '../../measures/detection';
import { disseminationTicks } from '../../measures/run-metrics';
import { nodeName } from '../../../host/base/address';
import type { Expectation } from '../../../scenario/model/expectation';
import {
  reportProblems,
  reportPendingProblems,
  type RawVerdict,
  nothingToCheck,
  type PendingProblem,
  pass,
} from '../../../history/verdict';
import { formatDuration, formatTime } from '../../../common/time-format';

type DetectionTime = Extract<Expectation, { readonly check: 'detectionTime' }>;

/** A time limit on how long a crash may take to be detected, or its removal to be disseminated. */
interface Deadline {
  readonly failure: MeasuredFailure;
  readonly what: string;
  readonly code: 'first' | 'all';
  readonly atMost: number;
  /**
   * The tick from which the time limit is measured; undefined if that tick has not been reached.
   */
  readonly since: number | undefined;
  /** How many ticks detection or dissemination took; undefined if it has not finished. */
  readonly took: number | undefined;
}

/**
 * Checks that each crash is detected in time, with one limit for the first node to detect it and
 * another for the last.
 * @param now the tick at which the run ended (exclusive)
 */
export function detectionTime(
  detection: DetectionTracker,
  now: number,
  wanted: DetectionTime,
  tickMicros?: number,
): RawVerdict {
  return checkDeadlines('detectionTime', detectionDeadlines(detection, wanted), now, tickMicros);
}

function detectionDeadlines(detection: DetectionTracker, wanted: DetectionTime): Deadline[] {
  const { of = 'removal', firstTicks, allTicks } = wanted;
  const deadlines = detection.failures().flatMap((failure): Deadline[] => {
    const { first, all } = of === 'removal' ? failure.removed : failure.suspected;
    const common = { failure, since: failure.at };
    return [
      {
        ...common,
        code: 'first',
        what: `the first ${of}`,
        atMost: firstTicks ?? Infinity,
        took: first,
      },
      {
        ...common,
        code: 'all',
        what: `${of} by all nodes`,
        atMost: allTicks ?? Infinity,
        took: all,
      },
    ];
  });
  return deadlines.filter(
    ({ atMost, took, failure }) =>
      atMost < Infinity && (took !== undefined || hasObservers(failure)),
  );
}

/**
 * Checks that all observers remove a crashed node within `atMost` ticks of its first removal.
 * @param now the tick at which the run ended (exclusive)
 */
export function disseminationTime(
  detection: DetectionTracker,
  now: number,
  atMost: number,
  tickMicros?: number,
): RawVerdict {
  return checkDeadlines(
    'disseminationTime',
    disseminationDeadlines(detection, atMost),
    now,
    tickMicros,
  );
}

function disseminationDeadlines(detection: DetectionTracker, atMost: number): Deadline[] {
  return detection
    .failures()
    .filter(hasObservers)
    .map((failure): Deadline => {
      const { first } = failure.removed;
      const since = first === undefined ? undefined : failure.at + first;
      const what = 'dissemination of the removal';
      return { failure, code: 'all', what, atMost, since, took: disseminationTicks(failure) };
    });
}

/** Returns the first crash that missed a time limit, and the tick of its late detection, if any. */
export function firstMissedDeadline(
  detection: DetectionTracker,
  now: number,
  wanted: Extract<Expectation, { readonly check: 'detectionTime' | 'disseminationTime' }>,
): (MeasuredFailure & { readonly metAt: number | undefined }) | undefined {
  const deadlines =
    wanted.check === 'detectionTime'
      ? detectionDeadlines(detection, wanted)
      : disseminationDeadlines(detection, wanted.atMostTicks);
  const missed = deadlines.find((each) => isLate(each, now));
  if (missed === undefined) return undefined;
  const { failure, since, took } = missed;
  return { ...failure, metAt: took === undefined ? undefined : since! + took };
}

function checkDeadlines(
  check: string,
  deadlines: readonly Deadline[],
  now: number,
  tickMicros?: number,
): RawVerdict {
  // Ignore a crash if the node restarted before it was detected and before the time limit, because
  // we cannot tell whether the limit would have been met.
  const observable = deadlines.filter(
    (each) => each.took !== undefined || each.failure.returnedAt === undefined || isLate(each, now),
  );
  const describe = (each: Deadline) => toProblem(each, tickMicros);
  const late = observable.filter((each) => isLate(each, now));
  if (late.length > 0) return reportProblems(check, 'fail', late.map(describe), []);
  const open = observable.filter(({ took }) => took === undefined);
  if (open.length > 0) return reportPendingProblems(check, now, open.map(describe));
  if (observable.length === 0) return nothingToCheck(check, 'failures to check');
  const [{ what, took }] = [...observable].sort((a, b) => b.took! - a.took!) as [Deadline];
  return pass(check, `${what} took at most ${formatDuration(took!, tickMicros)}`);
}

/**
 * Whether the time limit was exceeded. An unfinished detection is late once the limit has passed.
 */
function isLate({ failure, atMost, since, took }: Deadline, now: number): boolean {
  if (took !== undefined) return took > atMost;
  return since !== undefined && (failure.returnedAt ?? now) - since > atMost;
}

function toProblem(
  { failure, code, what, atMost, since, took }: Deadline,
  tickMicros?: number,
): PendingProblem {
  const soFar = took === undefined ? 'did not finish' : `took ${formatDuration(took, tickMicros)}`;
  return {
    code: code + (took === undefined ? 'Unfinished' : 'Late'),
    description: `${nodeName(failure.node)} failed at ${formatTime(failure.at, tickMicros)}: ${what} ${soFar} (limit: ${formatDuration(atMost, tickMicros)})`,
    event: 0,
    decidedAt: (since ?? Infinity) + atMost + 1,
  };
}
