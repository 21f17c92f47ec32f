/** Accuracy check (Chandra and Toueg, 1996): no node removes a live node from its view. */

import { type Address, nodeName } from '../../../host/base/address';
import { formatNodeList } from '../format-nodes';
import { reportProblems, type RawVerdict, pass } from '../../../history/verdict';
import { Tally } from '../violations';
import type { ViewTracker } from './view-tracker';
import { formatTime } from '../../../common/time-format';

const CHECK = 'noFalseRemovals';

interface Allowed {
  /** Nodes whose removal does not count as a violation, even while they are up. */
  readonly except?: readonly Address[];
  /** Number of false removals to tolerate, not counting removals of the nodes in `except`. */
  readonly atMost?: number;
}

export function noFalseRemovals(
  views: ViewTracker,
  { except = [], atMost = 0 }: Allowed = {},
  tickMicros?: number,
): RawVerdict {
  const { count, earliest } = views.tallyFalseRemovals(except);
  const tally = new Tally();
  if (views.hasSeenPeer)
    tally.examined = [...views.boots.keys()].filter((node) => !except.includes(node)).length;
  tally.excuse('soon after a restart', views.excusedRemovals.afterRestart);
  tally.excuse('during a graceful leave', views.excusedRemovals.onLeave);
  tally.excuse('under `except`', views.falseRemovalCount - count);
  const lacking = views.hasSeenPeer
    ? 'nodes to check: `except` lists them all'
    : 'views to check: no node ever learned of another';
  if (count <= atMost) {
    const removals = `false removal${count === 1 ? '' : 's'}`;
    const summary = count === 0 ? 'no live node was removed' : `${count} ${removals}`;
    const but = except.length === 0 ? '' : `, not counting ${formatNodeList(except)}`;
    return tally.conclude(pass(CHECK, `${summary}${but}`), lacking);
  }
  const problems = earliest.map(({ time, observer, member }) => ({
    code: 'falseRemoval',
    description: `${nodeName(observer)} removed the live node ${nodeName(member)} at ${formatTime(time, tickMicros)}`,
  }));
  const events = earliest.map(({ event }) => event);
  return tally.conclude(reportProblems(CHECK, 'fail', problems, events, count), lacking);
}
