/** Accuracy check (Chandra and Toueg, 1996): no node removes a live node from its view. */

import { type Address, nodeName } from '../../../node/address';
import { formatNodeList } from '../format-nodes';
import { reportProblems, type RawVerdict, nothingToCheck, pass } from '../../../history/verdict';
import type { ViewTracker } from './view-tracker';

const CHECK = 'noFalseRemovals';

interface Allowed {
  /** Nodes that may be removed. */
  readonly except?: readonly Address[];
  /** Number of false removals tolerated for all other nodes. */
  readonly atMost?: number;
}

export function noFalseRemovals(
  { falseRemovals, hasSeenPeer }: ViewTracker,
  { except = [], atMost = 0 }: Allowed = {},
): RawVerdict {
  if (!hasSeenPeer) return nothingToCheck(CHECK, 'views to check: no node ever learned of another');
  const found = falseRemovals.filter(({ member }) => !except.includes(member));
  if (found.length <= atMost) {
    const removals = `false removal${found.length === 1 ? '' : 's'}`;
    const count = found.length === 0 ? 'no live node was removed' : `${found.length} ${removals}`;
    const but = except.length === 0 ? '' : `, not counting ${formatNodeList(except)}`;
    return pass(CHECK, `${count}${but}`);
  }
  const problems = found.map(
    ({ time, observer, member }) =>
      `${nodeName(observer)} removed the live node ${nodeName(member)} at tick ${time}`,
  );
  const events = found.map(({ event }) => event);
  return reportProblems(CHECK, 'fail', problems, events);
}
