/** Accuracy check: limits how often a live node is suspected. */

import type { DetectionTracker } from '../../measures/detection';
import { type RawVerdict, nothingToCheck, pass, reportProblem } from '../../../history/verdict';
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
  return reportProblem(CHECK, 'fail', 'overLimit', `${reason} (limit: ${atMost})`);
}
