/**
 * Completeness check (Chandra and Toueg, 1996): every live node removes a failed node from its view
 * within the settle time.
 */

import { nodeName } from '../../../host/base/address';
import {
  reportPendingProblems,
  type RawVerdict,
  type PendingProblem,
  pass,
} from '../../../history/verdict';
import { Tally } from '../violations';
import type { SlowestRemoval, ViewTracker } from './view-tracker';
import { formatDuration, formatTime } from '../../../common/time-format';

const CHECK = 'failedRemoved';

/**
 * Checks that no live node still has a failed node in its membership view.
 * @param now the tick at which the run ended (exclusive)
 * @param settleTicks time allowed between a failure and its removal, apart from the observer's pauses
 */
export function failedRemoved(
  views: ViewTracker,
  now: number,
  settleTicks: number,
  tickMicros?: number,
): RawVerdict {
  const tally = new Tally();
  const isInTime = (ticks: number) => ticks <= settleTicks;
  const cutShort = views.cutShortTicks.filter(isInTime).length;
  const delayed = views.pausedRemovals.filter(([net, whole]) => isInTime(net) && !isInTime(whole));
  tally.examined = views.failuresResolved + views.cutShortTicks.length - cutShort;
  tally.excuse('cut short by a crash', cutShort);
  tally.excuse('delayed by a pause', delayed.length);
  const up = views.up();
  const problems: PendingProblem[] = [];
  for (const [node, { failedAt, changedBy }] of views.boots) {
    if (failedAt === undefined) continue;
    const observers = up.filter((observer) => views.boots.get(observer)!.view.has(node));
    if (observers.length === 0) continue;
    const who = `${observers.length} of ${up.length} live nodes, including ${nodeName(observers[0]!)},`;
    tally.examined += observers.length;
    const waited = Math.max(...observers.map((each) => views.runningTicks(each, failedAt, now)));
    problems.push({
      code: 'notRemoved',
      member: node,
      nodes: observers.slice(0, 1),
      description: `${who} have not removed ${nodeName(node)}, which failed at ${formatTime(failedAt, tickMicros)}`,
      event: changedBy,
      decidedAt: now - waited + settleTicks + 1,
    });
  }
  for (const [node, removal] of views.slowestRemovals) {
    const { event, observer, ticks } = removal;
    if (ticks <= settleTicks) continue;
    const description = describeLateRemoval(nodeName(node), removal, tickMicros);
    const about = { member: node, nodes: [observer] };
    problems.push({ code: 'removedLate', ...about, description, event, decidedAt: 0 });
  }
  const found =
    problems.length === 0
      ? pass(CHECK, 'every failed node was removed from every view, or restarted in time')
      : reportPendingProblems(CHECK, now, problems);
  return tally.conclude(found, 'failures to check');
}

function describeLateRemoval(member: string, removal: SlowestRemoval, tickMicros?: number): string {
  const { observer, failedAt, addedAt, endedAt, ticks } = removal;
  const at = (tick: number) => formatTime(tick, tickMicros);
  const failure = `after the failure at ${at(failedAt)}`;
  return addedAt > failedAt
    ? `${nodeName(observer)} added ${member} to its view at ${at(addedAt)}, ${failure}, and kept it until ${at(endedAt)}`
    : `${nodeName(observer)} kept ${member} in its view for ${formatDuration(ticks, tickMicros)} ${failure}`;
}
