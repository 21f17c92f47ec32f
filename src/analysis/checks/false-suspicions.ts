/** Accuracy check: limits how often a live node is suspected. */

import type { Detection } from '../measures/detection';
import { against, type Judged, nothingToJudge, pass } from '../../history/verdict';

const CHECK = 'falseSuspicions';

export function falseSuspicions(
  { falseSuspicions: found, hasTwo }: Detection,
  atMost: number,
): Judged {
  if (!hasTwo) return nothingToJudge(CHECK, 'nodes to suspect: at most one node was ever up');
  const reason = `a live node was suspected ${found} time${found === 1 ? '' : 's'}`;
  if (found <= atMost) return pass(CHECK, reason);
  return against(CHECK, 'fail', [`${reason} (limit: ${atMost})`], []);
}
