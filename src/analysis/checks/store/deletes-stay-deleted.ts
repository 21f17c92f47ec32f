/** Checks that a read that starts after an acknowledged delete never returns the deleted value. */

import type { StaleReadDetector } from '../trackers/stale-read-detector';
import { noStaleReads } from './stale-reads';
import type { RawVerdict } from '../../../history/verdict';

export function deletesStayDeleted(ledger: StaleReadDetector): RawVerdict {
  return noStaleReads('deletesStayDeleted', ledger, true);
}
