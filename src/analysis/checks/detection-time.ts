/** Checks how quickly node failures are detected, and how quickly all nodes learn of them. */

import type { Detection, MeasuredFailure } from '../measures/detection';
import { disseminationTicks } from '../measures/figures';
import { nodeName } from '../../node/address';
import type { Expectation } from '../../scenario/expectation';
import {
  against,
  againstInTime,
  type Judged,
  nothingToJudge,
  type OpenProblem,
  pass,
} from '../../history/verdict';

type DetectionTime = Extract<Expectation, { readonly check: 'detectionTime' }>;

/** A time limit on one phase of detecting a failure. */
interface Wanted {
  readonly failure: MeasuredFailure;
  readonly what: string;
  readonly atMost: number;
  /** The tick at which the phase began; undefined if it has not begun. */
  readonly since: number | undefined;
  /** The duration of the phase in ticks; undefined if it has not finished. */
  readonly took: number | undefined;
}

/** @param now the first tick that was not run */
export function detectionTime(detection: Detection, now: number, wanted: DetectionTime): Judged {
  const { of = 'removal', firstTicks, allTicks } = wanted;
  const asked = detection.failures().flatMap((failure): Wanted[] => {
    const { first, all } = of === 'removal' ? failure.removed : failure.suspected;
    const common = { failure, since: failure.at };
    return [
      { ...common, what: `the first ${of}`, atMost: firstTicks ?? Infinity, took: first },
      { ...common, what: `${of} by all nodes`, atMost: allTicks ?? Infinity, took: all },
    ];
  });
  const given = asked.filter(({ atMost }) => atMost < Infinity);
  return inTime('detectionTime', given, now);
}

/** @param now the first tick that was not run */
export function disseminationTime(detection: Detection, now: number, atMost: number): Judged {
  const asked = detection.failures().map((failure): Wanted => {
    const { first } = failure.removed;
    const since = first === undefined ? undefined : failure.at + first;
    const what = 'dissemination of the removal';
    return { failure, what, atMost, since, took: disseminationTicks(failure) };
  });
  return inTime('disseminationTime', asked, now);
}

function inTime(check: string, asked: readonly Wanted[], now: number): Judged {
  // Skip nodes that restarted before their deadline: the outcome can no longer be observed.
  const told = asked.filter(
    (each) => each.took !== undefined || each.failure.returnedAt === undefined || isLate(each, now),
  );
  const late = told.filter((each) => isLate(each, now));
  if (late.length > 0) return against(check, 'fail', late.map(inWords), []);
  const open = told.filter(({ took }) => took === undefined);
  if (open.length > 0) return againstInTime(check, now, open.map(asOpen));
  if (told.length === 0) return nothingToJudge(check, 'failures to check');
  const [{ what, took }] = [...told].sort((a, b) => b.took! - a.took!) as [Wanted];
  return pass(check, `${what} took at most ${took} ticks`);
}

/** Whether the phase exceeded its limit, whether or not it has finished. */
function isLate({ failure, atMost, since, took }: Wanted, now: number): boolean {
  if (took !== undefined) return took > atMost;
  return since !== undefined && (failure.returnedAt ?? now) - since > atMost;
}

function asOpen(wanted: Wanted): OpenProblem {
  const { since = Infinity, atMost } = wanted;
  return { inWords: inWords(wanted), event: 0, decidedAt: since + atMost + 1 };
}

function inWords({ failure: { node, at }, what, atMost, took }: Wanted): string {
  const soFar = took === undefined ? 'did not finish' : `took ${took} ticks`;
  return `${nodeName(node)} failed at tick ${at}: ${what} ${soFar} (limit: ${atMost} ticks)`;
}
