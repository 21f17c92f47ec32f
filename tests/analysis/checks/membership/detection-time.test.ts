import {
  detectionTime,
  disseminationTime,
} from '../../../../src/analysis/checks/membership/detection-time';
import { DetectionTracker } from '../../../../src/analysis/measures/detection';
import { HistoryBuilder } from '../../../support/history-builder';

/** n3 fails at tick 100. n1 and n2 suspect it 5 and 6 ticks later. */
function failing(): HistoryBuilder<DetectionTracker> {
  const trace = new HistoryBuilder(new DetectionTracker())
    .startsTogether(1, 2, 3)
    .at(100)
    .crashes(3)
    .at(105);
  return trace.suspects(1, 3).at(106).suspects(2, 3);
}

const removed = () => failing().at(120).removes(1, 3).at(124).removes(2, 3);

type Limits = Omit<Parameters<typeof detectionTime>[2], 'check'>;

function detected(trace: HistoryBuilder<DetectionTracker>, now: number, limits: Limits) {
  return detectionTime(trace.sink, now, { check: 'detectionTime', ...limits });
}

test.each([
  [{ firstTicks: 20 }, 'pass'],
  [{ firstTicks: 19 }, 'fail'],
  [{ allTicks: 24 }, 'pass'],
  [{ allTicks: 23 }, 'fail'],
  [{ firstTicks: 20, allTicks: 23 }, 'fail'],
  [{ of: 'suspicion', firstTicks: 5, allTicks: 6 }, 'pass'],
  [{ of: 'suspicion', firstTicks: 4 }, 'fail'],
  [{ of: 'suspicion', allTicks: 5 }, 'fail'],
] as const)('%j: %s', (limits, verdict) => {
  expect(detected(removed(), 200, limits).verdict).toBe(verdict);
});

test('is undecided until the deadline passes', () => {
  expect(detected(failing(), 120, { firstTicks: 20 })).toMatchObject({
    check: 'detectionTime',
    verdict: 'unknown',
    evidence: [],
    reason: 'n3 failed at tick 100: the first removal did not finish (limit: 20 ticks)',
    neededTicks: 121,
  });
  expect(detected(failing(), 121, { firstTicks: 20 }).verdict).toBe('fail');
});

test('the reason gives the measured time and any exceeded limit', () => {
  expect(detected(removed(), 200, { firstTicks: 30, allTicks: 30 }).reason).toBe(
    'removal by all nodes took at most 24 ticks',
  );
  expect(detected(removed(), 200, { allTicks: 23 }).reason).toBe(
    'n3 failed at tick 100: removal by all nodes took 24 ticks (limit: 23 ticks)',
  );
});

test('ignores a node that restarts before the deadline, but not one that restarts later', () => {
  const back = () => failing().at(110).starts(3);
  expect(detected(back(), 200, { firstTicks: 20 }).reason).toBe(
    'no failures to check (excused: 1 cut short by a restart or crash)',
  );
  expect(detected(back(), 200, { firstTicks: 9 }).verdict).toBe('fail');
});

test('is undecided if no node failed', () => {
  const trace = new HistoryBuilder(new DetectionTracker()).startsTogether(1, 2);
  expect(detected(trace, 200, { firstTicks: 20 }).verdict).toBe('unknown');
});

test('ignores a failure that no node stayed up to detect', () => {
  const trace = new HistoryBuilder(new DetectionTracker()).startsTogether(1, 2).crashes(1, 2);
  expect(detected(trace, 200, { firstTicks: 20 }).reason).toBe(
    'no failures to check (excused: 2 cut short by a restart or crash)',
  );
});

test('dissemination time is measured from the first removal', () => {
  const of = (trace: HistoryBuilder<DetectionTracker>, now: number, atMost: number) =>
    disseminationTime(trace.sink, now, atMost).verdict;
  expect([of(removed(), 200, 4), of(removed(), 200, 3)]).toEqual(['pass', 'fail']);
  const half = failing().at(120).removes(1, 3);
  expect([of(half, 124, 4), of(half, 125, 4), of(failing(), 200, 4)]).toEqual([
    'unknown',
    'fail',
    'unknown',
  ]);
});

test('an observer that misses a limit fails the check, even if it crashes later', () => {
  const trace = failing().at(120).removes(1, 3).at(150).crashes(2).removes(1, 2);
  const verdicts = [50, 49].map((allTicks) => detected(trace, 200, { allTicks }).verdict);
  expect(verdicts).toEqual(['pass', 'fail']);
});
