import { OperationCounter } from '../../../src/analysis/measures/operation-counts';
import { summaryLines } from '../../../src/analysis/summary/run-summary';
import { runScenario } from '../../../src/experiment/application';
import type { Reason } from '../../../src/node/store/messages';
import { quiet } from '../../support/course-runs';

/** Counts one failed client operation per `[reason, latency]` pair. */
function countFailures(...failures: [Reason, number][]) {
  const outcomes = new OperationCounter();
  const event = { node: 1, id: 1, cause: 0, a: 0, b: 0, c: 0 };
  for (const [request, [reason, time]] of failures.entries()) {
    const data = { client: 1, request, outcome: 'fail', reason };
    outcomes.on({ ...event, kind: 'asked', time: 0, data });
    outcomes.on({ ...event, kind: 'answered', time, data });
  }
  return outcomes.finish();
}

function operationRows(...failures: [Reason, number][]): string[] {
  const lines = summaryLines(runScenario(quiet(1, 2), '1', []), countFailures(...failures), 0);
  return lines.filter((line) => /^(ops|key) /.test(line));
}

test('the summary lists missing and existing keys apart from real failures', () => {
  expect(operationRows(['no such key', 2], ['no such key', 2], ['exists', 3], ['full', 9])).toEqual(
    [
      'key not found 2, p50 2, p95 2, p99 2 ticks',
      'key exists    1, p50 3, p95 3, p99 3 ticks',
      'ops fail      1, p50 9, p95 9, p99 9 ticks',
    ],
  );
});

test('a healthy cluster has no row of failures', () => {
  expect(operationRows(['no such key', 2])).toEqual(['key not found 1, p50 2, p95 2, p99 2 ticks']);
});

test('fail.count still includes every reason', () => {
  expect(countFailures(['no such key', 2], ['exists', 3], ['full', 9]).fail).toMatchObject({
    count: 3,
    latencyTicks: { p50: 3, p99: 9 },
  });
});
