/**
 * Completeness check (Chandra and Toueg, 1996): every live node removes a failed node from its view
 * within the settle time.
 */

import { nodeName } from '../../node/address';
import {
  againstInTime,
  type Judged,
  nothingToJudge,
  type OpenProblem,
  pass,
} from '../../history/verdict';
import type { Views } from './views';

const CHECK = 'failedRemoved';

/**
 * @param now the first tick that was not run
 * @param settleTicks time allowed between a failure and its removal
 */
export function failedRemoved(views: Views, now: number, settleTicks: number): Judged {
  if (!views.hasFailed) return nothingToJudge(CHECK, 'failures to check');
  const up = views.up();
  const problems: OpenProblem[] = [];
  for (const [node, { failedAt, changedBy }] of views.lives) {
    if (failedAt === undefined) continue;
    const observers = up.filter((observer) => views.lives.get(observer)!.view.has(node));
    if (observers.length === 0) continue;
    const who = `${observers.length} of ${up.length} live nodes, including ${nodeName(observers[0]!)},`;
    problems.push({
      inWords: `${who} have not removed ${nodeName(node)}, which failed at tick ${failedAt}`,
      event: changedBy,
      decidedAt: failedAt + settleTicks + 1,
    });
  }
  for (const [node, { event, observer, failedAt, ticks }] of views.slowestRemovals) {
    if (ticks <= settleTicks) continue;
    const what = `${nodeName(node)} in its view for ${ticks} ticks after the failure at tick ${failedAt}`;
    problems.push({ inWords: `${nodeName(observer)} kept ${what}`, event, decidedAt: 0 });
  }
  if (problems.length === 0) return pass(CHECK, 'every failed node was removed from every view');
  return againstInTime(CHECK, now, problems);
}
