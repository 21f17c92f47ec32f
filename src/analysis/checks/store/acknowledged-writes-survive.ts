/**
 * Durability check: a read that starts after a write was acknowledged must not return an older
 * value or find the key missing.
 */

import type { StaleReadDetector } from '../trackers/stale-read-detector';
import { noStaleReads } from './stale-reads';
import type { RawVerdict } from '../../../history/verdict';

export function acknowledgedWritesSurvive(ledger: StaleReadDetector): RawVerdict {
  return noStaleReads('acknowledgedWritesSurvive', ledger, false);
}
