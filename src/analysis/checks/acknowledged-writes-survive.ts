/**
 * Durability check: a read that starts after a write was acknowledged must not return an older
 * value or find the key missing.
 */

import type { Ledger } from './ledger';
import { noStaleReads } from './stale-reads';
import type { Judged } from '../../history/verdict';

export function acknowledgedWritesSurvive(ledger: Ledger): Judged {
  return noStaleReads('acknowledgedWritesSurvive', ledger, false);
}
