import { OperationCounter } from '../../../src/analysis/measures/operation-counts';
import { summaryLines, formatTitle } from '../../../src/analysis/summary/run-summary';
import { runToEnd } from '../../../src/run/run-to-end';
import type { Reason } from '../../../src/hash-table/messages/store-messages';
import { confOf, quiet, shipped } from '../../support/course-runs';
import { feed } from '../../support/feed-event';

function summary(scenario = shipped('create'), seed = '7') {
  const outcomes = new OperationCounter();
  const run = runToEnd(scenario, seed, [outcomes]);
  return { run, lines: summaryLines(run, outcomes.finish(), 1.23456) };
}

test('the title gives the scenario name, node count and components', () => {
  expect(formatTitle(shipped('read'))).toBe('read: 10 nodes, membership and store');
  expect(formatTitle(quiet(1, 10))).toBe('some: 1 node, membership');
});

test('the summary has one line per figure', () => {
  const { run, lines } = summary();
  const { sent, dropped } = run.counts.network;
  expect(dropped['nobody there']).toBe(0);
  expect(lines).toEqual([
    `virtual time  700 ticks; ${run.counts.events} events, wall time 1.235 s`,
    `messages      ${sent} sent, of which 0 lost, 0 dropped`,
    'ops ok        100, p50 2, p95 2, p99 2 ticks',
    'ops answered  100% (100 of 100)',
    `fingerprint   ${run.fingerprint}`,
  ]);
});

test('operations are grouped by outcome, and unfinished ones are marked', () => {
  const faults = [{ id: 'all', at: 102, crash: { nodes: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10] } }];
  const lost = { ...shipped('create'), faults, durationTicks: 110 };
  const late = lost.faults.map((fault) => ({ ...fault, at: 101 }));
  expect(summary(lost).lines).toContain('ops ok        100, p50 2, p95 2, p99 2 ticks');
  expect(summary({ ...lost, faults: late }).lines).toContain('other ops     100 unfinished');
});

test('a membership-only run has no operation rows', () => {
  expect(summary(quiet(3, 20)).lines.filter((line) => line.startsWith('ops'))).toEqual([]);
});

test.each([
  [164, undefined],
  [200, 'nodes         200, started 5 per tick instead of 4, so that all are up by tick 40'],
])('%d nodes: the start rate is reported only if it was raised', (nodes, line) => {
  const scenario = { ...confOf(`MAX_NNB: ${nodes}\nSINGLE_FAILURE: 1`), durationTicks: 2 };
  expect(summary(scenario).lines.find((each) => each.startsWith('nodes'))).toBe(line);
});

test("no line matches a pattern that the course's graders search for", () => {
  for (const line of summary(shipped('read')).lines) {
    expect(line).not.toMatch(/joined|removed|failed|success|fail at|operation/i);
  }
});

test('dropped messages are listed with their reason', () => {
  const { run, lines } = summary(shipped('singlefailure'));
  const nobody = run.counts.network.dropped['nobody there'];
  expect(nobody).toBeGreaterThan(0);
  const messages = lines.find((line) => line.startsWith('messages'));
  expect(messages).toContain(`${nobody} dropped (${nobody} receiver down)`);
});

test('duplicates are reported if there are any', () => {
  const { network } = quiet(10, 30);
  const { run, lines } = summary({ ...quiet(10, 30), network: { ...network, duplicate: 0.5 } });
  const { sent, duplicated } = run.counts.network;
  expect(duplicated).toBeGreaterThan(0);
  const messages = lines.find((line) => line.startsWith('messages'));
  expect(messages).toContain(`${sent} sent, plus ${duplicated} duplicates, of which 0`);
});

/** Counts one failed client operation per `[reason, latency]` pair. */
function countFailures(...failures: [Reason, number][]) {
  const outcomes = new OperationCounter();
  const event = { node: 1, id: 1, cause: 0, a: 0, b: 0, c: 0 };
  for (const [request, [reason, time]] of failures.entries()) {
    const data = { client: 1, request, outcome: 'fail', reason };
    feed(outcomes, { ...event, kind: 'asked', time: 0, data });
    feed(outcomes, { ...event, kind: 'answered', time, data });
  }
  return outcomes.finish();
}

function operationRows(...failures: [Reason, number][]): string[] {
  const lines = summaryLines(runToEnd(quiet(1, 2), '1', []), countFailures(...failures), 0);
  return lines.filter((line) => /^(ops|other) /.test(line));
}

test('the summary lists missing and existing keys apart from real failures', () => {
  expect(operationRows(['no such key', 2], ['no such key', 2], ['exists', 3], ['full', 9])).toEqual(
    ['other ops     2 not found, 1 exists, 1 fail', 'ops answered  75% (3 of 4)'],
  );
});

test('failed comparisons are counted apart', () => {
  expect(operationRows(['mismatch', 2])).toEqual([
    'other ops     1 mismatch',
    'ops answered  100% (1 of 1)',
  ]);
});

test('a healthy cluster has no failures', () => {
  expect(operationRows(['no such key', 2])).toEqual([
    'other ops     1 not found',
    'ops answered  100% (1 of 1)',
  ]);
});

test('fail.count still includes every reason', () => {
  expect(countFailures(['no such key', 2], ['exists', 3], ['full', 9]).fail).toMatchObject({
    count: 3,
    latencyTicks: { p50: 3, p99: 9 },
  });
});
