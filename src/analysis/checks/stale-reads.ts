import { type Ledger, type StaleRead, UNKNOWN_MAX } from './ledger';
import { against, type Judged, nothingToJudge, pass } from '../../history/verdict';

/**
 * Builds a verdict from the detected stale reads: those of deleted values if `byDelete` is true,
 * otherwise all others.
 */
export function noStaleReads(check: string, ledger: Ledger, byDelete: boolean): Judged {
  const { staleReads, openCounts, openByClocks } = ledger;
  const stale = staleReads.filter((read) => read.byDelete === byDelete);
  const open = openCounts[byDelete ? 'byDelete' : 'byWrite'];
  if (stale.length === 0 && open > 0) return against(check, 'unknown', [inDoubt(open)], []);
  if (stale.length === 0 && !byDelete && openByClocks > 0) {
    return against(check, 'unknown', [inDoubtByClocks(openByClocks)], []);
  }
  if (stale.length === 0 && !ledger.hasJudged[byDelete ? 'byDelete' : 'byWrite']) {
    const write = byDelete ? 'delete' : 'write';
    return nothingToJudge(
      check,
      `reads to check: no read followed an acknowledged ${write} of its key`,
    );
  }
  if (stale.length === 0) return pass(check, 'no read was stale');
  const evidence = stale.flatMap(({ event, ruledOutBy }) => [event, ruledOutBy]);
  return against(
    check,
    'fail',
    stale.map(inWords),
    evidence.filter((event) => event > 0),
  );
}

function inDoubt(reads: number): string {
  return `${readsInWords(reads)} cannot be checked: more than ${UNKNOWN_MAX} writes have an unknown outcome`;
}

function inDoubtByClocks(reads: number): string {
  return `${readsInWords(reads)} cannot be checked: a clock fault may have expired values early`;
}

function readsInWords(reads: number): string {
  return `${reads} read${reads === 1 ? '' : 's'}`;
}

function inWords({ time, key, value, byDelete, ruledOutBy }: StaleRead): string {
  const what = value === undefined ? 'nothing' : JSON.stringify(value);
  if (ruledOutBy === 0 && value !== undefined) {
    return `a read of ${JSON.stringify(key)} returned ${what} at tick ${time}, which was never written`;
  }
  const why = byDelete ? 'a delete' : 'a newer write';
  return `a read of ${JSON.stringify(key)} returned ${what} at tick ${time}, though ${why} had been acknowledged`;
}
