/** Convergence check: every live node's view eventually contains exactly the live nodes. */

import { nodeName } from '../../../host/base/address';
import { formatNodeList } from '../format-nodes';
import {
  reportPendingProblems,
  type RawVerdict,
  nothingToCheck,
  type PendingProblem,
  pass,
} from '../../../history/verdict';
import type { WrittenDeadline } from '../last-fault';
import type { ViewTracker } from './view-tracker';

const CHECK = 'viewsAgree';

/**
 * Checks that each live node's membership view contains exactly the live nodes.
 * @param now the tick at which the run ended (exclusive)
 * @param settleTicks how long the check stays undecided after a start or a failure
 * @param mergeTicks extra time allowed if live nodes are missing from each other's views
 * @param deadline replaces both of those times
 */
export function viewsAgree(
  views: ViewTracker,
  now: number,
  settleTicks: number,
  mergeTicks = 0,
  deadline?: WrittenDeadline,
): RawVerdict {
  const up = views.up();
  if (up.length === 0) return { ...nothingToCheck(CHECK, 'live nodes to check'), examined: 0 };
  const problems: Omit<PendingProblem, 'decidedAt'>[] = [];
  let hasDiverged = false;
  for (const observer of up) {
    const { view, changedBy } = views.boots.get(observer)!;
    const missing = up.filter((node) => !view.has(node));
    const extra = [...view.keys()].filter((node) => !up.includes(node));
    if (missing.length === 0 && extra.length === 0) continue;
    hasDiverged ||= missing.length > 0;
    const lacks = missing.length === 0 ? [] : [`lacks ${formatNodeList(missing)}`];
    const has = extra.length === 0 ? [] : [`still includes ${formatNodeList(extra)}`];
    const [lacked] = missing;
    problems.push({
      code: lacked === undefined ? 'extraMember' : 'missingMember',
      member: lacked ?? extra[0],
      nodes: [observer],
      description: `${nodeName(observer)}'s view ${[...lacks, ...has].join(' and ')}`,
      event:
        lacked === undefined
          ? // A custom protocol may report a member that never started.
            (views.boots.get(extra[0]!)?.changedBy ?? changedBy)
          : views.missingSince(observer, lacked),
    });
  }
  const decidedAt =
    deadline?.decidedAt ?? views.lastChange + settleTicks + (hasDiverged ? mergeTicks : 0) + 1;
  const found = problems.map((problem) => ({ ...problem, decidedAt }));
  // The same nodes have been up since the last fault, so a view was wrong until its last change.
  if (found.length === 0 && deadline)
    found.push(...deadline.missedBy('the views agreed only', views.lastViewChange));
  const verdict =
    found.length === 0
      ? pass(CHECK, `the views of all ${up.length} live nodes agree`)
      : reportPendingProblems(CHECK, now, found);
  return { ...verdict, examined: up.length };
}
