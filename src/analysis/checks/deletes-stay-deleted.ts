/** Checks that a read that starts after an acknowledged delete never returns the deleted value. */

import type { Ledger } from './ledger';
import { noStaleReads } from './stale-reads';
import type { Judged } from '../../history/verdict';

export function deletesStayDeleted(ledger: Ledger): Judged {
  return noStaleReads('deletesStayDeleted', ledger, true);
}
