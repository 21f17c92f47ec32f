import {
  type StaleReadDetector,
  type StaleRead,
  UNKNOWN_MAX,
} from '../../trackers/stale-read-detector';
import {
  reportProblems,
  type RawVerdict,
  pass,
  type Problem,
  reportProblem,
} from '../../../history/verdict';
import { FORGOTTEN_RETRY } from '../../trackers/forgotten-requests';
import { Tally } from '../violations';
import { pluralize } from '../../../common/pluralize';
import { formatTime } from '../../../common/time-format';
import { quoteValue } from '../../../common/quote-value';

/** Checks that a read that starts after an acknowledged delete never returns the deleted value. */
export function deletesStayDeleted(ledger: StaleReadDetector, tickMicros?: number): RawVerdict {
  return noStaleReads('deletesStayDeleted', ledger, true, tickMicros);
}

/**
 * Durability check: a read that starts after a write was acknowledged must not return an older
 * value or find the key missing.
 */
export function acknowledgedWritesSurvive(
  ledger: StaleReadDetector,
  tickMicros?: number,
): RawVerdict {
  return noStaleReads('acknowledgedWritesSurvive', ledger, false, tickMicros);
}

function noStaleReads(
  check: string,
  ledger: StaleReadDetector,
  byDelete: boolean,
  tickMicros?: number,
): RawVerdict {
  const tally = new Tally();
  tally.examined = ledger.examined[byDelete ? 'byDelete' : 'byWrite'];
  tally.excuse(FORGOTTEN_RETRY, ledger.forgottenRetries);
  const what = `reads to check: no read followed an acknowledged ${byDelete ? 'delete' : 'write'} of its key`;
  return tally.conclude(reportStaleReads(check, ledger, byDelete, tickMicros), what);
}

/**
 * Returns a verdict that fails if stale reads were detected. If `byDelete` is true, it considers
 * only reads that returned a deleted value. Otherwise it considers all other stale reads.
 */
function reportStaleReads(
  check: string,
  ledger: StaleReadDetector,
  byDelete: boolean,
  tickMicros?: number,
): RawVerdict {
  const { staleReads, staleCounts, undecidedCounts, undecidedByClockFaults } = ledger;
  const stale = staleReads.filter((read) => read.byDelete === byDelete);
  const kind = byDelete ? 'byDelete' : 'byWrite';
  const open = undecidedCounts[kind];
  const undecided = (code: string, reads: number, why: string) =>
    reportProblem(check, 'unknown', code, `${pluralize(reads, 'read')} cannot be checked: ${why}`);
  if (stale.length === 0 && open > 0) {
    const why = `more than ${UNKNOWN_MAX} writes were superseded or have an unknown outcome`;
    return undecided('unknownWrites', open, why);
  }
  if (stale.length === 0 && !byDelete && undecidedByClockFaults > 0) {
    const why = 'a clock fault may have expired values early';
    return undecided('clockFault', undecidedByClockFaults, why);
  }
  if (stale.length === 0) return pass(check, 'no read was stale');
  const evidence = stale.flatMap((read) => [read.event, read.failedWrite ?? read.supersededBy]);
  return reportProblems(
    check,
    'fail',
    stale.map((read) => describeStaleRead(read, tickMicros)),
    evidence.filter((event) => event > 0),
    staleCounts[kind],
  );
}

/** Removes what descriptions say about later reads, which is no part of the stale read itself. */
export function withoutFate(text: string): string {
  return text.replace(/ \((possibly|not) lost: [^)]*\)/g, '');
}

function describeStaleRead(
  { time, key, value, byDelete, supersededBy, failedWrite, foundAt }: StaleRead,
  tickMicros?: number,
): Problem {
  const what = value === undefined ? 'nothing' : quoteValue(value);
  const read = `a read of ${JSON.stringify(key)} returned ${what} at ${formatTime(time, tickMicros)}`;
  if (failedWrite !== undefined) {
    const description = `${read}, though the write of that value was reported as failed`;
    return { code: 'failedWrite', key, description };
  }
  if (supersededBy === 0 && value !== undefined)
    return { code: 'neverWritten', key, description: `${read}, which was never written` };
  const unknownFate = value === undefined ? ' (possibly lost: no later read returned it)' : '';
  const fate =
    foundAt === undefined
      ? unknownFate
      : ` (not lost: a read returned it at ${formatTime(foundAt, tickMicros)})`;
  const description = `${read}, though ${byDelete ? 'a delete' : 'a newer write'} had been acknowledged${fate}`;
  return { code: value === undefined ? 'missingValue' : 'olderValue', key, description };
}
