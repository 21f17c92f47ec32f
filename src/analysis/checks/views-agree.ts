/** Convergence check: every live node's view eventually contains exactly the live nodes. */

import { nodeName } from '../../node/address';
import { named } from './named';
import {
  againstInTime,
  type Judged,
  nothingToJudge,
  type OpenProblem,
  pass,
} from '../../history/verdict';
import type { Views } from './views';

const CHECK = 'viewsAgree';

/**
 * @param now the first tick that was not run
 * @param settleTicks how long the check stays undecided after a start or a failure
 * @param mergeTicks extra time allowed if live nodes are missing from each other's views
 */
export function viewsAgree(views: Views, now: number, settleTicks: number, mergeTicks = 0): Judged {
  const up = views.up();
  if (up.length === 0) return nothingToJudge(CHECK, 'live nodes to check');
  const problems: Omit<OpenProblem, 'decidedAt'>[] = [];
  let isApart = false;
  for (const observer of up) {
    const { view, changedBy } = views.lives.get(observer)!;
    const missing = up.filter((node) => !view.has(node));
    const extra = [...view.keys()].filter((node) => !up.includes(node));
    if (missing.length === 0 && extra.length === 0) continue;
    isApart ||= missing.length > 0;
    const lacks = missing.length === 0 ? [] : [`lacks ${named(missing)}`];
    const has = extra.length === 0 ? [] : [`still includes ${named(extra)}`];
    const [lacked] = missing;
    problems.push({
      inWords: `${nodeName(observer)}'s view ${[...lacks, ...has].join(' and ')}`,
      event:
        lacked === undefined
          ? // A custom protocol may report a member that never started.
            (views.lives.get(extra[0]!)?.changedBy ?? changedBy)
          : views.apartSince(observer, lacked),
    });
  }
  if (problems.length === 0) return pass(CHECK, `the views of all ${up.length} live nodes agree`);
  const decidedAt = views.lastChange + settleTicks + (isApart ? mergeTicks : 0) + 1;
  return againstInTime(
    CHECK,
    now,
    problems.map((problem) => ({ ...problem, decidedAt })),
  );
}
