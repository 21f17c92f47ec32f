/** Accuracy check: limits how often a live node is suspected. */

import type { DetectionTracker } from '../../measures/detection';
import { type RawVerdict, pass, reportProblem } from '../../../history/verdict';
import { pluralize } from '../../../common/pluralize';
import { Tally } from '../violations';

const CHECK = 'falseSuspicions';

export function falseSuspicions(detection: DetectionTracker, atMost: number): RawVerdict {
  const tally = new Tally();
  if (detection.hadTwoLiveNodes) tally.examined = detection.standing.booted.size;
  tally.excuse('soon after a restart', detection.lateSuspicions);
  const reason = `a live node was suspected ${pluralize(detection.falseSuspicions, 'time')}`;
  const found =
    detection.falseSuspicions <= atMost
      ? pass(CHECK, reason)
      : reportProblem(CHECK, 'fail', 'overLimit', `${reason} (limit: ${atMost})`);
  return tally.conclude(found, 'nodes to suspect: at most one node was ever up');
}
