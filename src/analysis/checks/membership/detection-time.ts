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
  type PendingProblem,
  pass,
} from '../../../history/verdict';
import { formatDuration, formatTime } from '../../../common/time-format';
import { Tally } from '../violations';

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
  /** How many ticks it had already taken when an unaware observer went down. */
  readonly abandoned: number;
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
  const deadlines = detectionDeadlines(detection, wanted);
  return checkDeadlines('detectionTime', detection, deadlines, now, tickMicros);
}

function detectionDeadlines(detection: DetectionTracker, wanted: DetectionTime): Deadline[] {
  const { of = 'removal', firstTicks, allTicks } = wanted;
  const deadlines = detection.crashes.flatMap((crash): Deadline[] => {
    const failure = crash.measured();
    const { first, all } = of === 'removal' ? failure.removed : failure.suspected;
    const common = { failure, since: failure.at };
    return [
      {
        ...common,
        code: 'first',
        what: `the first ${of}`,
        atMost: firstTicks ?? Infinity,
        took: first,
        abandoned: crash[of].abandoned.first,
      },
      {
        ...common,
        code: 'all',
        what: `${of} by all nodes`,
        atMost: allTicks ?? Infinity,
        took: all,
        abandoned: crash[of].abandoned.all,
      },
    ];
  });
  return deadlines.filter(({ atMost }) => atMost < Infinity);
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
  const deadlines = disseminationDeadlines(detection, atMost);
  return checkDeadlines('disseminationTime', detection, deadlines, now, tickMicros);
}

function disseminationDeadlines(detection: DetectionTracker, atMost: number): Deadline[] {
  return detection.crashes.map((crash): Deadline => {
    const failure = crash.measured();
    const { first } = failure.removed;
    const since = first === undefined ? undefined : failure.at + first;
    const what = 'dissemination of the removal';
    const took = disseminationTicks(failure);
    const abandoned = crash.removal.abandoned.all - crash.removal.abandoned.first;
    return { failure, code: 'all', what, atMost, since, took, abandoned };
  });
}

export type TimeLimit = Pick<Deadline, 'what' | 'atMost'>;

/** Returns the first crash that missed a time limit, and the tick of its late detection, if any. */
export function firstMissedDeadline(
  detection: DetectionTracker,
  now: number,
  wanted: Extract<Expectation, { readonly check: 'detectionTime' | 'disseminationTime' }>,
): (MeasuredFailure & TimeLimit & { readonly metAt: number | undefined }) | undefined {
  const deadlines =
    wanted.check === 'detectionTime'
      ? detectionDeadlines(detection, wanted)
      : disseminationDeadlines(detection, wanted.atMostTicks);
  const missed = deadlines.find((each) => isLate(each, now));
  if (missed === undefined) return undefined;
  const { failure, since, took = 0, what, atMost } = missed;
  return { ...failure, what, atMost, metAt: took <= atMost ? undefined : since! + took };
}

function checkDeadlines(
  check: string,
  { untracked }: DetectionTracker,
  deadlines: readonly Deadline[],
  now: number,
  tickMicros?: number,
): RawVerdict {
  const late = deadlines.filter((each) => isLate(each, now));
  const met = deadlines.filter(({ took }) => took !== undefined).sort((a, b) => b.took! - a.took!);
  const open = deadlines.filter(
    ({ took, failure }) =>
      took === undefined && failure.returnedAt === undefined && hasObservers(failure),
  );
  const tally = new Tally();
  tally.examined = new Set([...late, ...met, ...open]).size;
  // The node restarted or its observers went down, so the limit was neither met nor missed.
  tally.excuse('cut short by a restart or crash', deadlines.length - tally.examined);
  tally.excuse('beyond the tracking limit', untracked);
  const conclude = (found: RawVerdict) => tally.conclude(found, 'failures to check');
  const describe = (each: Deadline) => toProblem(each, tickMicros);
  if (late.length > 0) return conclude(reportProblems(check, 'fail', late.map(describe), []));
  if (open.length > 0) return conclude(reportPendingProblems(check, now, open.map(describe)));
  const { what = '', took = 0 } = met[0] ?? {};
  return conclude(pass(check, `${what} took at most ${formatDuration(took, tickMicros)}`));
}

/**
 * Whether the time limit was exceeded. An unfinished detection is late once the limit has passed.
 */
function isLate({ failure, atMost, since, took, abandoned }: Deadline, now: number): boolean {
  if (abandoned > atMost) return true;
  if (took !== undefined) return took > atMost;
  if (since === undefined || !hasObservers(failure)) return false;
  return (failure.returnedAt ?? now) - since > atMost;
}

function toProblem(
  { failure, code, what, atMost, since, took }: Deadline,
  tickMicros?: number,
): PendingProblem {
  const isFinished = took !== undefined && took > atMost;
  const soFar = isFinished ? `took ${formatDuration(took, tickMicros)}` : 'did not finish';
  return {
    code: code + (isFinished ? 'Late' : 'Unfinished'),
    description: `${nodeName(failure.node)} failed at ${formatTime(failure.at, tickMicros)}: ${what} ${soFar} (limit: ${formatDuration(atMost, tickMicros)})`,
    member: failure.node,
    event: 0,
    decidedAt: (since ?? Infinity) + atMost + 1,
  };
}
