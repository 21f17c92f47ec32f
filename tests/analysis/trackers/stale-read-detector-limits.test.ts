/** Tests `StaleReadDetector` with more unknown-outcome writes than it can retain. */

import {
  acknowledgedWritesSurvive,
  deletesStayDeleted,
} from '../../../src/analysis/checks/store/stale-reads';
import { StaleReadDetector, UNKNOWN_MAX } from '../../../src/analysis/trackers/stale-read-detector';
import { finalizeDefaultVerdict } from '../../../src/history/verdict';
import { ClientHistoryBuilder } from '../support/client-histories';

describe('the limit on writes with unknown outcomes', () => {
  /**
   * Writes `new` to `k`, followed by `count` writes with unknown outcomes, starting with `lost 0`.
   */
  function lost(count: number): ClientHistoryBuilder<StaleReadDetector> {
    const trace = new ClientHistoryBuilder(new StaleReadDetector()).writes(1, 2, 'k', 'new');
    for (let i = 0; i < count; i++) trace.writes(3, 4, 'k', `lost ${i}`, 'unknown');
    return trace;
  }

  function verdicts({ sink }: ClientHistoryBuilder<StaleReadDetector>): string[] {
    const judged = [acknowledgedWritesSurvive(sink), deletesStayDeleted(sink)];
    return judged.map((one) => finalizeDefaultVerdict(one).verdict);
  }

  test('every value is retained up to the limit', () => {
    const trace = lost(UNKNOWN_MAX).reads(5, 6, 'k', 'lost 0').reads(5, 6, 'k', 'new');
    expect(verdicts(trace)).toEqual(['pass', 'pass']);
    expect(verdicts(trace.reads(5, 6, 'k', 'never written'))).toEqual(['fail', 'pass']);
  });

  test('a read of an evicted value is undecided', () => {
    const trace = lost(UNKNOWN_MAX + 1).reads(5, 6, 'k', 'lost 1');
    expect(verdicts(trace)).toEqual(['pass', 'pass']);
    trace.reads(5, 6, 'k', 'lost 0');
    expect(acknowledgedWritesSurvive(trace.sink)).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining(`more than ${UNKNOWN_MAX} writes`) as string,
    });
    expect(trace.sink.undecidedCounts).toEqual({ byWrite: 1, byDelete: 0 });
  });

  test('eviction does not hide stale reads of other keys or missing values', () => {
    const trace = lost(UNKNOWN_MAX + 1).reads(5, 6, 'l', 'never written');
    expect(verdicts(trace)).toEqual(['fail', 'pass']);
    expect(verdicts(lost(UNKNOWN_MAX + 1).reads(5, 6, 'k', undefined))).toEqual(['fail', 'pass']);
  });

  test('after a delete, a read of an evicted value leaves both checks undecided', () => {
    const trace = lost(UNKNOWN_MAX + 1)
      .deletes(7, 8, 'k')
      .reads(9, 10, 'k', 'lost 0');
    expect(verdicts(trace)).toEqual(['unknown', 'unknown']);
  });

  test('a delete with an unknown outcome is never evicted', () => {
    const trace = new ClientHistoryBuilder(new StaleReadDetector())
      .writes(1, 2, 'k', 'v')
      .deletes(3, 4, 'k', 'unknown');
    for (let i = 0; i <= UNKNOWN_MAX; i++) trace.writes(5, 6, 'k', `lost ${i}`, 'unknown');
    expect(verdicts(trace.reads(7, 8, 'k', undefined))).toEqual(['pass', 'pass']);
  });
});
