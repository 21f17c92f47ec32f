/**
 * Completeness check (Chandra and Toueg, 1996): every live node removes a failed node from its view
 * within the settle time.
 */

import { nodeName } from '../../../host/base/address';
import {
  reportPendingProblems,
  type RawVerdict,
  nothingToCheck,
  type PendingProblem,
  pass,
} from '../../../history/verdict';
import type { ViewTracker } from './view-tracker';
import { formatDuration, formatTime } from '../../../common/time-format';

const CHECK = 'failedRemoved';

/**
 * Checks that no live node still has a failed node in its membership view.
 * @param now the tick at which the run ended (exclusive)
 * @param settleTicks time allowed between a failure and its removal
 */
export function failedRemoved(
  views: ViewTracker,
  now: number,
  settleTicks: number,
  tickMicros?: number,
): RawVerdict {
  if (!views.hasFailed) return nothingToCheck(CHECK, 'failures to check');
  const up = views.up();
  const problems: PendingProblem[] = [];
  for (const [node, { failedAt, changedBy }] of views.boots) {
    if (failedAt === undefined) continue;
    const observers = up.filter((observer) => views.boots.get(observer)!.view.has(node));
    if (observers.length === 0) continue;
    const who = `${observers.length} of ${up.length} live nodes, including ${nodeName(observers[0]!)},`;
    const resumedAt = Math.min(
      ...observers.map((observer) => views.boots.get(observer)!.resumedAt),
    );
    problems.push({
      code: 'notRemoved',
      description: `${who} have not removed ${nodeName(node)}, which failed at ${formatTime(failedAt, tickMicros)}`,
      event: changedBy,
      decidedAt: Math.max(failedAt, Math.min(resumedAt, now)) + settleTicks + 1,
    });
  }
  for (const [node, { event, observer, failedAt, ticks }] of views.slowestRemovals) {
    if (ticks <= settleTicks) continue;
    const what = `${nodeName(node)} in its view for ${formatDuration(ticks, tickMicros)} after the failure at ${formatTime(failedAt, tickMicros)}`;
    const description = `${nodeName(observer)} kept ${what}`;
    problems.push({ code: 'removedLate', description, event, decidedAt: 0 });
  }
  if (problems.length === 0) return pass(CHECK, 'every failed node was removed from every view');
  return reportPendingProblems(CHECK, now, problems);
}
