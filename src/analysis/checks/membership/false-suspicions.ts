/** Accuracy check: limits how often a live node is suspected. */

import type { DetectionTracker } from '../../measures/detection';
import { reportProblems, type RawVerdict, nothingToCheck, pass } from '../../../history/verdict';
import { pluralize } from '../../../common/pluralize';

const CHECK = 'falseSuspicions';

export function falseSuspicions(
  { falseSuspicions: found, hadTwoLiveNodes }: DetectionTracker,
  atMost: number,
): RawVerdict {
  if (!hadTwoLiveNodes)
    return nothingToCheck(CHECK, 'nodes to suspect: at most one node was ever up');
  const reason = `a live node was suspected ${pluralize(found, 'time')}`;
  if (found <= atMost) return pass(CHECK, reason);
  return reportProblems(CHECK, 'fail', [`${reason} (limit: ${atMost})`], []);
}
