import {
  acknowledgedWritesSurvive,
  deletesStayDeleted,
} from '../../../../src/analysis/checks/store/stale-reads';
import { StaleReadDetector } from '../../../../src/analysis/trackers/stale-read-detector';
import { finalizeDefaultVerdict } from '../../../../src/history/verdict';
import { ClientHistoryBuilder } from '../../support/client-histories';

function story(): ClientHistoryBuilder<StaleReadDetector> {
  return new ClientHistoryBuilder(new StaleReadDetector());
}

test('both checks pass if no read is stale', () => {
  const trace = story().writes(1, 2, 'k', 'a').reads(3, 4, 'k', 'a').deletes(5, 6, 'k');
  const { sink } = trace.reads(7, 8, 'k', undefined);
  const passed = { verdict: 'pass', reason: 'no read was stale', evidence: [] };
  expect(acknowledgedWritesSurvive(sink)).toMatchObject({
    check: 'acknowledgedWritesSurvive',
    ...passed,
  });
  expect(deletesStayDeleted(sink)).toMatchObject({ check: 'deletesStayDeleted', ...passed });
});

test('each check is undecided until a read follows an acknowledged write or delete of its key', () => {
  const trace = story()
    .reads(1, 2, 'k', undefined)
    .writes(3, 4, 'k', 'a')
    .reads(5, 6, 'l', undefined);
  trace.writes(5, 6, 'l', 'b', 'unknown').reads(7, 8, 'l', 'b');
  const verdicts = () =>
    [acknowledgedWritesSurvive, deletesStayDeleted].map((of) => of(trace.sink).verdict);
  expect(verdicts()).toEqual(['unknown', 'unknown']);
  trace.reads(9, 10, 'k', 'a');
  expect(verdicts()).toEqual(['pass', 'unknown']);
  trace.deletes(11, 12, 'k').reads(13, 14, 'k', undefined);
  expect(verdicts()).toEqual(['pass', 'pass']);
});

test('an outdated value fails acknowledgedWritesSurvive and cites the read and the write', () => {
  const trace = story().writes(1, 2, 'k "1"', 'a').writes(3, 4, 'k "1"', 'b');
  const newer = trace.id;
  trace.reads(5, 6, 'k "1"', 'a');
  expect(acknowledgedWritesSurvive(trace.sink)).toMatchObject({
    check: 'acknowledgedWritesSurvive',
    verdict: 'fail',
    reason:
      'a read of "k \\"1\\"" returned "a" at tick 6, though a newer write had been acknowledged',
    evidence: [trace.id, newer],
  });
  expect(finalizeDefaultVerdict(deletesStayDeleted(trace.sink)).verdict).toBe('pass');
});

test('a missing value fails acknowledgedWritesSurvive', () => {
  const trace = story().writes(1, 2, 'k', 'a').reads(3, 4, 'k', undefined);
  expect(acknowledgedWritesSurvive(trace.sink)).toMatchObject({
    verdict: 'fail',
    reason:
      'a read of "k" returned nothing at tick 4, though a newer write had been acknowledged (possibly lost: no later read returned it)',
  });
});

test('a value is not lost if a later read returns it, unless it was written again', () => {
  const missed = () => story().writes(1, 2, 'k', 'a').reads(3, 4, 'k', undefined);
  const reasonOf = ({ sink }: ReturnType<typeof story>) => acknowledgedWritesSurvive(sink).reason;
  expect(reasonOf(missed().reads(5, 6, 'k', 'a').reads(7, 8, 'k', 'a'))).toContain(
    '(not lost: a read returned it at tick 6)',
  );
  for (const value of ['a', 'b'])
    expect(reasonOf(missed().writes(5, 6, 'k', value).reads(7, 8, 'k', value))).toContain(
      '(possibly lost:',
    );
});

test('a deleted value fails deletesStayDeleted', () => {
  const trace = story().writes(1, 2, 'k', 'a').deletes(3, 4, 'k');
  const deleted = trace.id;
  trace.reads(5, 6, 'k', 'a');
  expect(deletesStayDeleted(trace.sink)).toMatchObject({
    check: 'deletesStayDeleted',
    verdict: 'fail',
    reason: 'a read of "k" returned "a" at tick 6, though a delete had been acknowledged',
    evidence: [trace.id, deleted],
  });
  expect(finalizeDefaultVerdict(acknowledgedWritesSurvive(trace.sink)).verdict).toBe('pass');
});

test('a value for a key that was never written cites only the read', () => {
  const trace = story().reads(1, 2, 'k', 'from nowhere');
  const { verdict, evidence } = acknowledgedWritesSurvive(trace.sink);
  expect([verdict, evidence]).toEqual(['fail', [trace.id]]);
});

test('describes a recurring stale read once and counts the rest', () => {
  const trace = story().writes(1, 2, 'k', 'a').writes(3, 4, 'k', 'b');
  for (let tick = 5; tick < 15; tick++) trace.reads(tick, tick, 'k', 'a');
  const { reason, evidence } = acknowledgedWritesSurvive(trace.sink);
  expect(reason.split('; ')).toHaveLength(2);
  expect(reason).toMatch(/; and 9 more$/);
  expect(evidence).toHaveLength(10);
});

test('a missing value with a TTL is undecided after a clock fault', () => {
  const trace = story();
  trace
    .at(2)
    .ends(trace.at(1).puts('k', 'a', 30))
    .does('changed', 2, { fault: 'clock' })
    .reads(5, 6, 'k', undefined);
  expect(acknowledgedWritesSurvive(trace.sink)).toMatchObject({
    verdict: 'unknown',
    reason: '1 read cannot be checked: a clock fault may have expired values early',
  });
  expect(finalizeDefaultVerdict(deletesStayDeleted(trace.sink)).verdict).toBe('pass');
});

test.each([0, 1, 2])(
  'the value of a failed write is named as such after %i more writes',
  (count) => {
    const trace = story().writes(1, 2, 'k', 'a', 'fail');
    const failure = trace.id;
    for (let i = 1; i <= count; i++) trace.writes(10 * i, 10 * i + 1, 'k', `v${i}`);
    expect(acknowledgedWritesSurvive(trace.reads(50, 51, 'k', 'a').sink)).toMatchObject({
      verdict: 'fail',
      reason:
        'a read of "k" returned "a" at tick 51, though the write of that value was reported as failed',
      evidence: [trace.id, failure],
    });
  },
);
